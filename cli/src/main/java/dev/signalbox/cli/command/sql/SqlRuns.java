package dev.signalbox.cli.command.sql;

import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.WhyResponse;
import dev.signalbox.cli.follow.FollowView;
import dev.signalbox.cli.follow.Follower;
import dev.signalbox.cli.follow.ResultShape;
import dev.signalbox.cli.follow.ResultView;
import dev.signalbox.cli.session.Outcomes;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.source.SingleTask;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.Screen;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.TaskSpec;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs a SQL program from {@code signalbox sql} as a run with one task. */
final class SqlRuns {
  private static final int SILENT_WAIT_S = 3;

  private final ProcessContext context;
  private final Session session;
  private final Where where;
  private final ResultShape shape;

  /** Whether Ctrl-C was pressed. That can happen before the run's id is known. */
  private boolean interrupted;

  private @Nullable String running;

  SqlRuns(ProcessContext context, Session session, Where where, ResultShape shape) {
    this.context = context;
    this.session = session;
    this.where = where;
    this.shape = shape;
  }

  JobStatus status(String program) {
    Screen screen = Screen.plain(context.terminal());
    ErrorWatch view = new ErrorWatch(new ResultView(screen, shape));
    RunRequest request = request(context, session, where, program, false).build();
    Job job = session.submit(request);
    submitted(job.getId());
    JobStatus status = follow(job, view);
    boolean silent = status.getCode() == JobStatus.Code.SUCCEEDED || view.errorShown;
    if (!silent) {
      screen.errLine(Outcomes.summary("run", status, ""));
      screen.settle();
    }
    return status;
  }

  private JobStatus follow(Job job, FollowView view) {
    CompletableFuture<Void> notice =
        CompletableFuture.runAsync(
            () -> sayWhyItWaits(job),
            CompletableFuture.delayedExecutor(SILENT_WAIT_S, TimeUnit.SECONDS));
    try {
      return new Follower(session.link(), view, job.getToken()).follow();
    } finally {
      notice.cancel(false);
    }
  }

  private void sayWhyItWaits(Job job) {
    WhyResponse why =
        session.call(stub -> stub.why(GetRequest.newBuilder().setRun(job.getId()).build()));
    if (why.getStatus().getCode() == JobStatus.Code.PENDING) {
      why.getReasonsList()
          .forEach(
              each -> session.link().notice(job.getId() + " has not started: " + each.getText()));
    }
  }

  /** Cancels the current run, or the one being submitted. Called from another thread. */
  synchronized void cancel() {
    interrupted = true;
    cancelIfKnown();
  }

  private synchronized void cancelIfKnown() {
    if (!interrupted || running == null) {
      return;
    }
    CancelRequest request =
        CancelRequest.newBuilder().setRun(running).setReason("interrupted by Ctrl-C").build();
    // Use another thread, so that the signal handler stays free for a second Ctrl-C.
    Thread.startVirtualThread(
        () -> {
          try {
            session.call(stub -> stub.cancel(request));
          } catch (CliException e) {
            context.terminal().printErr("could not cancel: " + e.line() + "\n");
            context.terminal().flush();
          }
        });
  }

  private synchronized void submitted(String run) {
    running = run;
    cancelIfKnown();
  }

  /** Builds the request for a run whose only task is the SQL program. */
  static RunRequest.Builder request(
      ProcessContext context, Session session, Where where, String program, boolean input) {
    String datasource = where.datasource();
    Action.Sql sql =
        new Action.Sql(program, datasource.isEmpty() ? Datasource.DEFAULT : datasource);
    TaskSpec task = input ? TaskSpec.of("sql", sql).withInput() : TaskSpec.of("sql", sql);
    RunRequest.Builder request = RunRequest.newBuilder().setRequestId("cli-" + UUID.randomUUID());
    new SingleTask(
            context,
            session,
            context.directory(),
            task.withAction(sql.into(CopySpec.ofModels(where.intoDatasource()))),
            where.job())
        .addTo(request, List.of());
    return request;
  }

  /** The run's full job name, its data source, and the one for trained models if different. */
  record Where(String job, String datasource, String intoDatasource) {}

  /** A view that records whether it has shown a statement's error. */
  private static final class ErrorWatch implements FollowView {
    private final FollowView view;
    private boolean errorShown;

    ErrorWatch(FollowView view) {
      this.view = view;
    }

    @Override
    public boolean takesPackedRows() {
      return view.takesPackedRows();
    }

    @Override
    public void page(FetchResponse page) {
      errorShown |=
          page.getResponsesList().stream()
              .anyMatch(
                  response ->
                      response.hasStatementEnd()
                          && !response.getStatementEnd().getError().isEmpty());
      view.page(page);
    }

    @Override
    public void notice(String text) {
      view.notice(text);
    }

    @Override
    public void close() {
      view.close();
    }
  }
}
