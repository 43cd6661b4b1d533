package dev.signalbox.cli.command.sql;

import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.Response;
import dev.signalbox.cli.command.run.TaskInput;
import dev.signalbox.cli.follow.FollowView;
import dev.signalbox.cli.follow.Follower;
import dev.signalbox.cli.session.Outcomes;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.rows.sql.SqlMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Sends SQL statements to a run as its input, and receives their results. */
final class InteractiveRun implements FollowView {

  /** A statement that has not ended yet. */
  private record Awaited(FollowView view, CompletableFuture<Boolean> succeeded) {}

  private final Session session;
  private final FollowView rest;
  private final String id;
  private final TaskInput input;
  private final Queue<Awaited> awaited = new ArrayDeque<>();
  private final CompletableFuture<String> over = new CompletableFuture<>();
  private FetchResponse.Builder unshown = FetchResponse.newBuilder();

  /** Starts following the run. {@code rest} shows output that arrives between statements. */
  InteractiveRun(Session session, Job job, FollowView rest) {
    this.session = session;
    this.rest = rest;
    this.id = job.getId();
    this.input = new TaskInput(session.link(), id);
    Thread.startVirtualThread(() -> follow(job.getToken()));
  }

  /**
   * Queues a statement.
   *
   * @param wanted checked just before sending; false skips the statement
   * @return whether the statement succeeded; false if the run has ended
   */
  CompletableFuture<Boolean> send(String statement, FollowView view, BooleanSupplier wanted) {
    Awaited next = new Awaited(view, new CompletableFuture<>());
    synchronized (input) {
      if (!wanted.getAsBoolean() || !expect(next)) {
        return CompletableFuture.completedFuture(false);
      }
      send(SqlMessage.statement(statement));
    }
    return next.succeeded();
  }

  /** Cancels the running statement, but keeps the session. */
  void cancelStatement() {
    synchronized (input) {
      send(SqlMessage.CANCEL);
    }
  }

  /** Cancels the whole run, even if the database is busy. */
  void cancel(String why) {
    CancelRequest request = CancelRequest.newBuilder().setRun(id).setReason(why).build();
    session.call(stub -> stub.cancel(request));
  }

  /** Closes the input, and waits up to {@code max} for the run to end. */
  void end(Duration max) {
    Thread.startVirtualThread(input::end);
    over.completeOnTimeout("", max.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  /** Describes how the run ended, or returns null if it is still running. */
  @Nullable String end() {
    return over.getNow(null);
  }

  private void send(SqlMessage message) {
    byte[] bytes = message.toBytes();
    input.send(bytes, bytes.length);
  }

  private synchronized boolean expect(Awaited next) {
    return !over.isDone() && awaited.add(next);
  }

  private void follow(String token) {
    String how;
    try {
      JobStatus status = new Follower(session.link(), this, token).follow();
      how = Outcomes.summary("run " + id, status, "");
    } catch (CliException e) {
      how = e.line();
    }
    synchronized (this) {
      over.complete(how);
      awaited.forEach(each -> each.succeeded().complete(false));
    }
  }

  @Override
  public boolean takesPackedRows() {
    return true;
  }

  @Override
  public synchronized void page(FetchResponse page) {
    for (Response response : page.getResponsesList()) {
      unshown.addResponses(response);
      if (response.hasStatementEnd()) {
        Awaited first = awaited.remove();
        show(first.view());
        first.succeeded().complete(response.getStatementEnd().getError().isEmpty());
      } else if (ErrorCode.EXEC_OUTPUT_LIMIT.isCodeOf(response.getNotice().getText())) {
        Thread.startVirtualThread(() -> cancel("the session reached its output limit"));
      }
    }
    Awaited now = awaited.peek();
    if (now != null || page.getEnd()) {
      show(now == null ? rest : now.view());
    }
  }

  private void show(FollowView view) {
    FetchResponse part = unshown.build();
    unshown = FetchResponse.newBuilder();
    view.page(part);
  }

  @Override
  public void notice(String text) {
    rest.notice(text);
  }

  /** Flushes buffered output. The view can still be used afterwards. */
  @Override
  public synchronized void close() {
    rest.close();
  }
}
