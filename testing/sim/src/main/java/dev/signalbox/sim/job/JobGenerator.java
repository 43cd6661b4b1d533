package dev.signalbox.sim.job;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.Trait;
import dev.signalbox.sim.world.World;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Generates one job, for any simulation. The scenario's traits switch its features on, and its
 * {@link Role} leaves out those that an oracle cannot model.
 */
public final class JobGenerator {
  /** What a job is used for. */
  public enum Role {
    /** Any feature. Each program's script decides its outcome. */
    SCRIPTED,
    /**
     * The variable {@code OP} tells the recovery model what each program does to its data. The
     * model compares two runs, so no result may depend on timing or on another run.
     */
    RECOVERY,
    /**
     * The readiness model knows a chain of tasks that all succeed in the end. The job has no small
     * queue, which runs that wait for data would block.
     */
    READINESS
  }

  private static final List<String> CONDITIONS =
      List.of("params.p != 'p1'", "vars.x != 'x1'", "vars.x == 'x0'");

  private final Scenario scenario;
  private final World world;
  private final FeatureLevel level;
  private final Role role;
  private final boolean flow;
  private final String name;
  private final StringBuilder keys = new StringBuilder();
  private final Map<String, String> tasks = new LinkedHashMap<>();

  /** The tasks that later ones may depend on. */
  private final List<String> exits = new ArrayList<>();

  private List<String> outputs = List.of();
  private boolean hasTimeout;
  private boolean mayHang;

  public JobGenerator(Scenario scenario, FeatureLevel level, Role role, String name) {
    this.scenario = scenario;
    this.level = level;
    this.role = role;
    this.name = name;
    world = scenario.world();
    flow = role == Role.RECOVERY || scenario.has(Trait.FLOW);
    keys.append(maybe(Trait.POOLS, 0.4, "at-most: " + (1 + world.below(2)) + "\n"));
    if (role != Role.READINESS) {
      keys.append("params: {p: p0, items: '%s'}\n".formatted(pick("", "a", "a,b", "a,b,c,d")));
      keys.append(world.maybe(0.3, "queue: default/" + Scenario.SMALL_QUEUE + "\n"));
    }
    if (role == Role.SCRIPTED && world.chance(0.15)) {
      hasTimeout = true;
      keys.append("timeout: " + (500 + world.below(5_000)) + "ms\n");
    }
  }

  /** Adds top-level keys. */
  public JobGenerator with(String yaml) {
    keys.append(yaml.isEmpty() ? "" : yaml + "\n");
    return this;
  }

  /** Lets later tasks produce one of these lists of datasets. */
  public JobGenerator producing(List<String> datasets) {
    outputs = datasets;
    return this;
  }

  /**
   * Declares that the job is never nested, so that programs may hang if something stops the run.
   * With control flow they may not, because some trigger rules outlast that stop.
   */
  public JobGenerator adHoc(boolean abandoned) {
    mayHang = !flow && (abandoned || hasTimeout);
    return this;
  }

  /** Adds a task with exactly these keys. */
  public JobGenerator task(String id, String yaml) {
    tasks.put(id, yaml);
    exits.add(id);
    return this;
  }

  /** Adds random tasks, which may nest or start the {@code callees}. */
  public JobGenerator tasks(int count, List<String> callees) {
    for (int i = 0; i < count; i++) {
      String id = "t" + i;
      List<String> needs = exits.stream().filter(_ -> world.chance(0.45)).toList();
      if (!callees.isEmpty() && world.chance(flow ? 0.22 : 0.08)) {
        task(id, call(world.pick(callees), needs));
      } else if (role == Role.RECOVERY && world.chance(0.55)) {
        addDataTasks(id, needs, !callees.isEmpty());
      } else if (flow && world.chance(role == Role.RECOVERY ? 0.2 : 0.3)) {
        task(id, waitFor() + entry(needs, false));
      } else {
        task(id, work(needs));
      }
    }
    return this;
  }

