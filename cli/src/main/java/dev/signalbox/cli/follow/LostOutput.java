package dev.signalbox.cli.follow;

import dev.signalbox.api.v1.Notice;
import dev.signalbox.api.v1.Response;
import dev.signalbox.core.error.ErrorCode;
import java.util.HashMap;
import java.util.Map;

/** Tracks the notices that a server sends in place of output that is lost or damaged. */
final class LostOutput {
  private final Map<String, Integer> lastAttempt = new HashMap<>();
  private final Map<String, Integer> lastIncomplete = new HashMap<>();

  static boolean reportedBy(Notice notice) {
    return ErrorCode.OUTPUT_LOST.isCodeOf(notice.getText());
  }

  void observe(Response response) {
    lastAttempt.merge(response.getTask(), response.getAttempt(), Math::max);
    if (reportedBy(response.getNotice())) {
      lastIncomplete.merge(response.getTask(), response.getAttempt(), Math::max);
    }
  }

  boolean inLastAttemptOf(String task) {
    Integer attempt = lastIncomplete.get(task);
    return attempt != null && attempt.equals(lastAttempt.get(task));
  }
}
