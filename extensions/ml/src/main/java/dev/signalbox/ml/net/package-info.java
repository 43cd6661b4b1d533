/** Feed-forward networks and linear models in plain Java. Must not know databases. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.net;
