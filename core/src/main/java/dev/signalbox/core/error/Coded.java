package dev.signalbox.core.error;

/** An exception whose message is for users, and begins with its code. */
public interface Coded {
  ErrorCode code();
}
