/** Tests of connections and retries. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.connect;
