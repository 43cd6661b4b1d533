package dev.signalbox.sim.rebuild;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.CheckedTasks;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.report.Inspection;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.sim.check.RunLog;
import dev.signalbox.sim.job.JobGenerator;
import dev.signalbox.sim.system.Machine;
import dev.signalbox.sim.world.Violation;
import dev.signalbox.sim.world.World;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Registers the jobs of a graph, and plays their workers on the model's tables. */
final class Platform {
  static final long HOUR_MS = 3_600_000;
  static final long START_MS = Tables.FIRST_DAY.toEpochDay() * 24 * HOUR_MS;
  private static final int DAYS_MAX = 40;

  /** The jobs that are registered so far. */
  final List<Node> nodes = new ArrayList<>();

  final Tables tables;

  /** How often each cell has been written. */
  final Map<Tables.Cell, Integer> writes = new HashMap<>();

  /** The day of the attempt that has ended last. */
  int lastDay;

  /**
   * The cell of that attempt's run, if it has succeeded on inputs that nothing has touched since.
   */
  Tables.@Nullable Cell fresh;

  /** The runs whose inputs have been written or read since they were submitted. */
  private final Set<RunId> overtaken = new HashSet<>();

  private final Machine machine;
  private final RunLog history;
  private final Random random;
  private final Map<String, String> names = new TreeMap<>();

  /** The results of {@code read} tasks, which pass on an index. */
  private final List<List<String>> results = new ArrayList<>();

  Platform(Machine machine, List<Node> graph, Random random) {
    this.machine = machine;
    this.random = random;
    history = machine.checker().history();
    Set<Tables.Cell> empty = new HashSet<>();
    for (Node node : graph) {
      boolean skips = node.kind() == Node.Kind.WINDOW && node.keys() != Node.Keys.LOOP;
      for (int day = 0; skips && day < DAYS_MAX; day++) {
        for (String key : node.customers()) {
          if (random.nextInt(6) == 0) {
            empty.add(new Tables.Cell(node, key, day));
          }
        }
      }
    }
    tables = new Tables(nodes, empty);
    machine.observe(this::happened);
  }

  /** Registers the job with a random time of day, under a new name if {@code renames}. */
  void apply(Node node, boolean renames) {
    String old = names.get(node.id());
    String name =
        old == null ? node.id() : renames ? node.id() + "-" + machine.state().index() : old;
    JobDefinition job =
        JobGenerator.parse(node.text(name, 1 + random.nextInt(8)), machine.state().level());
    List<JobChange> changes = new ArrayList<>();
    if (old == null) {
      nodes.add(node);
      changes.add(new JobChange(name, 0, job));
    } else if (renames) {
      changes.add(new JobChange(old, job(node).latest().number(), null));
      changes.add(new JobChange(name, 0, job.renamedFrom(old)));
    } else {
      changes.add(new JobChange(name, job(node).latest().number(), job));
    }
    machine
        .checker()
        .scenario()
        .world()
        .trace("JOB", name, node.kind(), node.inputs(), node.keys(), node.checked());
    machine.require(new RegistryCommand.ChangeJobs(changes, "test"));
    names.put(node.id(), name);
  }

  void applyDeleted(Node node, String name) {
    JobDefinition job = JobGenerator.parse(node.text(name, 1), machine.state().level());
    machine.require(new RegistryCommand.ChangeJobs(List.of(new JobChange(name, 0, job)), "test"));
  }

  List<Node> writersOf(String table) {
    return nodes.stream().filter(node -> node.table().equals(table)).toList();
  }

  void loadByHand(String table, int day) {
    for (Tables.Cell cell : tables.cells(table, "", day).toList()) {
      tables.revise(cell);
      tables.write(cell, tables.source(cell));
    }
    overtakeReadersOf(table);
  }

  private void overtakeReadersOf(String table) {
    machine.state().runs().values().stream()
        .filter(other -> node(other).inputs().contains(table))
        .forEach(other -> overtaken.add(other.id()));
  }

  RegisteredJob job(Node node) {
    return machine.state().jobs().get(Objects.requireNonNull(names.get(node.id()))).orElseThrow();
  }

  Node node(Run run) {
    String id = run.spec().name().split("-", -1)[0];
    return nodes.stream().filter(node -> node.id().equals(id)).findAny().orElseThrow();
  }

  static int day(Run run) {
    String start = Objects.requireNonNull(run.submission().params().get("window_start"));
    return (int) ChronoUnit.DAYS.between(Tables.FIRST_DAY, OffsetDateTime.parse(start));
  }

  /** The hours since the first day began. */
  int hour() {
    return (int) ((machine.state().clockMs() - START_MS) / HOUR_MS);
  }

