/** K-means, trained by Tribuo. Must not know databases. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.cluster;
