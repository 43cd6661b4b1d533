/** Places generated tasks on generated workers, and checks capacities, quotas and progress. */
@NullMarked
package dev.signalbox.sim.resources;

import org.jspecify.annotations.NullMarked;
