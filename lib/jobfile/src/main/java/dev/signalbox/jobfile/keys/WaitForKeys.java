package dev.signalbox.jobfile.keys;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action.WaitFor;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problems;
import java.nio.file.Path;

/** The keys of {@code wait-for}. */
public final class WaitForKeys {
  static final KeyTable<WaitFor> TABLE = new KeyTable<>("waitFor");
  private static final Key<WaitFor, String> FILE =
      TABLE.key("file", Type.PATH, "A path that must exist on the worker.").from(WaitFor::file);
  private static final Key<WaitFor, String> URL =
      TABLE
          .key(
              "url",
              Type.text(
                  "text",
                  WaitFor::isUrl,
                  "a URL such as https://host/path, without a user or a password"),
              "A URL that must respond with a 2xx status.")
          .from(WaitFor::url);
  private static final Key<WaitFor, String> CONTAINS =
      TABLE
          .key(
              "contains", Type.text(Bounds.VALUE_BYTES_MAX), "Text that the response must contain.")
          .from(WaitFor::contains);
  private static final Key<WaitFor, Long> EVERY =
      TABLE
          .key("every", Type.DURATION, "The interval between checks, at least 1s.")
          .byDefault(WaitFor.EVERY_MS_DEFAULT)
          .from(WaitFor::everyMs);

  private WaitForKeys() {}

  /** Reads it. The directory is the job file's, or empty if the job runs elsewhere. */
  public static WaitFor read(Fields task, String directory) {
    Fields map = task.nested(WaitFor.KIND, TABLE.names());
    if (map.isMap() && !map.hasUnknown() && FILE.isIn(map) == URL.isIn(map)) {
      ErrorCode code = FILE.isIn(map) ? ErrorCode.JOB_INVALID_VALUE : ErrorCode.JOB_MISSING_KEY;
      map.report(code, "must have either \"file\" or \"url\"");
    }
    if (CONTAINS.isIn(map) && !URL.isIn(map)) {
      CONTAINS.reject(map, "requires \"url\"");
    }
    long everyMs = EVERY.get(map);
    if (everyMs < WaitFor.EVERY_MS_MIN) {
      EVERY.reject(map, "must be at least 1s");
    }
    return new WaitFor(file(map, directory), URL.get(map), CONTAINS.get(map), everyMs);
  }

  private static String file(Fields map, String directory) {
    String path = FILE.get(map);
    if (path.isEmpty() || WaitFor.isAbsolute(path)) {
      return path;
    }
    if (directory.isEmpty()) {
      FILE.reject(
          map,
          "is "
              + Problems.quote(path)
              + ", but the server does not have the job file's directory; use an absolute path");
      return "";
    }
    return Path.of("/", directory).resolve(path).normalize().toString();
  }
}
