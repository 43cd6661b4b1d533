package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;

/** The log on disk cannot be used, and a retry does not help. */
public final class LogDamagedException extends CodedIOException {
  private static final long serialVersionUID = 1L;

  LogDamagedException(ErrorCode code, String text) {
    super(code, text);
  }
}
