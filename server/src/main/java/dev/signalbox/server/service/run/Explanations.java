package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.WhyResponse;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.reason.Reason;
import dev.signalbox.core.reason.Reasons;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.schedule.Delay;
import dev.signalbox.core.schedule.ScheduleDecisions;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ReadPool;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.common.RunMessages;
import dev.signalbox.server.service.common.RunReference;
import dev.signalbox.server.service.common.Suspensions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Says what a run waits for. */
record Explanations(RunFinder runs, Suspensions suspensions, ReadPool reads) {
  WhyResponse why(Caller caller, Presence client, GetRequest request) {
    ReplicatedState replica = runs.replica();
    Delay delay =
        RunReference.isJob(request.getRun()) && Roles.sees(caller, request.getRun())
            ? replica.read(
                state ->
                    ScheduleDecisions.delay(
                        state, request.getRun(), state.clockMs(), job -> Roles.sees(caller, job)))
            : Delay.NONE;
    if (!delay.waitsFor().isEmpty()) {
      String text = "its next run is due, and is waiting for " + delay.waitsFor();
      return WhyResponse.newBuilder()
          .addReasons(WhyResponse.Reason.newBuilder().setText(text))
          .setStatus(RunMessages.status(JobStatus.Code.PENDING, ""))
          .build();
    }
    Run run = runs.found(caller, Role.VIEWER, request.getRun());
    WhyResponse.Builder answer =
        WhyResponse.newBuilder().setRun(run.id().toString()).setStatus(RunMessages.status(run));
    if (delay.skippedMs() > 0) {
      String text =
          "its run for "
              + Instant.ofEpochMilli(delay.skippedMs())
              + " was skipped: it was missed, or the previous run was still active";
      answer.addReasonsBuilder().setText(text);
    }
    ranEarly(request.getRun()).ifPresent(text -> answer.addReasonsBuilder().setText(text));
    if (suspensions.suspended().test(run.id())) {
      answer
          .addReasonsBuilder()
          .setText("its workflow is suspended: signalbox resume " + run.id())
          .setStalled(true);
    }
    for (Reason reason : reads.run(client, checkpoint -> reasons(caller, run.id(), checkpoint))) {
      WhyResponse.Reason.Builder message =
          answer
              .addReasonsBuilder()
              .setTask(reason.task())
              .setText(reason.text())
              .setStalled(!reason.routine());
      int task = run.spec().indexOf(reason.task());
      message.setLabel(task < 0 ? "" : RunMessages.label(run, task));
      if (reason.untilMs() > 0) {
        message.setUntil(RunMessages.time(reason.untilMs()));
      }
    }
    return answer.build();
  }

  private Optional<String> ranEarly(String job) {
    return RunReference.isJob(job)
        ? runs.replica()
            .read(state -> state.plans().get(job).flatMap(plan -> plan.ranEarly(state.clockMs())))
        : Optional.empty();
  }

  private List<Reason> reasons(Caller caller, RunId id, Runnable checkpoint) {
    ReplicatedState replica = runs.replica();
    return replica
        .read(state -> state.run(id))
        .map(
            run ->
                Reasons.of(
                    replica.state(), run, job -> Roles.sees(caller, job), replica, checkpoint))
        .orElse(List.of());
  }
}
