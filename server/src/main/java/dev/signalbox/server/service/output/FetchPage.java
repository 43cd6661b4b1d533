package dev.signalbox.server.service.output;

import dev.signalbox.api.v1.LogLine;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.Stream;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Change;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.token.Cursor;
import dev.signalbox.core.token.Cursor.Position;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.server.rpc.Sizing;
import dev.signalbox.server.store.output.OutputSource;
import dev.signalbox.server.store.output.OutputSource.Located;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Fills one page of a fetch with a run's state changes and output after a cursor.
 *
 * <p>Changes are sent in order. An attempt is open from ASSIGNED until its end, and its output is
 * sent as it arrives. Its end is sent only after all of its output. The run must be read before the
 * output, so that every attempt that it shows as ended has complete output.
 */
final class FetchPage {
  /** How much is read from one attempt's output before switching to the next attempt. */
  private static final int SLICE_BYTES = 128 * 1024;

  private final Run run;
  private final OutputSource output;
  private final PageOptions options;
  private final AdoptedOutput adopted;

  private final List<Response> responses = new ArrayList<>();
  private final TreeMap<Integer, Reading> open = new TreeMap<>();
  private int bytes;
  private boolean full;
  private int longRowBytes;
  private int changes;
  private int turn;

  private FetchPage(
      Run run, Cursor cursor, OutputSource output, PageOptions options, boolean merged) {
    this.adopted = new AdoptedOutput(run, cursor.delivered(), merged);
    this.run = run;
    this.output = output;
    this.options = options;
    this.changes = cursor.changes();
    this.turn = cursor.turn();
  }

  /**
   * The limits and options of a page.
   *
   * @param bytesMax the total size of the responses; only the first may exceed it
   * @param sizing measures each response
   * @param rule may end the page earlier
   * @param repeatHeads whether to start with the column headers of partly read results
   * @param longRowBytes the size allowed for a row that spans several frames
   */
  record PageOptions(
      int bytesMax,
      Sizing sizing,
      RowForm rowForm,
      PageRule rule,
      boolean repeatHeads,
      int longRowBytes) {}

  /**
   * A filled page.
   *
   * @param cursor the position after the responses
   * @param end whether this is the last page
   * @param longRowBytes the size of the oversized row that ended the page; 0 if there is none
   */
  record Filled(List<Response> responses, Cursor cursor, boolean end, int longRowBytes) {}

  /** If {@code merged}, attempts that share a pod appear as one. */
  static Filled fill(
      Run run, Cursor cursor, OutputSource output, PageOptions options, boolean merged) {
    if (cursor.changes() > run.changes().size()) {
      // The token came from a server that is ahead. Return nothing until this one catches up.
      return new Filled(List.of(), cursor, false, 0);
    }
    FetchPage page = new FetchPage(run, cursor, output, options, merged);
    page.open(cursor);
    if (options.repeatHeads()) {
      page.repeatHeads();
    }
    page.passChanges();
    if (!page.full) {
      page.readOpen();
    }
    return page.filled();
  }

  private Filled filled() {
    List<Position> positions = new ArrayList<>();
    for (Reading reading : open.values()) {
      if (!reading.position.atStart()) {
        positions.add(reading.position);
      }
    }
    boolean end = !full && run.state().terminal() && changes == run.changes().size();
    return new Filled(
        responses, new Cursor(changes, turn, positions, adopted.delivered()), end, longRowBytes);
  }

  /**
   * Finds the attempts that were live at the cursor. Derives their count from the currently live
   * attempts, then scans backwards from the cursor to identify them.
   */
  private void open(Cursor cursor) {
    int missing = run.tasks().running();
    for (Change change : run.changes().subList(cursor.changes(), run.changes().size())) {
      missing += terminal(change) ? 1 : begins(change) ? -1 : 0;
    }
    Set<Integer> ended = new HashSet<>();
    for (int i = cursor.changes() - 1; missing > 0; i--) {
      Change change = run.changes().get(i);
      if (terminal(change)) {
        ended.add(ordinal(change));
      } else if (begins(change) && !ended.remove(ordinal(change))) {
        track(change);
        missing--;
      }
    }
    for (Position position : cursor.positions()) {
      Reading reading = open.get(position.ordinal());
      if (reading != null) {
        reading.position = position;
      }
    }
  }

  private void repeatHeads() {
    for (Reading reading : open.values()) {
      if (!reading.position.atStart() && !adopted.isBehind(reading.task)) {
        head(reading).ifPresent(responses::add);
      }
    }
    responses.forEach(head -> bytes += options.sizing().bytes(head));
  }

