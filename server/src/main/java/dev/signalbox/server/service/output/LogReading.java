package dev.signalbox.server.service.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.v1.LogChunk;
import dev.signalbox.api.v1.LogsRequest;
import dev.signalbox.api.v1.Notice;
import dev.signalbox.api.v1.Stream;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Change;
import dev.signalbox.core.run.ChildTasks;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.rows.output.WholeLines;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.store.output.OutputSource;
import dev.signalbox.server.store.output.OutputSource.Located;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the log bytes of a run's attempts, in the order they were assigned. Used by one thread. */
public final class LogReading {
  private static final int SLICE_BYTES = 256 * 1024;
  private static final Duration WAIT_MAX = Duration.ofSeconds(15);

  private final LogsRequest request;
  private final RunFinder runs;
  private final OutputSource output;
  private final PageShare pages;

  /** The attempts that may have unread output, keyed by their sequence number in the run. */
  private final NavigableMap<Integer, Place> open = new TreeMap<>();

  /** For each task index, the number of attempts already added to {@link #open}. */
  private final Map<Integer, Integer> added = new HashMap<>();

  /** Set if the request names a child task, whose log is a subset of its parent's lines. */
  private final ChildTasks.@Nullable Found child;

  private final Map<Source, WholeLines> childLines = new HashMap<>();
  private final long openedNs = System.nanoTime();
  private Run run;
  private boolean ended;

  /** The key in {@link #open} at which reading continues. */
  private int position;

  private LogReading(
      Run run, LogsRequest request, RunFinder runs, OutputSource output, PageShare pages) {
    this.run = run;
    this.request = request;
    this.runs = runs;
    this.output = output;
    this.pages = pages;
    this.child = ChildTasks.find(run, request.getTask()).orElse(null);
    IntStream.range(0, run.tasks().size()).forEach(this::addAttempts);
  }

  public static LogReading of(
      Run run, LogsRequest request, RunFinder runs, OutputSource output, PageShare pages) {
    if (!request.getTask().isEmpty() && ChildTasks.find(run, request.getTask()).isEmpty()) {
      var _ = taskIndex(run, request.getTask());
    }
    if (request.getAttempt() < 0) {
      throw ApiErrors.badRequest("attempt " + request.getAttempt() + " is negative");
    }
    return new LogReading(run, request, runs, output, pages);
  }

  private static String hint(Run run, String task, List<String> names) {
    return ChildTasks.all(run).stream()
        .filter(each -> each.child().name().equals(task))
        .findFirst()
        .map(each -> " Did you mean " + Quoting.quote(each.name()) + "?")
        .orElseGet(() -> Nearest.hint(task, names));
  }

  /** Throws if the run has no such task. */
  public static int taskIndex(Run run, String task) {
    List<String> names = run.spec().tasks().stream().map(TaskSpec::name).toList();
    if (!names.contains(task)) {
      throw new ServiceException(
          ErrorCode.TASK_NOT_FOUND,
          "run %s has no task %s.%s"
              .formatted(run.id(), Quoting.quote(task), hint(run, task, names)));
    }
    int index = names.indexOf(task);
    Optional<Reuse.Result> result = Reuse.resultOf(run, index);
    if (result.isPresent()) {
      throw new ServiceException(
          ErrorCode.TASK_NOT_FOUND,
          "task %s does not run in %s: %s"
              .formatted(Quoting.quote(task), run.id(), result.get().message()));
    }
    return index;
  }

  /** Returns the next chunks: empty at the end, or an empty list if a wait timed out. */
  public Optional<List<LogChunk>> next(Presence client) throws InterruptedException {
    List<LogChunk> chunks = read();
    if (!chunks.isEmpty()) {
      return Optional.of(chunks);
    }
    if (!request.getFollow()) {
      return end();
    }
    long heartbeatS = request.getHeartbeatSeconds();
    long deadlineNs =
        System.nanoTime() + (heartbeatS > 0 ? Duration.ofSeconds(heartbeatS) : WAIT_MAX).toNanos();
    try (RunWatch watch = new RunWatch(runs.replica(), run.id(), client, null)) {
      do {
        // Refresh the run first, so that any attempt that it shows as ended has complete output.
        beginPass();
        chunks = read();
        if (chunks.isEmpty()) {
          if (run.state().terminal() || client.left()) {
            return end().filter(notices -> !notices.isEmpty());
          }
          failIfNothingCanArrive();
        }
      } while (chunks.isEmpty() && watch.awaitUntil(deadlineNs));
      return Optional.of(chunks);
    }
  }

  /** Ending the stream normally would tell the client that it has the whole log. */
  private void failIfNothingCanArrive() {
    if (runs.replica().wakeups().closed()) {
      throw new ServiceException(
          ErrorCode.SERVER_UNAVAILABLE, "this server is stopping; the log is incomplete");
    }
    // Delay the error, or clients of a leaderless cluster would reread the log in a tight loop.
    if (runs.replica().barrier().cutOff() && System.nanoTime() - openedNs > WAIT_MAX.toNanos()) {
      throw ApiErrors.cutOff();
    }
  }

