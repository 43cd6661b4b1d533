package dev.signalbox.sim;

import dev.signalbox.core.approval.AnswerApproval;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.note.ChangeNote;
import dev.signalbox.core.note.RunNote;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.taskstate.SetTaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Submits {@link FlowJobs}, answers approvals, resizes pools, sets tasks' stored values, overrides
 * task results and cancels runs. Once faults stop, it only answers approvals and enlarges pools to
 * fit every task.
 */
final class FlowClients {
  private static final String JOB = "flow";
  private static final int LIVE_RUNS_MAX = 10;

  private final World world;
  private final Checker checker;
  private final Supplier<? extends Served> server;
  private final FlowJobs jobs;
  private int answers;

  FlowClients(World world, Checker checker, Supplier<? extends Served> server) {
    this.world = world;
    this.checker = checker;
    this.server = server;
    jobs = new FlowJobs(world);
  }

  void begin() {
    world.after(
        1 + world.below(100),
        () -> {
          if (server.get().ready()) {
            act(checker.reference());
          }
          begin();
        });
  }

  private void act(State state) {
    List<Run> live = List.copyOf(state.runs().values());
    String pool = world.pick(FlowJobs.POOLS);
    if (!world.faultsOn()) {
      if (!live.isEmpty()) {
        answerOpen(world.pick(live));
        if (state.readyQueues().pools().sizes().getOrDefault(pool, 0) < FlowJobs.WEIGHT_MAX) {
          propose(new QueueCommand.SetPool(pool, FlowJobs.WEIGHT_MAX));
        }
      }
    } else if (!state.level().has(Feature.POOLS)) {
      propose(new ClusterCommand.RaiseLevel(FeatureLevel.CURRENT));
    } else if (state.jobs().all().isEmpty()) {
      register();
    } else if (live.isEmpty() || (live.size() < LIVE_RUNS_MAX && world.chance(0.4))) {
      propose(
          new RunCommand.SubmitRun(
              Submission.of(jobs.job(JOB, 2 + world.below(5), FlowJobs.REGISTERED))));
    } else {
      intervene(world.pick(live), pool);
    }
  }

  private void register() {
    FlowJobs.POOLS.forEach(pool -> propose(new QueueCommand.SetPool(pool, FlowJobs.WEIGHT_MAX)));
    List<JobChange> changes = new ArrayList<>();
    for (String name : FlowJobs.REGISTERED) {
      JobSpec job =
          jobs.job(name, 1 + world.below(2), FlowJobs.REGISTERED.subList(0, changes.size() / 2));
      changes.add(new JobChange(name, 0, new JobDefinition(job, 0, name, "")));
    }
    propose(new RegistryCommand.ChangeJobs(changes, "user"));
  }

  private void intervene(Run run, String pool) {
    String task = world.pick(run.spec().tasks()).name();
    switch (world.below(20)) {
      case 0 -> propose(new RunCommand.CancelRun(run.id(), StopCause.CANCEL, "cancelled"));
      case 1, 2 -> propose(new QueueCommand.SetPool(pool, world.below(6)));
      case 3, 4 ->
          propose(
              new SetTaskState(
                  new StateKey(JOB, task),
                  Map.of("n", Integer.toString(world.below(1_000))),
                  "user"));
      case 5, 6, 7, 8, 9, 10 ->
          propose(
              new RunCommand.MarkTask(
                  run.id(),
                  task,
                  world.chance(0.3) ? TaskState.SKIPPED : TaskState.SUCCEEDED,
                  "marked"));
      case 11, 12 -> answer(run, task);
      case 13 -> changeNote(run);
      default -> answerOpen(run);
    }
  }

  private void changeNote(Run run) {
    var note =
        new RunNote(
            run.id(), run.spec().name(), run.createdMs(), "n" + world.below(2), "user", 0, "text");
    propose(new ChangeNote(world.chance(0.3) ? note.deleted() : note));
  }

  private void answerOpen(Run run) {
    for (int task = 0; task < run.tasks().size(); task++) {
      if (run.taskSpec(task).isApproval() && run.task(task).live().isPresent()) {
        answer(run, run.taskSpec(task).name());
      }
    }
  }

  private void answer(Run run, String task) {
    // Leave the approvals of every fourth run unanswered until fault injection ends, to test that
    // pending approvals survive faults.
    if (world.faultsOn() && run.id().value() % 4 == 0) {
      return;
    }
    var answer =
        new AnswerApproval(run.id(), task, world.chance(0.7), Map.of(), "user" + answers++, "");
    var _ =
        server
            .get()
            .node()
            .commands()
            .propose(answer)
            .thenAccept(
                decision -> {
                  if (decision instanceof Decision.Accepted) {
                    checker.flow().acknowledged(answer);
                  }
                });
  }

  private void propose(Command command) {
    var _ = server.get().node().commands().propose(command);
  }
}
