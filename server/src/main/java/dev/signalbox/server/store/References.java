package dev.signalbox.server.store;

import java.io.IOException;
import java.util.List;

/** What the jobs and runs of one or more servers refer to in the bucket. */
@FunctionalInterface
interface References {
  /** Returns the unreferenced keys. Throws if references are uncertain, even for an empty list. */
  List<String> unused(List<String> keys) throws UnprovenException;

  /** A server cannot determine which objects it uses. The message names the server and cause. */
  final class UnprovenException extends IOException {
    private static final long serialVersionUID = 1L;

    UnprovenException(String doubt) {
      super(doubt);
    }

    UnprovenException(String doubt, Throwable cause) {
      super(doubt, cause);
    }
  }
}
