package dev.signalbox.server.service.common;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.ServiceException;
import java.util.Map;

/** Checks values that users enter in place of a task's outputs, before they reach the log. */
public final class TaskValues {
  private TaskValues() {}

  public static void check(Map<String, String> values, ErrorCode code) {
    long bytes = 0;
    for (Map.Entry<String, String> each : values.entrySet()) {
      bytes += Bounds.bytes(each.getKey()) + (long) Bounds.bytes(each.getValue());
      if (each.getValue().indexOf('\0') >= 0) {
        throw new ServiceException(
            code, Quoting.quote(each.getKey()) + " contains a NUL character");
      }
    }
    if (bytes > Outcome.SMALL_VALUES_BYTES_MAX) {
      throw new ServiceException(code, "the values exceed 16 KiB");
    }
  }
}