  private Optional<Response> head(Reading reading) {
    return output
        .head(run.id(), reading.task, reading.attempt, reading.position.offset())
        .map(head -> Responses.all(head, source(reading)).getFirst());
  }

  private Responses.Source source(Reading reading) {
    return new Responses.Source(
        run.taskSpec(reading.task).name(), adopted.number(reading.task, reading.attempt));
  }

  private void track(Change change) {
    if (change.ofAttempt()) {
      int ordinal = ordinal(change);
      if (terminal(change)) {
        open.remove(ordinal);
      } else {
        open.computeIfAbsent(
            ordinal, o -> new Reading(change.task(), change.attempt(), Position.start(o)));
      }
    } else if (change.ofRun() && RunState.values()[change.state()].terminal()) {
      open.clear();
    }
  }

  private void passChanges() {
    while (!full && changes < run.changes().size()) {
      Change change = run.changes().get(changes);
      if (drainedBefore(change) && adopted.response(change).map(this::add).orElse(true)) {
        adopted.passed(change);
        track(change);
        changes++;
      }
    }
  }

  /** Adds the output that must precede the change. Returns false if the page fills up first. */
  private boolean drainedBefore(Change change) {
    if (change.ofRun()) {
      return !RunState.values()[change.state()].terminal()
          || open.values().stream().allMatch(this::drained);
    }
    if (terminal(change)) {
      Reading reading = open.get(ordinal(change));
      // Skip this attempt's output if the next attempt takes over its pod and the fetch token has
      // no room to count what was sent. The next attempt repeats that output from the start.
      return reading == null
          || (adopted.isHandOver(change)
              && adopted.needsEntry(reading.task, reading.attempt)
              && !mayRead(reading))
          || drained(reading);
    }
    return true;
  }

  private int ordinal(Change ofAttempt) {
    return run.task(ofAttempt.task()).attempts().get(ofAttempt.attempt() - 1).ordinal();
  }

  private static boolean begins(Change change) {
    return change.ofAttempt() && change.state() == AttemptState.ASSIGNED.ordinal();
  }

  private static boolean terminal(Change change) {
    return change.ofAttempt() && AttemptState.values()[change.state()].terminal();
  }

  /** Reads a finished output to its end. Returns false if the page fills up first. */
  private boolean drained(Reading reading) {
    reading.ended = true;
    while (read(reading)) {
      if (full) {
        return false;
      }
    }
    for (StreamKind stream : StreamKind.values()) {
      if (reading.lineOpen(stream)) {
        Response end = unterminated(source(reading), stream);
        if (!add(end)) {
          return false;
        }
        reading.follow(end);
      }
    }
    return true;
  }

  /** Reads the live attempts' outputs round-robin until none has new data. */
  private void readOpen() {
    boolean progressed = true;
    while (progressed && !full) {
      progressed = false;
      List<Reading> round = new ArrayList<>(open.tailMap(turn).values());
      round.addAll(open.headMap(turn).values());
      for (Reading reading : round) {
        if (!full && mayRead(reading)) {
          progressed |= read(reading);
          turn = reading.position.ordinal() + 1;
        }
      }
    }
  }

  /**
   * Whether the fetch token, which holds a limited number of read positions, has room for this
   * attempt's. One position stays free for reading the rest of an attempt that has ended.
   */
  private boolean mayRead(Reading reading) {
    int needed =
        (reading.position.atStart() ? 1 : 0)
            + (adopted.needsEntry(reading.task, reading.attempt) ? 1 : 0);
    return needed == 0
        || open.values().stream().filter(r -> !r.position.atStart()).count()
                + adopted.size()
                + needed
            < Cursor.POSITIONS_MAX;
  }

  /** Adds a slice of an output to the page. Returns false if there was no new data. */
  private boolean read(Reading reading) {
    Position before = reading.position;
    int want = Math.min(SLICE_BYTES, options.bytesMax());
    long offset = reading.position.offset();
    List<Located> frames =
        new MissingOutput(output)
            .framesOrNotice(
                run,
                reading.task,
                reading.attempt,
                offset,
                output.read(run.id(), reading.task, reading.attempt, offset, want));
    for (Located frame : frames) {
      if (!add(reading, frame)) {
        break;
      }
    }
    return full || !reading.position.equals(before);
  }

  /** Adds the responses for one record of the output file. Returns false if not all were added. */
  private boolean add(Reading reading, Located frame) {
    if (skipped(reading, frame)) {
      return true;
    }
    if (reading.lacksHead && !addHead(reading, frame.frame())) {
      return false;
    }
    if (frame.frame() instanceof Frame.RowPiece piece && piece.first()) {
      return addLongRow(reading, piece.total(), frame.next());
    }
    return addFrame(reading, frame);
  }

