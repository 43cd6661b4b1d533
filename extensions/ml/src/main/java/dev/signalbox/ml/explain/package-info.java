/** TO EXPLAIN: feature attributions and their pictures. Must not know how models are trained. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.explain;
