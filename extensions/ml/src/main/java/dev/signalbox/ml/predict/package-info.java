/** The statements that use a stored model: PREDICT, EVALUATE and SHOW TRAIN. Must not train. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.predict;
