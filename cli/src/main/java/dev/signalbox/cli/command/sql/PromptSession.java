package dev.signalbox.cli.command.sql;

import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.cli.follow.FollowView;
import dev.signalbox.cli.follow.ResultShape;
import dev.signalbox.cli.follow.ResultView;
import dev.signalbox.cli.rows.Rows;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.shell.SqlRunner;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.Screen;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.cli.text.Times;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs the SQL prompt's statements on one database connection, held by a run that reads them as its
 * input. The connection's state is lost when that run ends. Input typed before the user learns of
 * the loss is discarded, because it could mean something else in a new session.
 */
final class PromptSession implements SqlRunner, AutoCloseable {
  /** How long the session's run continues after the client has disappeared. */
  private static final Duration FETCH_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration CLOSE_TIME = Duration.ofSeconds(5);
  private static final String PROGRAM = "-- its statements come as they are typed";
  private static final int ROWS_MAX = 20_000;

  private final ProcessContext context;
  private final Session session;
  private final SqlRuns.Where where;
  private final FollowView view;
  private final Object opening = new Object();
  private volatile @Nullable InteractiveRun run;
  private final AtomicInteger interrupts = new AtomicInteger();

  PromptSession(ProcessContext context, Session session, SqlRuns.Where where, ResultShape shape) {
    this.context = context;
    this.session = session;
    this.where = where;
    this.view = new ResultView(Screen.plain(context.terminal()), shape);
  }

  /** Opens the session in the background, so that it is ready for the first statement. */
  void begin() {
    Thread.startVirtualThread(
        () -> {
          try {
            open();
          } catch (CliException e) {
            // The first statement tries again, and reports the error if it persists.
            return;
          }
        });
  }

  private InteractiveRun open() {
    synchronized (opening) {
      InteractiveRun now = run;
      if (now == null) {
        RunRequest.Builder request = SqlRuns.request(context, session, where, PROGRAM, true);
        request.setFetchTimeout(Times.duration(FETCH_TIMEOUT));
        Job job = session.submit(request.build());
        now = new InteractiveRun(session, job, view);
        run = now;
      }
      return now;
    }
  }

  @Override
  public boolean run(List<String> statements) {
    try {
      InteractiveRun now = open();
      if (isOver(now)) {
        say("Your input was not run.");
        return false;
      }
      boolean succeeded = true;
      for (int i = 0; i < statements.size() && succeeded; i++) {
        succeeded = now.send(statements.get(i), view, this::mayStart).join();
      }
      now.close();
      if (!succeeded && isOver(now)) {
        say("The outcome of your last statement is unknown.");
      }
      return succeeded;
    } catch (CliException e) {
      // Report the error, and keep the prompt open.
      say(e.line());
      return false;
    }
  }

  /** Tells the user if Ctrl-C came before a statement could start. */
  private boolean mayStart() {
    boolean interrupted = interrupts.get() > 0;
    if (interrupted) {
      say("cancelled: the remaining statements were not run");
    }
    return !interrupted;
  }

  /** Returns whether the session's run has ended, and notifies the user if so. */
  private boolean isOver(InteractiveRun now) {
    String how = now.end();
    if (how == null) {
      return false;
    }
    run = null;
    say(
        "The session has ended. Its temporary tables, settings and open transaction are lost: "
            + how
            + ". The next statement starts a new session.");
    return true;
  }

  @Override
  public List<List<String>> query(String statement, Duration max) {
    RowGatherer rows = new RowGatherer();
    try {
      InteractiveRun now = open();
      CompletableFuture<Boolean> succeeded = now.send(statement, rows, () -> interrupts.get() == 0);
      boolean inTime =
          succeeded
              .thenApply(ended -> true)
              .completeOnTimeout(false, max.toMillis(), TimeUnit.MILLISECONDS)
              .join();
      if (!inTime) {
        now.cancelStatement();
      }
      return succeeded.join() ? rows.all : List.of();
    } catch (CliException e) {
      // An internal query prints nothing. The user's next statement reports a lasting error.
      return List.of();
    }
  }

  /** The first call cancels the current statement. A second call cancels the whole session. */
  @Override
  public void cancel() {
    int times = interrupts.incrementAndGet();
    InteractiveRun now = run;
    if (now == null) {
      return;
    }
    // Use another thread, so that the signal handler stays free for a second Ctrl-C.
    Thread.startVirtualThread(
        () -> {
          try {
            if (times == 1) {
              now.cancelStatement();
            } else {
              now.cancel("interrupted by Ctrl-C");
            }
          } catch (CliException e) {
            say("could not cancel: " + e.line());
          }
        });
  }

  @Override
  public void awaitsInput() {
    interrupts.set(0);
  }

  @Override
  public void say(String line) {
    context.terminal().printErr(line + "\n");
    context.terminal().flush();
  }

  /** Ends the session's SQL program, which warns if it rolls back an open transaction. */
  @Override
  public void close() {
    InteractiveRun now = run;
    if (now != null) {
      now.end(CLOSE_TIME);
    }
  }

  /** Collects up to {@code ROWS_MAX} rows as text. */
  private static final class RowGatherer implements FollowView {
    private final List<List<String>> all = new ArrayList<>();

    @Override
    public void page(FetchResponse page) {
      page.getResponsesList().stream()
          .flatMap(response -> Rows.of(response).stream())
          .limit(ROWS_MAX - all.size())
          .forEach(row -> all.add(row.stream().map(Cells::text).toList()));
    }

    @Override
    public void notice(String text) {}

    @Override
    public void close() {}
  }
}
