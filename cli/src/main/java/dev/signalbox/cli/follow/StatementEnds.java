package dev.signalbox.cli.follow;

import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.StatementEnd;
import dev.signalbox.cli.terminal.SafeText;
import dev.signalbox.cli.terminal.Screen;
import dev.signalbox.cli.terminal.Style;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.cli.text.Durations;
import dev.signalbox.cli.text.Times;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reports statement outcomes on standard error. Consecutive successful statements without a result
 * share one line, because there may be thousands.
 */
final class StatementEnds {
  private final Screen screen;
  private final boolean prefixed;

  /** The successful statements that have not been reported yet, by task. */
  private final Map<String, Done> done = new LinkedHashMap<>();

  /** Consecutive successful statements, with the last one's number and the rows changed. */
  private record Done(int count, int last, long rows, Duration took) {
    private Done and(Done next) {
      return new Done(count + next.count, next.last, rows + next.rows, took.plus(next.took));
    }

    private String text() {
      return (count == 1 ? "statement " + last : count + " statements")
          + " done"
          + (rows > 0 ? ", " + Results.count(rows) + " changed" : "")
          + " ("
          + Durations.show(took)
          + ")";
    }
  }

  StatementEnds(Screen screen, boolean prefixed) {
    this.screen = screen;
    this.prefixed = prefixed;
  }

  /** Reports a statement's end. A success whose result was {@code shown} needs no line. */
  void show(Response response, boolean shown) {
    StatementEnd end = response.getStatementEnd();
    if (!end.getError().isEmpty()) {
      flush();
      String label = label(response.getTask(), "statement " + end.getStatement());
      String state = end.getSqlState().isEmpty() ? "" : " (SQLSTATE " + end.getSqlState() + ")";
      String error =
          end.getError().lines().map(Cells::printable).reduce((a, b) -> a + "\n  " + b).orElse("");
      screen.errLine(SafeText.of(label + " failed" + state + ": ", style()::red).plus(error));
    } else if (!shown) {
      Duration took = Times.duration(end.getDuration());
      Done next = new Done(1, end.getStatement(), Math.max(0, end.getRows()), took);
      done.merge(response.getTask(), next, Done::and);
    }
  }

  List<String> pendingLines() {
    return done.entrySet().stream()
        .map(each -> label(each.getKey(), each.getValue().text()))
        .toList();
  }

  /** Prints the pending summary lines. Call this before any other output. */
  void flush() {
    if (done.isEmpty()) {
      return;
    }
    pendingLines().forEach(line -> screen.errLine(SafeText.of(line, style()::dim)));
    done.clear();
    // Flush to preserve the order in case stdout and stderr go to the same file.
    screen.terminal().flush();
  }

  private Style style() {
    return screen.terminal().errStyle();
  }

  private String label(String task, String text) {
    return prefixed ? task + ": " + text : text;
  }
}
