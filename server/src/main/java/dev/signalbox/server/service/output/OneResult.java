package dev.signalbox.server.service.output;

import dev.signalbox.api.v1.Response;
import org.jspecify.annotations.Nullable;

/**
 * Limits a page to the header and rows of one result. Notices are accepted only before the result,
 * because a notice may refer to the row that follows it.
 */
final class OneResult implements PageRule {
  private @Nullable Response first;

  @Override
  public boolean takes(Response response) {
    if (first == null) {
      first = belongsToResult(response) ? response : null;
      return true;
    }
    boolean continues =
        hasRows(response)
            && response.getTask().equals(first.getTask())
            && response.getAttempt() == first.getAttempt();
    return continues || !(belongsToResult(response) || response.hasNotice());
  }

  @Override
  public boolean needsHeads() {
    return true;
  }

  static boolean belongsToResult(Response response) {
    return response.hasHead() || hasRows(response);
  }

  static boolean hasRows(Response response) {
    return response.hasRow() || response.hasPackedRows();
  }
}
