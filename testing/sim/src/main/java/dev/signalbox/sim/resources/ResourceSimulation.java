package dev.signalbox.sim.resources;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.queue.Capacity;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.reason.Reasons;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.Usage;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.sim.machine.Cluster;
import dev.signalbox.sim.machine.Mismatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Namespaces continuously submit small tasks, and occasionally a large one. No capacity or quota
 * may be exceeded, and no run that fits a worker may starve.
 */
public final class ResourceSimulation {
  private static final int FAULTY_STEPS = 100;

  /** Far more steps than it takes to run any backlog serially. */
  private static final int DRAIN_STEPS_MAX = 3_000;

  private static final int BACKLOG = 6;
  private static final long GIB = 1L << 30;

  private final Random random;
  private final Consumer<String> trace;
  private final Cluster cluster = new Cluster(FeatureLevel.CURRENT);
  private final List<QueueCommand.RegisterWorker> workers = new ArrayList<>();
  private final Map<String, Quota> quotas = new TreeMap<>();
  private final Set<String> cases = new TreeSet<>();

  public ResourceSimulation(long seed, Consumer<String> trace) {
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.trace = trace;
  }

  /**
   * Runs the simulation, and returns the scenarios covered.
   *
   * @throws Mismatch if a rule is broken
   */
  public Set<String> run() {
    setUp();
    for (int step = 0; step < FAULTY_STEPS; step++) {
      fault();
      step();
    }
    long last = cluster.state().nextRun() - 1;
    for (int step = 0; !cluster.state().runs().headMap(last, true).isEmpty(); step++) {
      if (step == DRAIN_STEPS_MAX) {
        Run run = cluster.state().runs().firstEntry().getValue();
        throw new Mismatch(
            "starvation", run.id() + " " + Reasons.of(cluster.state(), run, _ -> true));
      }
      step();
    }
    return cases;
  }

  private void setUp() {
    cluster.require(new QueueCommand.RegisterWorker(Cluster.WORKER, 0));
    for (int n = random.nextInt(3); n >= 0; n--) {
      var capacity = amounts(random.nextInt(2, 9), random.nextInt(2, 9), random.nextInt(3));
      workers.add(
          new QueueCommand.RegisterWorker(
              new WorkerId("w" + n), random.nextInt(2, 9), List.of(), new Capacity(capacity)));
    }
    workers.forEach(this::apply);
    apply(new QueueCommand.SetQueue("shared", random.nextInt(2, 5)));
    for (int n = random.nextInt(3); n >= 0; n--) {
      Quota quota =
          new Quota(random.nextInt(3) == 0 ? random.nextInt(2, 5) : 0, 0, 0, List.of(), List.of());
      if (random.nextBoolean()) {
        quota = quota.withResources(amounts(random.nextInt(2, 9), 0, 0), amounts(1, 0, 0), 0);
      }
      quotas.put("team" + n, quota);
      apply(
          new ChangeSettings(
              List.of(), List.of(NamespacePolicy.unrestricted("team" + n).with(quota, ""))));
      apply(new QueueCommand.SetPool("team" + n + "/pool", 3));
      apply(new QueueCommand.WeighNamespace("team" + n, random.nextInt(1, 3)));
    }
  }

  private static Resources amounts(long cpus, long gibibytes, long gpus) {
    return Resources.of(
        Map.of(
            Resources.CPUS, cpus * 1_000, Resources.MEMORY, gibibytes * GIB, Resources.GPU, gpus));
  }

  private void apply(Command command) {
    trace.accept(command.toString());
    cluster.require(command);
  }

  private void fault() {
    if (random.nextInt(15) == 0) {
      cluster.restart();
    } else if (random.nextInt(40) == 0) {
      var worker = workers.get(random.nextInt(workers.size()));
      apply(new AttemptCommand.LoseWorker(worker.worker(), 0.5, true));
      apply(worker);
    }
  }

  private void step() {
    cluster.pass(1_000);
    for (Run run : List.copyOf(cluster.state().runs().values())) {
      for (int task = 0; task < run.tasks().size(); task++) {
        if (run.task(task).live().isPresent() && random.nextInt(3) == 0) {
          end(run.key(task, run.liveAttempt(task)));
        }
      }
    }
    for (String namespace : quotas.keySet()) {
      while (cluster.state().readyQueues().quotas().usage(namespace).runs() < BACKLOG) {
        submit(namespace);
      }
    }
    fill();
  }

  private void end(AttemptKey key) {
    Outcome outcome =
        random.nextInt(10) > 0
            ? Outcome.exited(0)
            : Outcome.failed("killed").withUsage(new Usage(1, 1, true));
    trace.accept(key + " " + outcome.state());
    cluster.require(new AttemptCommand.ReportEnded(key, outcome, 0, 0));
    fill();
  }

  private void fill() {
    cluster.require(
        random.nextBoolean()
            ? new AttemptCommand.FillSlotsExcept(List.of())
            : new AttemptCommand.FillSlots(
                workers.stream().map(QueueCommand.RegisterWorker::worker).toList()));
    check();
  }

