package dev.signalbox.server.security.audit;

import dev.signalbox.api.v1.AuditEntry;
import dev.signalbox.api.v1.InputRequest;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.ExecutionObserver;
import dev.signalbox.worker.session.WorkerPort;
import java.util.concurrent.CompletionStage;
import java.util.stream.Gatherers;

/** Records what ad hoc runs execute, and which secrets runs receive. */
public record RunEntries(AuditLog log) implements ExecutionObserver {
  private static final int SECRETS_PER_ENTRY = 50;

  @Override
  public CompletionStage<Decision> submitted(
      Caller caller, Submission submission, CompletionStage<Decision> decision) {
    if (submission.origin().version() > 0 || !log.enabled()) {
      return decision;
    }
    String job = submission.spec().name();
    // Built now, because the callback below runs on the thread that applies the Raft log.
    AuditEntry.Builder entry =
        entry("Run/Execute", caller, FullName.namespace(job))
            .putAllDetails(CodeSummary.of(submission));
    return decision.whenComplete(
        (decided, failure) -> {
          if (decided instanceof Decision.Accepted accepted && accepted.run() != null) {
            log.add(entry.setResource("run/" + accepted.run().id()));
          } else if (decided instanceof Decision.Existing existing) {
            log.add(entry.setResource("run/" + existing.run()));
          } else if (failure != null) {
            // The outcome is unknown: the run may have started despite the failure.
            log.add(
                entry
                    .setResource("job/" + Details.withoutCredentials(job))
                    .setOutcome(CallEntries.FAILED));
          }
        });
  }

  @Override
  public void input(Caller caller, Run run, InputRequest chunk) {
    if (log.enabled()
        && !chunk.getData().isEmpty()
        && !run.state().terminal()
        && run.taskSpec(0).input()
        && run.taskSpec(0).action() instanceof Action.Database database) {
      log.add(
          entry("Run/ExecuteInput", caller, FullName.namespace(run.spec().name()))
              .setResource("run/" + run.id())
              .putDetails("offset", Long.toString(chunk.getOffset()))
              .putAllDetails(
                  CodeSummary.ofSqlInput(
                      chunk.getData().toByteArray(), database.sql().datasource())));
    }
  }

  /**
   * Audits the secrets sent to a worker for a task. The entry belongs to the secrets' namespace.
   * That differs from the run's if the task is part of another namespace's job that this run
   * includes.
   */
  public void handedOver(WorkerId worker, WorkerPort.Held attempt) {
    TaskSecrets secrets = attempt.secrets();
    if (secrets.values().isEmpty() || !log.enabled()) {
      return;
    }
    Run run = attempt.run();
    AuditEntry.Builder entry =
        entry("Run/ReceiveSecrets", Caller.SYSTEM, secrets.namespace())
            .setResource("run/" + run.id())
            .putDetails("task", run.taskSpec(attempt.task()).name())
            .putDetails("attempt", Integer.toString(run.liveAttempt(attempt.task()).number()))
            .putDetails("worker", worker.toString());
    if (FullName.namespace(run.spec().name()).equals(secrets.namespace())) {
      entry.putDetails("job", run.spec().name());
    }
    secrets.values().keySet().stream()
        .map(secrets::fullName)
        .distinct()
        .gather(Gatherers.windowFixed(SECRETS_PER_ENTRY))
        .forEach(names -> log.add(entry.putDetails("secrets", String.join(",", names))));
  }

  private static AuditEntry.Builder entry(String operation, Caller caller, String namespace) {
    return AuditEntry.newBuilder()
        .setOperation(operation)
        .setCaller(Details.cut(caller.name()))
        .setTokenId(caller.tokenId())
        .setNamespace(namespace);
  }
}
