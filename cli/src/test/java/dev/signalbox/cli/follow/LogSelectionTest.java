package dev.signalbox.cli.follow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import dev.signalbox.api.v1.Attempt;
import dev.signalbox.api.v1.LogWindow;
import dev.signalbox.api.v1.LogWindow.Line;
import dev.signalbox.api.v1.ReadLogRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.Stream;
import dev.signalbox.api.v1.Task;
import dev.signalbox.cli.terminal.Screen;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.terminal.WindowSize;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class LogSelectionTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);
  private static final Run RUNNING =
      Run.newBuilder()
          .setId("r1")
          .addTasks(Task.newBuilder().setName("a").addAttempts(Attempt.newBuilder().setNumber(1)))
          .build();
  private static final Run ENDED =
      RUNNING.toBuilder().setEndTime(Timestamp.getDefaultInstance()).build();

  private static Line.Builder line(String text) {
    return Line.newBuilder().setStream(Stream.STDOUT).setText(text);
  }

  private static LogSelection.Options options(int tail, boolean follow, boolean timestamps) {
    return new LogSelection.Options(
        ReadLogRequest.getDefaultInstance(), tail, follow, false, timestamps);
  }

  private static String print(
      LogSelection.Options options, Function<ReadLogRequest, LogWindow> server) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            out, new ByteArrayOutputStream(), false, false, WindowSize.fixed(80, 24), false);
    assertThat(
            new LogSelection(RUNNING, options, Screen.plain(terminal), server).print(() -> ENDED))
        .isTrue();
    return out.toString(StandardCharsets.UTF_8);
  }

  /** Serves a finished log in windows of at most three entries, with list indexes as positions. */
  private static LogWindow window(List<Line> log, ReadLogRequest request) {
    int size = Math.min(3, request.getLimit());
    int end = request.getBefore().isEmpty() ? log.size() : Integer.parseInt(request.getBefore());
    int start = Math.max(0, end - size);
    if (!request.getFrom().isEmpty()) {
      start = request.getFrom().equals("start") ? 0 : Integer.parseInt(request.getFrom());
      end = Math.min(log.size(), start + size);
    }
    return LogWindow.newBuilder()
        .addAllLines(log.subList(start, end))
        .setPrevious(start == 0 ? "" : Integer.toString(start))
        .setNext(Integer.toString(end))
        .setAtEnd(end == log.size())
        .setComplete(true)
        .build();
  }

  @Test
  void tailCountsWholeLinesHoweverTheyAreSplitIntoPiecesAndWindows() {
    for (long seed = SEED; seed < SEED + 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<String> lines = new ArrayList<>();
      List<Line> log = new ArrayList<>();
      for (int number = random.nextInt(12); number > 0; number--) {
        StringBuilder whole = new StringBuilder();
        for (int piece = random.nextInt(4); piece >= 0; piece--) {
          String text = number + "." + piece + ";";
          log.add(line(text).setContinues(piece > 0).build());
          whole.append(text);
        }
        lines.add(whole + "\n");
      }
      int tail = random.nextInt(LogSelection.ALL, 14);
      int first = tail == LogSelection.ALL ? 0 : Math.max(0, lines.size() - tail);

      assertThat(print(options(tail, false, false), request -> window(log, request)))
          .as("seed %d", seed)
          .isEqualTo(String.join("", lines.subList(first, lines.size())));
    }
  }

  @Test
  void followLongPollsAndPrintsAPartialLineOnceComplete() {
    LogWindow.Builder idle = LogWindow.newBuilder().setNext("1").setAtEnd(true);
    Function<ReadLogRequest, LogWindow> server =
        request ->
            request.getWaitSeconds() == 0
                ? idle.clone().addPending(line("hal").setUnterminated(true)).build()
                : idle.clone().addLines(line("half")).setComplete(true).build();

    assertThat(print(options(LogSelection.ALL, true, false), server)).isEqualTo("half\n");
    assertThat(print(options(LogSelection.ALL, false, false), server)).isEqualTo("hal");
  }

  @Test
  void aLineWithoutATimeGetsADash() {
    List<Line> log =
        List.of(
            line("new").setTime(Timestamp.newBuilder().setSeconds(1)).build(), line("old").build());

    assertThat(print(options(LogSelection.ALL, false, true), request -> window(log, request)))
        .isEqualTo("1970-01-01T00:00:01.000Z new\n- old\n");
  }
}
