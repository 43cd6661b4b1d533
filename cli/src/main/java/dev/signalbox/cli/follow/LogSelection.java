package dev.signalbox.cli.follow;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.Attempt;
import dev.signalbox.api.v1.LogChunk;
import dev.signalbox.api.v1.LogLine;
import dev.signalbox.api.v1.LogWindow;
import dev.signalbox.api.v1.LogWindow.Line;
import dev.signalbox.api.v1.Notice;
import dev.signalbox.api.v1.ReadLogRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.Task;
import dev.signalbox.cli.terminal.Pause;
import dev.signalbox.cli.terminal.Screen;
import dev.signalbox.cli.text.Widths;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Prints the last or the matching lines of a run's logs, which the server selects. */
public final class LogSelection {
  /** The value of {@link Options#tail} for all lines. */
  public static final int ALL = -1;

  private static final int WINDOW_LINES = 5_000;
  private static final long POLL_MS = 300;
  private static final int WAIT_SECONDS = 10;
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  /**
   * Selects the log lines to print.
   *
   * @param filter the task, attempt, stream and search text, all optional
   * @param tail how many final lines to print for each task
   */
  public record Options(
      ReadLogRequest filter, int tail, boolean follow, boolean json, boolean timestamps) {}

  private record Source(String task, int attempt) {}

  private record Found(Source source, Line line) {}

  private final Options options;
  private final Screen screen;
  private final Function<ReadLogRequest, LogWindow> server;
  private final LogCopy chunks;

  /** The next read position of each attempt whose log may have more lines. */
  private final Map<Source, String> open = new LinkedHashMap<>();

  private final Set<Source> known = new HashSet<>();
  private final Set<Source> unreachable = new HashSet<>();
  private final LogLines lines;
  private Run run;

  public LogSelection(
      Run run, Options options, Screen screen, Function<ReadLogRequest, LogWindow> server) {
    this.run = run;
    this.options = options;
    this.screen = screen;
    this.server = server;
    this.chunks = new LogCopy(screen, options.json());
    int width = tasks().stream().mapToInt(task -> Widths.of(task.getName())).max().orElse(0);
    this.lines = new LogLines(screen, tasks().size() > 1, width, false);
  }

  /** Returns false if any logs are lost or damaged. {@code refresh} fetches the run again. */
  public boolean print(Supplier<Run> refresh) {
    if (tasks().isEmpty()) {
      // No task matches. Call the server anyway, because its error suggests a similar name.
      var _ = server.apply(options.filter().toBuilder().setRun(run.getId()).build());
    }
    if (options.tail() != ALL) {
      tasks().forEach(this::printTail);
    }
    while (true) {
      tasks().stream()
          .flatMap(task -> attempts(task).stream())
          .filter(known::add)
          .forEach(source -> open.put(source, "start"));
      boolean more = false;
      for (Source source : List.copyOf(open.keySet())) {
        more |= printNew(source, 0);
      }
      if (!options.follow() || (run.hasEndTime() && open.isEmpty())) {
        break;
      }
      if (!more) {
        await();
      }
      run = refresh.get();
    }
    lines.end();
    screen.settle();
    return !chunks.incomplete();
  }

  /** Long-polls only for a single task, because otherwise another may start at any moment. */
  private void await() {
    if (tasks().size() == 1 && open.size() == 1) {
      printNew(open.keySet().iterator().next(), WAIT_SECONDS);
    } else {
      Pause.millis(POLL_MS);
    }
  }

  /** The selected tasks, in the order in which they started. */
  private List<Task> tasks() {
    String name = options.filter().getTask();
    return run.getTasksList().stream()
        .filter(task -> name.isEmpty() ? task.getChildOf().isEmpty() : task.getName().equals(name))
        .sorted(Comparator.comparingLong(LogSelection::startMs))
        .toList();
  }