  /** Returns the job file. */
  public String text() {
    var text =
        new StringBuilder(
            "namespace: %s\nname: %s\n%stasks:\n"
                .formatted(FullName.namespace(name), FullName.name(name), keys));
    tasks.forEach((task, yaml) -> text.append("  " + task + ": {" + yaml + "}\n"));
    world.trace("job", text.toString());
    return text.toString();
  }

  public JobDefinition definition() {
    return parse(text(), level);
  }

  /** Parses a job file into the form that the feature level can store. */
  public static JobDefinition parse(String text, FeatureLevel level) {
    JobFile.Result parsed =
        JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("job", ""));
    if (!(parsed instanceof JobFile.Result.Good good)) {
      throw new IllegalStateException(text + parsed);
    }
    var stored = good.spec().tasks().stream().map(task -> task.storableAt(level)).toList();
    return new JobDefinition(good.spec().withTasks(stored), 0, good.schedule(), text, "");
  }

  /** Changes what a task writes, or adds a task before one. */
  public void edit() {
    String task = world.pick(List.copyOf(tasks.keySet()));
    String yaml = tasks.getOrDefault(task, "");
    if (world.chance(0.67) || yaml.contains("first-") || yaml.contains("tears-down")) {
      tasks.put(task, yaml.replace("V: v", "V: vv"));
      return;
    }
    String added = "n" + tasks.size();
    tasks.put(added, program("OP: work, V: v"));
    tasks.put(
        task,
        yaml.contains("needs: [")
            ? yaml.replace("needs: [", "needs: [" + added + ", ")
            : yaml + after(added));
  }

  // ---- actions ----

  /** Returns the keys of a program with these environment variables. */
  public String program(String variables) {
    String action = role == Role.SCRIPTED ? script() : "script: x";
    return action
        + ", env: {"
        + variables
        + "}"
        + attempts()
        + (role == Role.RECOVERY ? world.maybe(0.2, ", timeout: 1h") : "");
  }

  private String script() {
    String timeout = world.maybe(0.2, ", timeout: " + (100 + world.below(2_000)) + "ms");
    String hang = (mayHang || !timeout.isEmpty()) ? "hang" : "fail no luck";
    // Only servers need the fake engine. Its tasks get no default resources.
    return (scenario.servers() > 0 ? "fake: \"" : "script: \"")
        + world.maybe(0.3, "log hello\\n")
        + world.maybe(0.2, "stubborn\\n")
        + "wait %sms\\n".formatted(world.below(world.chance(0.2) ? 3_000 : 300))
        + (world.chance(outputs.isEmpty() ? 0.55 : 0.8)
            ? "exit 0"
            : pick("exit 1", "exit 2", "exit 99", "lost", "signal 11", hang))
        + "\", grace: 400ms"
        + timeout
        + maybe(Trait.FLOW, 0.6, ", exit-codes: {skip: 99, no-retry: 2}");
  }

  private String work(List<String> needs) {
    String entry = entry(needs, false);
    String loop = loop(0.2);
    if (role == Role.RECOVERY) {
      var inputs =
          new StringBuilder(world.maybe(0.25, "${vars.x} ") + world.maybe(0.25, "${params.p} "));
      // With a "first-" rule, the outputs that a task sees depend on timing.
      if (!entry.contains("first-")) {
        needs.forEach(need -> inputs.append("${tasks." + need + ".v:-none} "));
      }
      String outcome =
          world.chance(0.2)
              ? ", optional: true" + world.maybe(0.5, ", exit-codes: {no-retry: 3}")
              : world.maybe(0.25, ", exit-codes: {skip: 99}");
      return program("OP: work, V: v, P: '${params.p}', IN: '" + inputs + "'")
          + outcome
          + entry
          + (loop.isEmpty() ? produces() : loop);
    }
    String state = maybe(Trait.FLOW, 0.4, ", state: {n: '0'}");
    String repeat =
        maybe(
            Trait.FLOW,
            0.2,
            ", repeat: {until: self.i >= %s, every: 1s, at-most: 2}".formatted(2 + world.below(2))
                + onTimeout());
    String counters =
        "COUNT_i: '%s', COUNT_n: '%s'"
            .formatted(
                repeat.isEmpty() ? "0" : "${self.i:-0}", state.isEmpty() ? "0" : "${state.n}");
    return program(flow ? counters : "") + state + repeat + optional() + entry + loop + produces();
  }

  private String waitFor() {
    if (role == Role.RECOVERY) {
      return "wait-for: {file: '/${params.p}'}, timeout: 1h, on-timeout: skip";
    }
    String approval =
        "wait-for: {approval: Continue}" + world.maybe(0.3, ", timeout: 1s" + onTimeout());
    return pick(approval, approval, "wait-for: {delay: 1s}") + optional() + loop(0.15);
  }

  private String call(String job, List<String> needs) {
    String call =
        "job: %s/%s, params: {p: '${params.p}'}"
                .formatted(FullName.namespace(job), FullName.name(job))
            + (job.equals("broken") ? ", optional: true" : optional())
            + entry(needs, true);
    if (role == Role.SCRIPTED) {
      return call + maybe(Trait.FLOW, 0.33, ", wait: false") + loop(0.4);
    }
    return call
        + (world.chance(0.2)
            ? ", repeat: {until: 1 > 2, at-most: 2}, on-timeout: succeed"
            : loop(0.25));
  }

  /** Adds a group of tasks that a wrong retry would leave with wrong data. */
  private void addDataTasks(String id, List<String> needs, boolean mayNest) {
    String entry = entry(needs, false);
    String table = ", TABLE: " + id;
    switch (world.below(6)) {
      case 0 -> {
        String key = level.has(Feature.STATE_KEYS) ? world.maybe(0.25, ", state-key: k") : "";
        tasks.put(
            id + "x",
            program("OP: extract, LAST: '${state.last}'") + ", state: {last: '0'}" + key + entry);
        String range = ", FROM: '${tasks.%sx.from}', TO: '${tasks.%1$sx.last}'".formatted(id);
        task(id, program("OP: load" + table + range) + after(id + "x"));
      }
      case 1 -> {
        String page =
            world.chance(0.5)
                ? program("OP: page, LAST: '${state.page}'" + table) + ", state: {page: '0'}"
                : program("OP: page, LAST: '${self.page:-0}'" + table);
        task(
            id,
            page
                + ", repeat: {until: self.page >= 3, at-most: 5}"
                + (world.chance(0.5) ? afterClearing(id, entry) : entry));
      }
      case 2, 3 -> {
        String append =
            "sql: SELECT 1, datasource: warehouse, into: {table: t, mode: append}, env: {OP: append"
                + table
                + "}";
        task(
            id,
            append
                + attempts()
                + (world.chance(0.5) ? afterClearing(id, entry) : entry + loop(0.25)));
      }
      case 4 -> addResourceTasks(id, entry);
      default -> addDeployment(id, needs, mayNest && world.chance(0.5));
    }
  }

  private String afterClearing(String id, String entry) {
    tasks.put(id + "c", program("OP: clear, TABLE: " + id) + entry);
    return after(id + "c");
  }

  private void addResourceTasks(String id, String entry) {
    String resource = ", ID: '${tasks.%su.id}'".formatted(id);
    tasks.put(id + "u", program("OP: create, V: v") + entry);
    tasks.put(id + "a", program("OP: use, V: v" + resource) + after(id + "u"));
    task(id, program("OP: use, V: v, IN: '${tasks." + id + "a.v}'" + resource) + after(id + "a"));
    tasks.put(id + "d", program("OP: drop" + resource) + ", tears-down: " + id + "u" + after(id));
  }

  private void addDeployment(String id, List<String> needs, boolean nested) {
    String question = name + id + " ${vars.x}";
    String ask =
        nested
            ? "job: " + pick("gate", "softgate") + ", params: {q: " + name + id + "}"
            : "wait-for: {approval: '" + question + "'}";
    tasks.put(id + "q", ask + world.maybe(0.5, ", optional: true") + trigger(needs, nested));
    task(id, program("OP: deploy, V: v, IN: '" + question + "'") + after(id + "q"));
  }

  // ---- keys that tasks share ----

  /** The keys that decide how often a program is attempted, and where. */
  private String attempts() {
    String policy =
        ", retries: {count: %s, delay: %sms, multiplier: 2, jitter: 0.5}"
            .formatted(1 + world.below(3), world.below(2) * world.below(800));
    String retries = maybe(Trait.RETRIES, 0.6, policy);
    String pool =
        ", pool: {name: default/%s, weight: %s}"
            .formatted(world.pick(Scenario.POOLS), 1 + world.below(Scenario.WEIGHT_MAX));
    boolean sized = scenario.has(Trait.RESOURCES) && level.has(Feature.RESOURCES);
    return retries
        + maybe(Trait.POOLS, 0.4, pool)
        + maybe(Trait.POOLS, 0.2, ", priority: " + world.below(5))
        + (sized ? resources(!retries.isEmpty()) : "");
  }

  /** A request that fits the quota and at least one worker. Some take all of that worker. */
  private String resources(boolean retries) {
    var worker = world.pick(scenario.workers());
    Resources all = worker.capacity().resources();
    Resources asked =
        Scenario.amounts(
            world.below(3),
            world.below(2),
            world.chance(0.25) ? Math.min(1, all.get(Resources.GPU)) : 0);
    if (world.chance(0.08)) {
      long quota = scenario.cpusMax() == 0 ? Long.MAX_VALUE : scenario.cpusMax() * 1_000L;
      asked = all.with(Resources.CPUS, Math.min(all.get(Resources.CPUS), quota));
    }
    String amounts =
        asked.toString().replace("=", ": ").replace(",", ", ")
            + ((retries && asked.get(Resources.MEMORY) == 1L << 30) ? ", memory-max: 2GiB" : "");
    // Equal workers may be the servers of a cluster, of which any one can stay down.
    boolean differ =
        !scenario.workers().stream().allMatch(each -> each.capacity().equals(worker.capacity()));
    return (asked.isEmpty() ? "" : world.maybe(0.85, ", resources: {" + amounts + "}"))
        + (differ ? world.maybe(0.2, ", runs-on: worker=" + worker.worker()) : "");
  }

  /** Returns the keys of a loop with the given probability. */
  public String loop(double probability) {
    String items =
        switch (role) {
          case SCRIPTED -> pick("[a, b, c]", "'${params.items}'");
          case RECOVERY -> pick("[a, b]", "[a, b]", "'${vars.items}'");
          case READINESS -> "[a, b]";
        };
    return world.maybe(
        probability,
        ", for-each: " + items + world.maybe(0.6, ", at-most: " + (1 + world.below(2))));
  }

  /** The keys that decide whether a task starts. */
  private String entry(List<String> needs, boolean isJob) {
    String condition = role == Role.RECOVERY ? world.pick(CONDITIONS) : pick("1 > 2", "2 > 1");
    return trigger(needs, isJob) + world.maybe(0.15, ", if: \"" + condition + "\"");
  }

  private String trigger(List<String> needs, boolean isJob) {
    if (needs.isEmpty()) {
      return "";
    }
    String after = after(String.join(", ", needs));
    TriggerRule rule = world.pick(List.of(TriggerRule.values()));
    if (!flow
        || world.chance(role == Role.RECOVERY ? 0.65 : 0.4)
        || (isJob && rule == TriggerRule.ALWAYS)) {
      return after;
    }
    if (role == Role.SCRIPTED && !isJob && world.chance(0.15)) {
      return after + ", tears-down: " + needs.getFirst();
    }
    return after + ", when: " + (world.chance(0.1) ? "[none-failed, any-succeeded]" : rule.word());
  }

  private static String after(String tasks) {
    return ", needs: [" + tasks + "]";
  }

  String produces() {
    return outputs.isEmpty()
        ? ""
        : maybe(Trait.DATASETS, 1, ", produces: [" + world.pick(outputs) + "]");
  }

  private String optional() {
    return flow ? world.maybe(0.2, ", optional: true") : "";
  }

  private String onTimeout() {
    return ", on-timeout: " + pick("fail", "skip", "succeed");
  }

  private String maybe(Trait trait, double probability, String text) {
    return scenario.has(trait) ? world.maybe(probability, text) : "";
  }

  private String pick(String... choices) {
    return world.pick(List.of(choices));
  }
}
