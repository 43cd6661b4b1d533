package dev.signalbox.server.service.output;

import dev.signalbox.api.v1.Response;

/** Decides which responses may share a page. It sees each one in order, for a single page. */
public interface PageRule {
  PageRule ALL = response -> true;

  /** Whether to add the response. If not, the page ends before it. */
  boolean takes(Response response);

  /** Whether to repeat the column header when it cannot be found from the fetch token. */
  default boolean needsHeads() {
    return false;
  }

  /** Called when the next row is too large for the reader. The row is not read. */
  default void reject(int rowBytes) {}
}