  private static long startMs(Task task) {
    return task.getAttemptsList().stream()
        .map(Attempt::getCreateTime)
        .mapToLong(time -> time.getSeconds() * 1_000 + time.getNanos() / 1_000_000)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Counts up to the highest number, because a large run lists only the latest attempts. */
  private List<Source> attempts(Task task) {
    int wanted = options.filter().getAttempt();
    int latest = task.getAttemptsList().stream().mapToInt(Attempt::getNumber).max().orElse(0);
    return IntStream.rangeClosed(1, latest)
        .filter(number -> wanted == 0 || number == wanted)
        .mapToObj(number -> new Source(task.getName(), number))
        .toList();
  }

  private ReadLogRequest.Builder request(Source source) {
    return options.filter().toBuilder()
        .setRun(run.getId())
        .setTask(source.task())
        .setAttempt(source.attempt());
  }

  /**
   * Prints an attempt's new lines, and returns whether more remain. With --follow it returns early,
   * so that a busy task does not delay the others.
   */
  private boolean printNew(Source source, int waitSeconds) {
    ReadLogRequest.Builder request = request(source).setLimit(WINDOW_LINES);
    LogWindow window;
    do {
      window = server.apply(request.setFrom(open.get(source)).setWaitSeconds(waitSeconds).build());
      open.put(source, window.getNext());
      window.getLinesList().forEach(line -> print(source, line));
      pending(source, window).forEach(line -> print(source, line));
      screen.settle();
    } while (!window.getAtEnd() && (window.getComplete() || !options.follow()));
    if (window.getAtEnd() && window.getComplete()) {
      open.remove(source);
    }
    return !window.getAtEnd();
  }

  /** Returns the new notices and, without --follow, the unterminated lines at the log's end. */
  private List<Line> pending(Source source, LogWindow window) {
    return window.getPendingList().stream()
        .filter(line -> line.getNotice() ? unreachable.add(source) : !options.follow())
        .toList();
  }

  private void printTail(Task task) {
    Tail tail = new Tail();
    known.addAll(attempts(task));
    for (Source source : attempts(task).reversed()) {
      ReadLogRequest.Builder request = request(source);
      if (options.tail() == 0) {
        // With --tail 0 only the log's end position is needed, so skip the search.
        request.clearSearch();
      }
      LogWindow window = server.apply(request.setLimit(tail.windowLines()).build());
      if (options.follow() && !window.getComplete()) {
        open.put(source, window.getNext());
      }
      tail.prepend(source, pending(source, window));
      tail.prepend(source, window.getLinesList());
      while (!tail.full && !window.getPrevious().isEmpty()) {
        request.setBefore(window.getPrevious()).setLimit(tail.windowLines());
        window = server.apply(request.build());
        tail.prepend(source, window.getLinesList());
      }
      if (tail.full) {
        break;
      }
    }
    tail.found.forEach(each -> print(each.source(), each.line()));
    screen.settle();
  }

  private boolean searches() {
    return !options.filter().getSearch().isEmpty();
  }

  /** The last lines of a task, collected backwards. Notices do not count. */
  private final class Tail {
    private final Deque<Found> found = new ArrayDeque<>();
    private int count;
    private boolean full = options.tail() == 0;

    /**
     * Returns how many log lines to request next. Long lines arrive in pieces, so one extra is
     * requested to see whether the oldest line has an earlier piece.
     */
    int windowLines() {
      long missing = (long) options.tail() - count + (searches() ? 0 : 1);
      return Math.clamp(missing, found.size() > count ? WINDOW_LINES / 100 : 1, WINDOW_LINES);
    }

    void prepend(Source source, List<Line> older) {
      for (Line line : older.reversed()) {
        boolean earlierPiece = line.getContinues() && !searches() && count > 0;
        full |= count == options.tail() && !earlierPiece;
        if (full) {
          return;
        }
        found.addFirst(new Found(source, line));
        count += earlierPiece || line.getNotice() ? 0 : 1;
        full = count == options.tail() && searches();
      }
    }
  }

  private void print(Source source, Line line) {
    LogChunk.Builder chunk =
        LogChunk.newBuilder().setTask(source.task()).setAttempt(source.attempt());
    // Like grep, a search ends each match with a line feed.
    boolean partial = line.getContinues() && !searches();
    boolean unterminated = line.getUnterminated() && !searches();
    if (line.getNotice()) {
      chunks.chunk(chunk.setNotice(Notice.newBuilder().setText(line.getText())).build());
    } else if (options.json()) {
      ByteString text = line.getRaw().isEmpty() ? line.getTextBytes() : line.getRaw();
      ByteString data = partial || unterminated ? text : text.concat(ByteString.copyFromUtf8("\n"));
      if (options.timestamps() && line.hasTime()) {
        chunk.setTime(line.getTime());
      }
      chunks.chunk(chunk.setStream(line.getStream()).setData(data).build());
    } else {
      lines.write(
          source.task(),
          source.attempt(),
          LogLine.newBuilder()
              .setStream(line.getStream())
              .setText(line.getText())
              .setRaw(line.getRaw())
              .setPartial(partial)
              .setUnterminated(unterminated)
              .build(),
          options.timestamps() ? timeOf(line) : "");
    }
  }

  private static String timeOf(Line line) {
    Instant time = Instant.ofEpochSecond(line.getTime().getSeconds(), line.getTime().getNanos());
    return (line.hasTime() ? TIME.format(time) : "-") + " ";
  }
}
