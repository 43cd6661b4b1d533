package dev.signalbox.kubernetes.pod;

import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.output.LogSink;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Tracks the read position in a pod's log by line timestamps. After a disconnect, the reader
 * requests lines since that time and skips duplicates. Not thread-safe.
 */
final class PodLog {
  private static final int TIME_CHARS_MAX = 40;
  private static final int ERROR_CHARS_MAX = 500;

  /** The least time that a log file covers: the kubelet checks for rotation every 10 s. */
  private static final Duration FILE_SPAN_MIN = Duration.ofSeconds(5);

  /** The kubelet does not rotate a log below this size, so no lines can be lost before it. */
  private static final long FILE_BYTES_MIN = 1024 * 1024;

  /**
   * The runtime stamps stdout and stderr separately, so times can go back a little. A repeated read
   * begins this much before the last line.
   */
  private static final Duration DISORDER_MAX = Duration.ofSeconds(1);

  private static final int RECENT_TIMES_MAX = 1_024;

  /** The number of lines seen with each recent timestamp. */
  private final SequencedMap<String, Integer> recentTimes = new LinkedHashMap<>();

  private Instant latest = Instant.MIN;

  /** The raw timestamp of the current line; empty before the first line. */
  private String time = "";

  /** The number of lines seen with the current timestamp. */
  private int sameTime;

  /** The number of bytes consumed from the current line. */
  private long lineBytes;

  /** The time of the first line that was ever read; empty if that is not known. */
  private final String first;

  private final Consumer<String> begins;
  private boolean begun;
  private boolean gap;
  private long bytesRead;

  /** The delay between the writing and the reading of the last line. */
  private Duration lag = Duration.ZERO;

  /** Thrown if log rotation has dropped the first lines since the log was last read. */
  static final class ShortenedException extends IOException {
    private static final long serialVersionUID = 1;
  }

  /** Starts at the log's beginning. {@code begins} receives the first line's timestamp. */
  PodLog(String first, Consumer<String> begins) {
    this.first = first;
    this.begins = begins;
  }

  /** Creates a reader for the lines after the given time. */
  static PodLog after(Instant last) {
    PodLog log = new PodLog("", any -> {});
    log.time = last.toString();
    log.latest = last;
    log.sameTime = Integer.MAX_VALUE;
    log.begun = true;
    return log;
  }

  /** Whether rotation has probably dropped unread lines. Kubernetes does not report that. */
  boolean hasGap() {
    return gap;
  }

  /** Returns the timestamp to request lines from; empty for the whole log. */
  String since() {
    return time.isEmpty() ? "" : Instant.parse(time).minus(DISORDER_MAX).toString();
  }

  /** Copies new lines to the stream's end. {@code grown} gets the output's length when idle. */
  void copy(InputStream log, LogSink to, LongConsumer grown)
      throws IOException, InterruptedException {
    byte[] bytes = new byte[FrameCodec.LOG_BYTES_MAX];
    StringBuilder before = new StringBuilder();
    Known known = new Known(time, sameTime, lineBytes, latest);
    boolean inLine = false;
    long left = 0;
    for (int count = log.read(bytes); count >= 0; count = log.read(bytes)) {
      bytesRead += count;
      for (int at = 0; at < count; ) {
        if (!inLine) {
          char next = (char) bytes[at++];
          before.append(next);
          if (next == ' ') {
            left = begin(before, known);
            before.setLength(0);
            inLine = true;
          } else if (before.length() > TIME_CHARS_MAX || !Character.isDigit(before.charAt(0))) {
            throw new IOException((before + text(bytes, at, count)).strip());
          }
        } else {
          int end = lineEnd(bytes, at, count);
          int skipped = (int) Math.min(left, end - at);
          left -= skipped;
          to.write(StreamKind.STDOUT, bytes, at + skipped, end - at - skipped);
          lineBytes += end - at - skipped;
          inLine = bytes[end - 1] != '\n';
          at = end;
        }
      }
      if (log.available() == 0) {
        to.flush();
        grown.accept(to.length());
      }
      if (to.isDone()) {
        return;
      }
    }
    if (!before.isEmpty()) {
      throw new IOException(before.toString().strip());
    }
    // A repeated read overlaps the previous one. If the last line of that read did not come again,
    // its file was rotated away, and later lines may have been lost with it.
    gap |= known.isGone() && bytesRead > FILE_BYTES_MIN;
  }

  /** Starts a line, and returns how many of its bytes were already consumed. */
  private long begin(StringBuilder before, Known known) throws IOException {
    String at = before.toString().strip();
    try {
      long taken = known.bytesOf(at);
      if (taken >= 0) {
        return taken;
      }
    } catch (DateTimeParseException e) {
      throw new IOException(at, e);
    }
    Instant written = Instant.parse(at);
    // If a reader falls behind, the kubelet jumps to the newest log file and skips those in
    // between. So suspect lost lines if this reader was lagging and the timestamps jump.
    gap |=
        bytesRead > FILE_BYTES_MIN
            && lag.compareTo(FILE_SPAN_MIN) > 0
            && Instant.parse(time).plus(FILE_SPAN_MIN).isBefore(written);
    lag = Duration.between(written, Instant.now());
    sameTime = recentTimes.merge(at, 1, Integer::sum);
    if (recentTimes.size() > RECENT_TIMES_MAX) {
      recentTimes.pollFirstEntry();
    }
    latest = written.isAfter(latest) ? written : latest;
    time = at;
    lineBytes = 0;
    if (!begun) {
      begun = true;
      if (!first.isEmpty() && !first.equals(at)) {
        throw new ShortenedException();
      }
      begins.accept(at);
    }
    return 0;
  }

  private static int lineEnd(byte[] bytes, int from, int count) {
    int end = from;
    while (end < count && bytes[end] != '\n') {
      end++;
    }
    return Math.min(end + 1, count);
  }

  private static String text(byte[] bytes, int from, int count) {
    int length = Math.min(count - from, ERROR_CHARS_MAX);
    return new String(bytes, from, length, StandardCharsets.UTF_8);
  }

  /**
   * Recognizes resent lines, up to the last one read. If that line was rotated away, new data
   * starts at the first timestamp later than all those seen.
   */
  private static final class Known {
    private static final long NOTHING = -1;

    private final String time;
    private final int count;
    private final long bytes;
    private final Instant latest;
    private int seen;
    private boolean over;

    Known(String time, int count, long bytes, Instant latest) {
      this.latest = latest;
      this.time = time;
      this.count = count;
      this.bytes = bytes;
      over = time.isEmpty();
    }

    boolean isGone() {
      return !time.isEmpty() && seen == 0;
    }

    /** Returns how many bytes of this line were already read; negative if the line is new. */
    long bytesOf(String at) {
      Instant now = Instant.parse(at);
      if (over) {
        return NOTHING;
      }
      if (now.isAfter(latest)) {
        over = true;
        return NOTHING;
      }
      seen += now.equals(Instant.parse(time)) ? 1 : 0;
      over = seen == count;
      return over ? bytes : Long.MAX_VALUE;
    }
  }
}
