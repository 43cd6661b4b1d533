package dev.signalbox.server.service.output;

import dev.signalbox.api.v1.Notice;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.Stream;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Change;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.token.Cursor.Count;
import dev.signalbox.core.token.Cursor.Delivered;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.server.service.common.RunMessages;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Presents attempts that share a pod as one attempt. An attempt that adopts a pod repeats its
 * output from the start, so the part already delivered is skipped. The fetch token holds those
 * counts, because the first attempt's output may be lost with its server.
 *
 * <p>The switch of attempts is hidden too. Clients discard their output when they see a higher
 * attempt number, and earlier CLI releases then skip rows themselves.
 */
final class AdoptedOutput {
  private static final int FINGERPRINT_CHARS = 64;

  private final Run run;
  private final boolean enabled;
  private final TreeMap<Integer, Delivered> tasks = new TreeMap<>();

  /** {@code enabled} is false if the token's format cannot store delivery counts. */
  AdoptedOutput(Run run, List<Delivered> delivered, boolean enabled) {
    this.run = run;
    this.enabled = enabled;
    delivered.forEach(each -> tasks.put(each.task(), each));
  }

  List<Delivered> delivered() {
    return List.copyOf(tasks.values());
  }

  int size() {
    return tasks.size();
  }

  /** The attempt number shown to clients, where attempts that share a pod count as one. */
  int number(int task, int attempt) {
    return enabled
        ? attempt - (int) before(task, attempt).stream().filter(Adoption::isHandedOver).count()
        : attempt;
  }

  private List<Attempt> before(int task, int attempt) {
    return run.task(task).attempts().subList(0, attempt - 1);
  }

  private Attempt attempt(int task, int number) {
    return run.task(task).attempts().get(number - 1);
  }

  /** Whether reading the attempt's output adds a delivery count to the fetch token. */
  boolean needsEntry(int task, int number) {
    Attempt attempt = attempt(task, number);
    return enabled
        && !tasks.containsKey(task)
        && Engines.isInPod(run.taskSpec(task))
        && (attempt.state().terminal() ? Adoption.isHandedOver(attempt) : !run.state().terminal());
  }

  boolean isHandOver(Change change) {
    return enabled
        && change.ofAttempt()
        && change.state() == AttemptState.LOST.ordinal()
        && Adoption.isHandedOver(attempt(change.task(), change.attempt()));
  }

  /** The response for a state change; empty if the change is hidden from the reader. */
  Optional<Response> response(Change change) {
    Response response = RunMessages.change(run, change);
    if (!enabled || !change.ofAttempt()) {
      return Optional.of(response);
    }
    List<Attempt> adopted =
        before(change.task(), change.attempt()).reversed().stream()
            .takeWhile(Adoption::isHandedOver)
            .toList();
    boolean repeated =
        change.state() == AttemptState.ASSIGNED.ordinal()
            ? !adopted.isEmpty()
            : change.state() == AttemptState.RUNNING.ordinal()
                && adopted.stream().anyMatch(each -> each.startedMs() > 0);
    Response.Builder shown =
        response.toBuilder().setAttempt(number(change.task(), change.attempt()));
    if (isHandOver(change)) {
      shown.setNotice(Notice.newBuilder().setText(response.getStatus().getMessage()));
    }
    return repeated ? Optional.empty() : Optional.of(shown.build());
  }

  /** Updates the delivery counts when the cursor moves past a state change. */
  void passed(Change change) {
    if (isHandOver(change)) {
      tasks.computeIfPresent(
          change.task(),
          (task, previous) ->
              previous.with(previous.results().repeatAll(), previous.lines().repeatAll()));
    } else if (change.ofAttempt()
        ? AttemptState.values()[change.state()].terminal()
        : !change.ofRun() && TaskState.values()[change.state()].terminal()) {
      tasks.remove(change.task());
    }
  }

  void count(int task, int attempt, Response response) {
    boolean isLine = isLine(response);
    int results = isLine || !enabled ? 0 : results(response);
    if ((isLine || results > 0) && (tasks.containsKey(task) || needsEntry(task, attempt))) {
      Delivered previous = tasks.getOrDefault(task, Delivered.nothing(task));
      int firstLine =
          isLine && previous.lines().total() == 0 ? fingerprint(response) : previous.firstLine();
      tasks.put(
          task,
          new Delivered(
              task,
              previous.results().plus(results),
              previous.lines().plus(isLine ? 1 : 0),
              firstLine));
    }
  }

  private static boolean isLine(Response response) {
    return response.getLog().getStream() == Stream.STDOUT
        && response.hasLog()
        && !response.getLog().getPartial()
        && !response.getLog().getUnterminated();
  }

  private static int results(Response response) {
    if (response.hasPackedRows()) {

      var data = response.getPackedRows().getData();
      return rows(data.substring(0, Math.min(data.size(), 6)).toByteArray());
    }
    return response.hasHead() || response.hasRow() || response.hasStatementEnd() ? 1 : 0;
  }

  private static int rows(byte[] packed) {
    return FrameCodec.countRows(new ByteReader(packed));
  }

  private static int fingerprint(Response line) {
    String text = line.getLog().getText();
    int hash = text.substring(Math.max(0, text.length() - FINGERPRINT_CHARS)).hashCode();
    return (hash ^ (hash >>> 16)) & 0xffff;
  }

  /** Whether the task is still repeating SQL results that were already delivered. */
  boolean isBehind(int task) {
    return tasks.getOrDefault(task, Delivered.nothing(task)).results().repeated() > 0;
  }

  /**
   * Skips the part of a frame (a record of the output file) that the client already received from
   * an earlier attempt in the same pod. Call once per frame.
   *
   * @return the number of the frame's responses to skip; {@link Integer#MAX_VALUE} for all
   */
  int skip(int task, Frame frame) {
    Delivered previous = tasks.get(task);
    if (previous == null) {
      return 0;
    }
    if (frame instanceof Frame.Log log) {
      return log.stream() == StreamKind.STDOUT && previous.lines().repeated() > 0
          ? skipLines(previous, log)
          : 0;
    }
    int count =
        switch (frame) {
          case Frame.Head _, Frame.StatementEnd _ -> 1;
          case Frame.Rows rows -> rows(rows.packed());
          case Frame.RowPiece piece -> piece.first() ? 1 : 0;
          case Frame.Log _, Frame.Notice _ -> 0;
        };
    int skipped = (int) Math.min(count, previous.results().repeated());
    tasks.put(task, previous.with(previous.results().skip(skipped), previous.lines()));
    return skipped > 0 && skipped == count ? Integer.MAX_VALUE : skipped;
  }

  private int skipLines(Delivered previous, Frame.Log log) {
    List<Response> lines =
        Responses.all(log, new Responses.Source("", 0)).stream()
            .filter(AdoptedOutput::isLine)
            .toList();
    Count count = previous.lines();
    if (count.repeated() == count.total()
        && !lines.isEmpty()
        && fingerprint(lines.getFirst()) != previous.firstLine()) {
      // The pod's log was rotated, so the count of delivered lines no longer says where to resume.
      // Skip nothing: duplicate lines are better than missing ones.
      tasks.put(previous.task(), previous.with(previous.results(), Count.ZERO));
      return 0;
    }
    int skipped = (int) Math.min(lines.size(), count.repeated());
    tasks.put(previous.task(), previous.with(previous.results(), count.skip(skipped)));
    return skipped < count.repeated() ? Integer.MAX_VALUE : skipped;
  }
}
