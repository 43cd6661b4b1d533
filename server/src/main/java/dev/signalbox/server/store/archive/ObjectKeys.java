package dev.signalbox.server.store.archive;

import dev.signalbox.core.job.Blob;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.RunId;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The object keys in a cluster's bucket directory. A key is a prefix ("stem") and a version, and
 * its content never changes. Readers take the highest version. The version is the file size for an
 * output, and the upload time for a blob.
 */
public final class ObjectKeys {
  public static final String OUTPUTS = "output/";
  public static final String BLOBS = "blobs/";

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd/HH/mmssSSS", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Pattern OUTPUT =
      Pattern.compile("output/[0-9/-]{21}-r([1-9][0-9]{0,17})-.*");
  private static final Pattern VERSIONED = Pattern.compile(".*[.]([0-9]{1,18})");

  private ObjectKeys() {}

  /** Includes the fencing token, because a restored cluster reuses attempt numbers. */
  public static String stem(RunId run, int task, Attempt attempt) {
    return outputsFrom(attempt.endedMs())
        + "-r"
        + run.value()
        + "-"
        + task
        + "-"
        + attempt.number()
        + "-"
        + attempt.fence()
        + ".";
  }

  public static String stem(Blob blob) {
    return BLOBS + blob.sha256() + "-" + blob.bytes() + ".";
  }

  public static String stemOf(String key) {
    return key.substring(0, key.lastIndexOf('.') + 1);
  }

  /** The lowest key for this end time. Keys sort by it, so retention can stop listing there. */
  public static String outputsFrom(long endedMs) {
    return OUTPUTS + TIME.format(Instant.ofEpochMilli(endedMs));
  }

  /** Returns -1 for a key that is not Signalbox's. */
  public static long version(String key) {
    Matcher parts = VERSIONED.matcher(key);
    return parts.matches() ? Long.parseLong(parts.group(1)) : -1;
  }

  /** Empty for a key that is not an output's. */
  public static Optional<RunId> run(String key) {
    Matcher parts = OUTPUT.matcher(key);
    return parts.matches()
        ? Optional.of(new RunId(Long.parseLong(parts.group(1))))
        : Optional.empty();
  }
}