  private Tables.Cell cell(Run run, int task) {
    String name = run.taskSpec(task).name();
    String key = run.submission().params().getOrDefault("customer", "");
    if (name.startsWith("write.")) {
      key = ((Action.Command) run.taskSpec(task).action()).argv().getLast();
    }
    return new Tables.Cell(node(run), key, day(run));
  }

  private static boolean writes(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    return spec.name().startsWith("write") && !CheckedTasks.isChecker(spec);
  }

  private void happened(RunEvent event) {
    Run run = machine.run(event.run());
    World world = machine.checker().scenario().world();
    overtakeReadersOf(node(run).table());
    switch (event) {
      case RunEvent.RunSubmitted _ -> {
        world.trace("submitted", run.id(), cell(run, 0), run.submission().cause());
        world.note(node(run).kind() + " by " + run.submission().cause());
      }
      case RunEvent.AttemptAssigned start when writes(run, start.task()) -> {
        Tables.Cell cell = cell(run, start.task());
        writes.merge(cell, 1, Integer::sum);
        tables.revise(cell);
        tables.write(cell, Tables.HALF);
      }
      case RunEvent.AttemptEnded end
          when writes(run, end.task()) && end.outcome().state() != AttemptState.SUCCEEDED ->
          tables.write(cell(run, end.task()), Tables.HALF);
      default -> {}
    }
  }

  /** Ends one live attempt, if there is any. */
  boolean endAnAttempt(double failureRate) {
    List<RunLog.Live> all =
        history.live().stream().filter(each -> each.spec().action().takesSlot()).toList();
    if (all.isEmpty()) {
      return false;
    }
    RunLog.Live live = all.get(random.nextInt(all.size()));
    lastDay = day(live.run());
    Outcome outcome =
        live.run().stop().requested()
            ? new Outcome(AttemptState.CANCELLED, -1, 15, "")
            : random.nextDouble() < failureRate ? Outcome.exited(1) : execute(live, failureRate);
    machine.send(new AttemptCommand.ReportEnded(live.key(), outcome, 0, 0));
    machine.pass(1);
    Run run = machine.run(live.run().id());
    fresh = isFresh(run) ? cell(run, 0) : null;
    return true;
  }

  private boolean isFresh(Run run) {
    return run.state() == RunState.SUCCEEDED
        && run.submission().origin().countsForJob()
        && !node(run).isSource()
        && run.tasks().stream().noneMatch(task -> task.attempts().isEmpty())
        && !overtaken.contains(run.id());
  }

  private Outcome execute(RunLog.Live live, double failureRate) {
    Tables.Cell cell = cell(live.run(), live.task());
    Node node = cell.node();
    Outcome success = Outcome.exited(0);
    if (live.spec().action() instanceof Action.Checks checks) {
      boolean bad =
          tables
              .cells(node.table(), cell.key(), cell.day())
              .anyMatch(each -> each.node().equals(node) && tables.stored(each).equals(Tables.BAD));
      machine.checker().scenario().world().note("failed check", bad);
      return bad ? Outcome.exited(1) : success.with(Inspection.passingOutputs(checks));
    }
    if (!writes(live.run(), live.task())) {
      results.add(tables.compute(cell));
      boolean empty = tables.isEmptyAtSource(cell) && random.nextDouble() >= 2 * failureRate;
      return success.with(
          Map.of("rows", empty ? "0" : "1", "result", String.valueOf(results.size() - 1)));
    }
    String argument = ((Action.Command) machine.resolved(live).action()).argv().getLast();
    switch (node.kind()) {
      case CUMULATIVE -> {
        tables.append(Integer.parseInt(argument), hour());
        return success.with(Map.of("last", String.valueOf(hour())));
      }
      case SNAPSHOT -> tables.replaceSnapshot(cell.day());
      case WINDOW -> tables.write(cell, tables.source(cell));
      default -> tables.write(cell, results.get(Integer.parseInt(argument)));
    }
    if (node.checked() && random.nextDouble() < 2 * failureRate) {
      tables.write(cell, Tables.BAD);
    }
    return success;
  }

  /** Ends all attempts successfully, including those that this starts. */
  void drain() {
    machine.pass(0);
    for (int count = 0; endAnAttempt(0) || assignsMore(); count++) {
      Violation.unless(count < 5_000, "endless: runs keep starting");
    }
  }

  /** A fault can delay a plan of assignments several times. */
  private boolean assignsMore() {
    for (int tries = 0;
        tries < 40 && history.live().isEmpty() && machine.state().liveRuns() > 0;
        tries++) {
      machine.assign();
    }
    return !history.live().isEmpty();
  }
}