  private void submit(String namespace) {
    List<TaskSpec> tasks = new ArrayList<>();
    for (int n = random.nextInt(3); n >= 0; n--) {
      TaskSpec task = task(namespace, "t" + tasks.size());
      tasks.add(
          tasks.isEmpty() || random.nextBoolean() ? task : task.withNeeds(tasks.getLast().name()));
    }
    JobSpec job = JobSpec.of(namespace + "/job", tasks.toArray(TaskSpec[]::new));
    RunId id = cluster.submit(Submission.of(random.nextInt(3) == 0 ? inQueue(job, "shared") : job));
    trace.accept(id + " " + namespace + " " + tasks.stream().map(TaskSpec::options).toList());
  }

  private static JobSpec inQueue(JobSpec job, String queue) {
    return new JobSpec(job.name(), job.params(), queue, job.timeoutMs(), job.tasks());
  }

  /** Generates a task that fits the quota and at least one worker. */
  private TaskSpec task(String namespace, String name) {
    var worker = workers.get(random.nextInt(workers.size()));
    Resources all = worker.capacity().resources();
    long quota = Objects.requireNonNull(quotas.get(namespace)).resourcesMax().get(Resources.CPUS);
    Resources asked =
        switch (random.nextInt(12)) {
          case 0 ->
              all.with(
                  Resources.CPUS,
                  Math.min(all.get(Resources.CPUS), quota == 0 ? Long.MAX_VALUE : quota));
          case 1, 2 -> Resources.NONE;
          default ->
              amounts(
                  random.nextInt(3),
                  random.nextInt(2),
                  random.nextInt(4) == 0 ? Math.min(1, all.get(Resources.GPU)) : 0);
        };
    TaskSpec task =
        TaskSpec.of(name, new Action.Script("true"))
            .withRetry(new RetryPolicy(2, 0, 1, 0, 0))
            .with(TaskOption.RESOURCES, asked)
            .with(TaskOption.MEMORY_MAX, asked.get(Resources.MEMORY) == GIB ? 2 * GIB : 0);
    if (random.nextInt(5) == 0) {
      task = task.with(TaskOption.POOL, new PoolUse(namespace + "/pool", random.nextInt(1, 4)));
    }
    return random.nextInt(5) == 0 ? task.withRunsOn("worker=" + worker.worker()) : task;
  }

  /** Checks capacities and quotas, summing live attempts instead of trusting cached totals. */
  private void check() {
    Map<String, Resources> used = new TreeMap<>();
    Map<String, Long> gpus = new TreeMap<>();
    for (Run run : cluster.state().runs().values()) {
      for (int task = 0; task < run.tasks().size(); task++) {
        Attempt live = run.task(task).live().orElse(null);
        if (live != null) {
          Resources asked = expected(run, task);
          used.merge(live.worker().value(), asked, (a, b) -> a.plus(b, 1));
          used.merge(FullName.namespace(run.spec().name()), asked, (a, b) -> a.plus(b, 1));
          long held = gpus.getOrDefault(live.worker().value(), 0L);
          require(
              (held & live.gpus()) == 0 && Long.bitCount(live.gpus()) == asked.get(Resources.GPU),
              "gpus of " + run.id());
          gpus.put(live.worker().value(), held | live.gpus());
        }
      }
    }
    for (var worker : workers) {
      Resources sum = used.getOrDefault(worker.worker().value(), Resources.NONE);
      Resources all = worker.capacity().resources();
      require(
          sum.amounts().keySet().stream().allMatch(name -> sum.get(name) <= all.get(name)),
          worker + " holds " + sum);
      require(
          gpus.getOrDefault(worker.worker().value(), 0L) >> all.get(Resources.GPU) == 0,
          "gpus of " + worker);
      require(
          sum.equals(cluster.state().worker(worker.worker()).orElseThrow().used()),
          "index of " + worker);
      if (sum.equals(all)) {
        cases.add("full worker");
      }
    }
    quotas.forEach(
        (namespace, quota) -> {
          long max = quota.resourcesMax().get(Resources.CPUS);
          long sum = used.getOrDefault(namespace, Resources.NONE).get(Resources.CPUS);
          require(max == 0 || sum <= max, namespace + " holds " + sum);
          if (max > 0 && sum == max) {
            cases.add("full quota");
          }
        });
  }

  /** The submitted resources plus the quota's defaults, with more memory after an OOM kill. */
  private Resources expected(Run run, int task) {
    TaskSpec spec = run.submission().spec().tasks().get(task);
    Quota quota = Objects.requireNonNull(quotas.get(FullName.namespace(run.spec().name())));
    Resources asked = spec.get(TaskOption.RESOURCES).or(quota.defaultResources());
    if (spec.get(TaskOption.MEMORY_MAX) > 0
        && run.task(task).attempts().stream().anyMatch(each -> each.usage().outOfMemory())) {
      cases.add("more memory");
      return asked.with(Resources.MEMORY, 2 * GIB);
    }
    return asked;
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw new Mismatch("capacity", what);
    }
  }
}
