/** Tests that compare a five-year-old cluster with a young one. */
@NullMarked
package dev.signalbox.e2e.age;

import org.jspecify.annotations.NullMarked;