  /** Skips what an earlier attempt in the pod delivered. True if that is the whole frame. */
  private boolean skipped(Reading reading, Located frame) {
    boolean behind = adopted.isBehind(reading.task);
    int count = reading.position.given() == 0 ? adopted.skip(reading.task, frame.frame()) : 0;
    reading.lacksHead |= behind && (options.repeatHeads() || options.rule().needsHeads());
    if (count == Integer.MAX_VALUE) {
      reading.passed(frame.next());
    } else if (count > 0) {
      reading.given(count);
    }
    return count == Integer.MAX_VALUE;
  }

  /** Repeats the column header before the first rows that follow skipped ones. */
  private boolean addHead(Reading reading, Frame next) {
    boolean rows =
        next instanceof Frame.Rows || (next instanceof Frame.RowPiece piece && piece.first());
    reading.lacksHead = !rows && !(next instanceof Frame.Head);
    return !rows || head(reading).map(this::add).orElse(true);
  }

  private boolean addLongRow(Reading reading, int total, long afterPiece) {
    boolean fits = responses.isEmpty() || (long) bytes + total <= options.bytesMax();
    if (!fits || total > options.longRowBytes()) {
      longRowBytes = total;
      full = true;
      return false;
    }
    Optional<Located> row =
        output.joinedRow(run.id(), reading.task, reading.attempt, reading.position.offset());
    if (row.isPresent()) {
      return addFrame(reading, row.get());
    }
    if (reading.ended) {
      // The attempt ended before it wrote all pieces of this oversized row, so skip the row.
      reading.passed(afterPiece);
    }
    return reading.ended;
  }

  private boolean addFrame(Reading reading, Located frame) {
    int given = reading.position.given();
    Responses.Part part =
        Responses.part(
            frame.frame(),
            source(reading),
            given,
            Math.max(0, options.bytesMax() - bytes),
            options.rowForm());
    for (Response response : part.responses()) {
      if (!ReportLines.isOne(run, reading.task, response) && !add(response)) {
        return false;
      }
      reading.given(++given);
      adopted.count(reading.task, reading.attempt, response);
      reading.follow(response);
    }
    full |= !part.end();
    if (part.end()) {
      reading.passed(frame.next());
    }
    return part.end();
  }

  /** Signals that a stream's last, partial line ended without a line feed. */
  private static Response unterminated(Responses.Source source, StreamKind stream) {
    LogLine.Builder line =
        LogLine.newBuilder()
            .setStream(stream == StreamKind.STDOUT ? Stream.STDOUT : Stream.STDERR)
            .setUnterminated(true);
    return Response.newBuilder()
        .setTask(source.task())
        .setAttempt(source.attempt())
        .setLog(line)
        .build();
  }

  private boolean add(Response response) {
    int size = options.sizing().bytes(response);
    boolean fits = responses.isEmpty() || bytes + size <= options.bytesMax();
    if (!fits || !options.rule().takes(response)) {
      full = true;
      return false;
    }
    responses.add(response);
    bytes += size;
    return true;
  }

  /** The reader's position in one attempt's output. */
  private static final class Reading {
    private final int task;
    private final int attempt;
    private Position position;

    /** Whether the attempt's output is complete. */
    private boolean ended;

    /** Whether the column header must be repeated, because this page skipped results. */
    private boolean lacksHead;

    Reading(int task, int attempt, Position position) {
      this.task = task;
      this.attempt = attempt;
      this.position = position;
    }

    boolean lineOpen(StreamKind stream) {
      return stream == StreamKind.STDOUT ? position.stdoutOpen() : position.stderrOpen();
    }

    void given(int count) {
      move(position.offset(), count, position.stdoutOpen(), position.stderrOpen());
    }

    void passed(long next) {
      move(next, 0, position.stdoutOpen(), position.stderrOpen());
    }

    /** Records whether the response ends in a partial log line. */
    void follow(Response response) {
      if (response.hasLog()) {
        LogLine log = response.getLog();
        boolean stdout = log.getStream() == Stream.STDOUT;
        move(
            position.offset(),
            position.given(),
            stdout ? log.getPartial() : position.stdoutOpen(),
            stdout ? position.stderrOpen() : log.getPartial());
      }
    }

    private void move(long offset, int given, boolean stdoutOpen, boolean stderrOpen) {
      position = new Position(position.ordinal(), offset, given, stdoutOpen, stderrOpen);
    }
  }
}
