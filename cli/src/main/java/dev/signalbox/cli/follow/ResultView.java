package dev.signalbox.cli.follow;

import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.cli.terminal.Screen;
import dev.signalbox.cli.text.Cells;
import java.util.List;

/** Shows a SQL program's output without the run's progress. */
public final class ResultView implements FollowView {
  private final Screen screen;
  private final LogLines logs;
  private final Results results;
  private final boolean rowsOnly;
  private boolean any;

  public ResultView(Screen screen, ResultShape shape) {
    this(screen, shape, false, false);
  }

  private ResultView(Screen screen, ResultShape shape, boolean rowsOnly, boolean prefixed) {
    this.screen = screen;
    this.rowsOnly = rowsOnly;
    logs = new LogLines(screen, false, 0, shape.format().isMachineReadable());
    results = shape.results(screen, prefixed, true);
  }

  /** Creates a view that omits the program's log lines. */
  public static ResultView ofRows(Screen screen, ResultShape shape, List<TaskSpec> tasks) {
    return new ResultView(
        screen, shape.of(tasks), true, tasks.stream().filter(TaskSpec::hasSql).count() > 1);
  }

  /** Whether there was any result. */
  public boolean any() {
    return any;
  }

  @Override
  public boolean takesPackedRows() {
    return true;
  }

  @Override
  public void page(FetchResponse page) {
    for (Response response : page.getResponsesList()) {
      switch (response.getKindCase()) {
        case LOG -> {
          if (!rowsOnly) {
            logs.write(response.getTask(), response.getAttempt(), response.getLog());
          }
        }
        case HEAD -> {
          any = true;
          results.head(response);
        }
        case ROW, PACKED_ROWS -> results.rows(response);
        case STATEMENT_END -> {
          if (response.getStatementEnd().getError().isEmpty()) {
            results.end(response);
          } else {
            // Do not print the error here: the task's stderr already has it, with its position.
            results.failed();
          }
        }
        case NOTICE -> notice(Cells.printable(response.getNotice().getText()));
        case STATUS -> {
          if (response.getAttempt() > 0) {
            results.attempt(response);
          } else if (response.getStatus().getState().equals("SUCCEEDED")) {
            results.taskSucceeded(response.getTask());
          }
        }
        case ARROW_ROWS, KIND_NOT_SET -> {}
      }
    }
    results.page();
    if (page.getEnd()) {
      close();
    }
    screen.settle();
  }

  @Override
  public void notice(String text) {
    screen.errLine("signalbox: " + text);
    screen.settle();
  }

  @Override
  public void close() {
    logs.end();
    results.flush();
    screen.settle();
  }
}