  /** Ends with one notice for each output whose server is unreachable or removed. */
  private Optional<List<LogChunk>> end() {
    if (ended) {
      return Optional.empty();
    }
    ended = true;
    return Optional.of(
        IntStream.range(0, run.tasks().size())
            .boxed()
            .flatMap(task -> places(task, 0))
            .sorted(Comparator.comparingInt(Place::ordinal))
            .flatMap(
                place ->
                    lastNotice(place)
                        .flatMap(text -> chunk(new Frame.Notice(text, 0), place))
                        .stream())
            .toList());
  }

  private Optional<String> lastNotice(Place place) {
    if (!request.getFollow() && output.isAway(run.id(), place.task(), place.attempt())) {
      return Optional.of(OutputSource.MORE_ELSEWHERE);
    }
    return isComplete(place)
        ? Optional.empty()
        : output.lostWithServer(run.id(), place.task(), place.attempt());
  }

  /** Refreshes the run, and restarts at the first attempt that may have unread output. */
  private void beginPass() {
    position = 0;
    if (run.state().terminal()) {
      return;
    }
    int known = run.changes().size();
    run = runs.refresh(run);
    for (int i = known; i < run.changes().size(); i++) {
      Change change = run.changes().get(i);
      if (change.ofAttempt()) {
        addAttempts(change.task());
      }
    }
  }

  private void addAttempts(int task) {
    places(task, added.getOrDefault(task, 0)).forEach(place -> open.put(place.ordinal(), place));
    added.put(task, run.task(task).attempts().size());
  }

  /** Reads from the next attempt that has new log output; empty after the last attempt. */
  private List<LogChunk> read() {
    for (var next = open.ceilingEntry(position); next != null; next = open.ceilingEntry(position)) {
      Place place = next.getValue();
      List<Located> frames = frames(place);
      if (frames.isEmpty()) {
        position = place.ordinal() + 1;
        if (isComplete(place)) {
          open.remove(place.ordinal());
        }
        continue;
      }
      open.put(place.ordinal(), place.at(frames.getLast().next()));
      // Output without log text yields no chunks, so keep reading.
      List<LogChunk> chunks =
          frames.stream().flatMap(frame -> chunk(frame.frame(), place).stream()).toList();
      if (!chunks.isEmpty()) {
        return chunks;
      }
    }
    return List.of();
  }

  private List<Located> frames(Place place) {
    int bytesMax = pages.bytesMax(SLICE_BYTES);
    List<Located> frames =
        output.read(run.id(), place.task(), place.attempt(), place.offset(), bytesMax);
    return new MissingOutput(output)
        .framesOrNotice(run, place.task(), place.attempt(), place.offset(), frames);
  }

  /** A lost attempt is never complete, because more output may arrive when its server returns. */
  private boolean isComplete(Place place) {
    AttemptState state = run.task(place.task()).attempts().get(place.attempt() - 1).state();
    return state.terminal() && state != AttemptState.LOST;
  }

  private Optional<LogChunk> chunk(Frame frame, Place place) {
    LogChunk.Builder chunk =
        LogChunk.newBuilder()
            .setTask(child == null ? run.taskSpec(place.task()).name() : child.name())
            .setAttempt(place.attempt());
    return switch (frame) {
      case Frame.Log log -> {
        Stream stream = log.stream() == StreamKind.STDOUT ? Stream.STDOUT : Stream.STDERR;
        boolean wanted =
            request.getStream() == Stream.STREAM_UNSPECIFIED || request.getStream() == stream;
        ByteString data = wanted ? data(log, place) : ByteString.EMPTY;
        data = ReportLines.areIn(run, place.task()) ? ReportLines.without(data) : data;
        if (request.getTimestamps() && log.timeMs() != 0) {
          chunk.setTime(Timestamps.fromMillis(log.timeMs()));
        }
        yield data.isEmpty()
            ? Optional.empty()
            : Optional.of(chunk.setStream(stream).setData(data).build());
      }
      case Frame.Notice notice ->
          Optional.of(
              chunk
                  .setNotice(
                      Notice.newBuilder()
                          .setText(notice.text())
                          .setDroppedBytes(notice.droppedBytes()))
                  .build());
      case Frame.Head _, Frame.Rows _, Frame.RowPiece _, Frame.StatementEnd _ -> Optional.empty();
    };
  }

  private ByteString data(Frame.Log log, Place place) {
    if (child == null) {
      return ByteString.copyFrom(log.bytes());
    }
    String prefix = child.child().logPrefix();
    WholeLines lines =
        childLines.computeIfAbsent(
            new Source(place.attempt(), log.stream()),
            each -> new WholeLines(prefix, each.stream()));
    return ByteString.copyFromUtf8(String.join("", lines.add(log)));
  }

  /** The requested attempts of a task, after the first {@code skipped}. */
  private java.util.stream.Stream<Place> places(int task, int skipped) {
    boolean wanted =
        request.getTask().isEmpty()
            || run.taskSpec(task).name().equals(request.getTask())
            || (child != null && child.task() == task);
    return run.task(task).attempts().stream()
        .skip(skipped)
        .filter(
            each -> wanted && (request.getAttempt() == 0 || request.getAttempt() == each.number()))
        .map(each -> new Place(each.ordinal(), task, each.number(), 0));
  }

  private record Source(int attempt, StreamKind stream) {}

  /** An attempt, and how far its output was read. */
  private record Place(int ordinal, int task, int attempt, long offset) {
    Place at(long next) {
      return new Place(ordinal, task, attempt, next);
    }
  }
}
