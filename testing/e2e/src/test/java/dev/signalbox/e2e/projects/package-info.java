/** Python and dbt tasks, and the tutorial that deploys them from git. */
@NullMarked
package dev.signalbox.e2e.projects;

import org.jspecify.annotations.NullMarked;
