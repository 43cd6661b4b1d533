package dev.signalbox.sim;

import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.queue.Capabilities;
import dev.signalbox.core.queue.Capability;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Floods two namespaces with runs while their policies and the workers' capabilities change. */
final class QuotaClients {
  static final List<String> NAMESPACES = List.of("a", "b");
  static final Capability USER = new Capability(Capability.Kind.USER, "team");
  private static final String SCHEDULED = "a/scheduled";
  private static final String NESTED = "b/nested";
  private static final int LIVE_RUNS_MAX = 12;

  private final World world;
  private final Checker checker;
  private final Supplier<? extends Served> server;
  private final Specs specs;

  QuotaClients(World world, Checker checker, Supplier<? extends Served> server) {
    this.world = world;
    this.checker = checker;
    this.server = server;
    specs = new Specs(world);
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
    String namespace = world.pick(NAMESPACES);
    if (!world.faultsOn()) {
      leave(state);
    } else if (!state.level().has(Feature.QUOTAS)) {
      propose(new ClusterCommand.RaiseLevel(FeatureLevel.CURRENT));
    } else if (state.jobs().all().isEmpty()) {
      var often =
          new Schedule(
              List.of(),
              1_000,
              "UTC",
              0,
              Long.MAX_VALUE,
              Schedule.CatchUp.LATEST,
              0,
              Schedule.Overlap.QUEUE);
      propose(
          new RegistryCommand.ChangeJobs(
              List.of(register(SCHEDULED, often), register(NESTED, Schedule.NONE)), "user"));
    } else if (world.chance(0.1)) {
      setPolicy(state, namespace);
    } else if (world.chance(0.15) && !state.workers().isEmpty()) {
      var found = new TreeMap<>(Map.of(USER, world.chance(0.7) ? "" : "no such account"));
      propose(
          new QueueCommand.ReportCapabilities(
              world.pick(List.copyOf(state.workers())).id(), new Capabilities(found)));
    } else if (state.liveRuns() < LIVE_RUNS_MAX) {
      String name = namespace + "/job";
      TaskSpec call = TaskSpec.of("call", new Action.NestedJob(NESTED, Map.of()));
      propose(
          new RunCommand.SubmitRun(
              Submission.of(world.chance(0.3) ? JobSpec.of(name, call) : job(name))));
    }
  }

  private JobSpec job(String name) {
    JobSpec spec = specs.submission("", 0, false).spec();
    return spec.as(name, spec.queue(), spec.timeoutMs());
  }

  private JobChange register(String name, Schedule schedule) {
    return new JobChange(name, 0, new JobDefinition(job(name), 0, schedule, name, ""));
  }

  private void setPolicy(State state, String namespace) {
    long stored = state.readyQueues().quotas().usage(namespace).storedBytes();
    var quota =
        new Quota(
            world.below(4),
            world.below(6),
            world.chance(0.3) ? stored + 1 : 0,
            someWorkers(state),
            someWorkers(state));
    List<String> any = List.of(NamespacePolicy.ANY);
    var policy =
        new NamespacePolicy(namespace, USER.name(), any, any, any, any, any).with(quota, "");
    propose(
        new ChangeSettings(
            List.copyOf(state.auth().get(NamespacePolicy.KIND, namespace).stream().toList()),
            List.of(policy)));
  }

  private List<String> someWorkers(State state) {
    return state.workers().stream()
        .filter(_ -> world.chance(0.2))
        .map(each -> "worker=" + each.id())
        .toList();
  }

  /** Lifts every limit, so that all runs must end. */
  private void leave(State state) {
    state
        .jobs()
        .get(SCHEDULED)
        .ifPresent(
            job ->
                propose(
                    new RegistryCommand.ChangeJobs(
                        List.of(new JobChange(SCHEDULED, job.latest().number(), null)), "user")));
    state
        .auth()
        .all(NamespacePolicy.KIND)
        .forEach(policy -> propose(new ChangeSettings(List.of(policy), List.of())));
  }

  private void propose(Command command) {
    var _ = server.get().node().commands().propose(command);
  }
}
