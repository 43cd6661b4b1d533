/** What the server and the CLI share, such as conversions of API messages. Opens no connection. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.wire;
