package dev.signalbox.kubernetes.pod;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.kubernetes.pod.PodState.Phase;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.rows.sql.FrameLine;
import dev.signalbox.worker.engine.container.AttemptNotes.Note;
import dev.signalbox.worker.engine.container.AttemptNotes.Progress;
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.engine.container.SqlLog;
import dev.signalbox.worker.output.LogSink;
import dev.signalbox.worker.output.OutputWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the logs of an attempt's pods to its output file, without duplicates. Not thread-safe. */
final class PodOutput implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PodOutput.class);
  private static final String GAP =
      ErrorCode.CONTAINER_OUTPUT_LOST.message(
          "Kubernetes has rotated the log before all of it was read:" + " lines may be missing");

  /** The maximum number of tries to read a finished pod's log. */
  private static final int LOG_TRIES = 5;

  /** A read of a finished log is retried after this long without data. */
  private static final Duration COMPLETE_SILENCE_MAX = Duration.ofSeconds(20);

  private final PodAttempt.Tools tools;
  private final AttemptKey key;
  private final Workload workload;
  private final PodNote note;
  private OutputWriter writer;
  private PodLog log;

  /**
   * Whether the pod's SQL process may still be waiting to exit. It writes results that do not fit
   * into the log to a file, and exits once this worker has deleted that file. Starts as true,
   * because a restarted worker cannot know.
   */
  private boolean mayWait = true;

  /** The sink for a non-SQL task. All reads share it, because a line may span two of them. */
  private final LogSink commandLines;

  PodOutput(PodAttempt.Tools tools, AttemptKey key, Workload workload, PodNote note)
      throws IOException {
    this.tools = tools;
    this.key = key;
    this.workload = workload;
    this.note = note;
    log = new PodLog(note.get().progress().logBegins(), this::logBegins);
    writer = open(0);
    commandLines = workload.filter(writer);
  }

  private OutputWriter open(long offset) throws IOException {
    Note now = note.get();
    long bytesMax =
        now.sql() ? tools.config().sql().outputBytesMax() : tools.config().outputBytesMax();
    return new OutputWriter(now.output(), bytesMax, tools.secrets(key), offset)
        .withTimes(now.logTimes());
  }

  private void logBegins(String time) {
    try {
      note.change(now -> now.with(now.progress().beginning(time)));
    } catch (IOException e) {
      LOG.warn("attempt={} action=note cause=\"{}\"", key, e.toString());
    }
  }

  boolean isEmpty() {
    return writer.length() == 0;
  }

  /** Writes a Signalbox status line to the attempt's stderr. */
  void say(String what) throws InterruptedException {
    if (note.get().progress().offset() >= 0) {
      // Copying of a SQL task's log has begun, so write nothing. A reread of that log skips as much
      // as the output file already has, and would count this line as the program's output.
      return;
    }
    byte[] line = ("signalbox: " + what + "\n").getBytes(StandardCharsets.UTF_8);
    writer.goOn(StreamKind.STDERR);
    writer.write(StreamKind.STDERR, line, 0, line.length);
    writer.flush();
    grown(writer.length());
  }

  private void grown(long bytes) {
    tools.listener().output(key, bytes);
  }

  /** Copies the pod's log until the pod has ended. */
  void read(WatchedPod pod) throws CannotRunException, IOException, InterruptedException {
    boolean followed = false;
    int tries = 0;
    for (PodState now = pod.state(); now.phase() != Phase.GONE; now = pod.await(Phase.ENDED)) {
      try {
        if (note.get().sql()) {
          readSql(pod, !now.isOver());
        } else {
          readCommand(pod, !now.isOver());
        }
        if (now.isOver()) {
          break;
        }
        followed = true;
      } catch (PodLog.ShortenedException e) {
        shortened();
      } catch (IOException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        LOG.debug("attempt={} action=read cause=\"{}\"", key, e.toString());
        if (followed && now.deleted()) {
          // The log was deleted with the pod, but an earlier read has followed it to its end.
          break;
        }
        if (now.isOver() && shouldGiveUp(pod, ++tries)) {
          say(
              ErrorCode.CONTAINER_OUTPUT_LOST.message(
                  "cannot read the end of the pod's log: " + e.getMessage()));
          break;
        }
      }
    }
    if (log.hasGap()) {
      say(GAP);
    }
  }

  /** Calls the API server first, so that outages do not use up tries. */
  private boolean shouldGiveUp(WatchedPod pod, int tries) throws InterruptedException {
    if (tools.pods().state(pod.name()).phase() == Phase.GONE || tries == LOG_TRIES) {
      return true;
    }
    Thread.sleep(tries * 1_000L);
    return false;
  }

  private static Predicate<Duration> giveUp(WatchedPod pod, boolean follow) {
    return follow
        ? new FollowTimeout(() -> pod.state().isOver())
        : silence -> silence.compareTo(COMPLETE_SILENCE_MAX) > 0;
  }

  private InputStream openLog(WatchedPod pod, String since, boolean follow) throws IOException {
    return tools.pods().log(pod.name(), since, follow, giveUp(pod, follow));
  }

  private InputStream exec(WatchedPod pod, String... argv) throws IOException, CannotRunException {
    return new GuardedStream(tools.pods().exec(pod.name(), argv), giveUp(pod, true));
  }

  private void readCommand(WatchedPod pod, boolean follow)
      throws IOException, InterruptedException {
    try (InputStream lines = openLog(pod, log.since(), follow)) {
      log.copy(lines, commandLines, this::grown);
    }
  }

  private void shortened() throws IOException, InterruptedException {
    writer.goOn(StreamKind.STDOUT);
    log = PodLog.after(Files.getLastModifiedTime(note.get().output()).toInstant());
    say(
        ErrorCode.CONTAINER_OUTPUT_LOST.message(
            "Kubernetes dropped the oldest part of the log before it was read:"
                + " lines may be missing here"));
  }

  /** Reads a SQL log from the start. The writer skips what it has already written. */
  private void readSql(WatchedPod pod, boolean follow)
      throws CannotRunException, IOException, InterruptedException {
    Progress progress = note.get().progress();
    if (progress.whole()) {
      release(pod, follow);
      return;
    }
    long offset = progress.offset() < 0 ? writer.finish() : progress.offset();
    note.change(now -> now.with(now.progress().at(offset, false)));
    OutputWriter again = open(offset);
    writer.close();
    writer = again;
    SqlLog sql = new SqlLog(writer);
    try (InputStream lines = openLog(pod, "", follow)) {
      new PodLog(progress.logBegins(), this::logBegins)
          .copy(lines, workload.filter(sql), this::grown);
    } catch (PodLog.ShortenedException e) {
      throw new CannotRunException(
          ErrorCode.CONTAINER_OUTPUT_LOST,
          "the results are incomplete: the pod was recreated, or its log was"
              + " rotated, while no server was reading it");
    }
    boolean spooled = sql.isDone() && follow;
    if (spooled) {
      sql = sql.rest();
      readSpool(pod, sql);
    }
    if (sql.isWhole()) {
      grown(writer.finish());
      note.change(now -> now.with(now.progress().at(offset, true)));
    }
    mayWait = spooled;
    release(pod, follow);
  }

  private void readSpool(WatchedPod pod, SqlLog to)
      throws CannotRunException, IOException, InterruptedException {
    byte[] bytes = new byte[FrameCodec.LOG_BYTES_MAX];
    try (InputStream in = exec(pod, "tail", "-c", "+1", "-f", FrameLine.SPOOL_FILE)) {
      while (!to.hasEnded()) {
        int count = in.read(bytes);
        if (count < 0) {
          throw new IOException("the spool file was not read to its end");
        }
        to.write(StreamKind.STDOUT, bytes, 0, count);
        to.flush();
        grown(to.length());
      }
    }
  }

  /** Deletes the result file in the pod, which signals the SQL program that it may exit. */
  private void release(WatchedPod pod, boolean runs) throws IOException, CannotRunException {
    if (runs && mayWait) {
      try (InputStream in = exec(pod, "rm", "-f", FrameLine.SPOOL_FILE)) {
        in.readAllBytes();
      }
      mayWait = false;
    }
  }

  /** Adds the errors found in the log to the pod's outcome. */
  Outcome explain(Outcome outcome) {
    if (note.get().sql()) {
      boolean failed =
          outcome.state() == AttemptState.FAILED && ErrorCode.isCoded(writer.lastError());
      return failed
          ? outcome.because(writer.lastError())
          : SqlLog.checked(outcome, note.get().progress().whole());
    }
    // Repeat the warning here, because the output size limit may have cut it from the log.
    return log.hasGap() && outcome.message().isEmpty() ? outcome.because(GAP) : outcome;
  }

  /** Finishes the output and returns its length. */
  long finish() throws InterruptedException {
    return writer.finish();
  }

  @Override
  public void close() {
    writer.close();
  }
}
