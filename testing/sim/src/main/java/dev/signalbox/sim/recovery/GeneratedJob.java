package dev.signalbox.sim.recovery;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A random job file that can be edited. It consists of blocks of tasks, and each task's {@code OP}
 * variable tells {@link OutsideWorld} what it does.
 */
final class GeneratedJob {
  private static final List<String> RULES =
      List.of(
          "all-done",
          "none-failed",
          "none-failed",
          "any-failed",
          "always",
          "any-succeeded",
          "none-skipped",
          "all-skipped",
          "all-failed",
          "first-succeeded",
          "first-done",
          "first-failed");
  private static final List<String> CONDITIONS =
      List.of("params.p != 'p1'", "vars.x != 'x1'", "vars.x == 'x0'");

  final String name;
  private final Random random;
  private final List<String> nested;

  /** The YAML of each task, by task name, in file order. */
  private final Map<String, String> tasks = new LinkedHashMap<>();

  /** The tasks that later blocks may depend on. */
  private final List<String> exits = new ArrayList<>();

  private int blocks;

  /**
   * Generates a random job.
   *
   * @param nested the jobs that it may run
   */
  GeneratedJob(String name, Random random, int size, List<String> nested) {
    this.name = name;
    this.random = random;
    this.nested = nested;
    while (blocks < size) {
      addBlock("b" + blocks++);
    }
  }

  String text() {
    StringBuilder text = new StringBuilder("name: " + name + "\nparams: {p: p0}\ntasks:\n");
    tasks.forEach(
        (task, keys) -> text.append("  ").append(task).append(": {").append(keys).append("}\n"));
    return text.toString();
  }

  /** Changes what a task does, or adds a task before one. */
  void edit() {
    String task = pick(List.copyOf(tasks.keySet()));
    String keys = tasks.getOrDefault(task, "");
    if (random.nextInt(3) > 0 || keys.contains("first-") || keys.contains("tears-down")) {
      tasks.put(task, keys.replace("V: v", "V: vv"));
      return;
    }
    String added = "n" + blocks++;
    tasks.put(added, program("work", "V: v"));
    tasks.put(
        task,
        keys.contains("needs: [")
            ? keys.replace("needs: [", "needs: [" + added + ", ")
            : keys + ", needs: [" + added + "]");
  }

  private void addBlock(String id) {
    List<String> needs = exits.stream().filter(_ -> random.nextInt(5) < 2).toList();
    switch (random.nextInt(nested.isEmpty() ? 11 : 14)) {
      case 0 -> watermark(id, needs);
      case 1 -> pages(id, needs);
      case 2 -> reload(id, needs);
      case 3 -> add(id, append(id) + entry(needs, true) + loop());
      case 4 -> resource(id, needs);
      case 5 -> approval(id, needs);
      case 6 ->
          add(
              id,
              "wait-for: {file: '/${params.p}'}, timeout: 1h, on-timeout: skip"
                  + entry(needs, true));
      case 11, 12, 13 -> nestedJob(id, needs);
      default -> add(id, work(needs) + outcome() + entry(needs, true) + loop());
    }
  }

  private void watermark(String id, List<String> needs) {
    tasks.put(
        id + "x",
        program("extract", "LAST: '${state.last}'")
            + ", state: {last: '0'}"
            + maybe(4, ", state-key: k")
            + entry(needs, true));
    add(
        id,
        program(
                "load",
                "TABLE: %s, FROM: '${tasks.%1$sx.from}', TO: '${tasks.%1$sx.last}'".formatted(id))
            + needs(id + "x"));
  }

  private void pages(String id, List<String> needs) {
    boolean clears = random.nextBoolean();
    if (clears) {
      tasks.put(id + "c", program("clear", "TABLE: " + id) + entry(needs, true));
    }
    boolean stateful = random.nextBoolean();
    add(
        id,
        program(
                "page",
                "TABLE: %s, LAST: '%s'"
                    .formatted(id, stateful ? "${state.page}" : "${self.page:-0}"))
            + (stateful ? ", state: {page: '0'}" : "")
            + ", repeat: {until: self.page >= 3, at-most: 5}"
            + (clears ? needs(id + "c") : entry(needs, true)));
  }

  private void reload(String id, List<String> needs) {
    tasks.put(id + "c", program("clear", "TABLE: " + id) + entry(needs, true));
    add(id, append(id) + needs(id + "c"));
  }

  private void resource(String id, List<String> needs) {
    tasks.put(id + "u", program("create", "V: v") + entry(needs, true));
    String resource = "ID: '${tasks.%su.id}'".formatted(id);
    tasks.put(id + "a", program("use", resource + ", V: v") + needs(id + "u"));
    add(
        id,
        program("use", resource + ", V: v, IN: '${tasks.%sa.v}'".formatted(id)) + needs(id + "a"));
    tasks.put(id + "d", program("drop", resource) + ", tears-down: " + id + "u" + needs(id));
  }

  private void approval(String id, List<String> needs) {
    String optional = maybe(2, ", optional: true");
    String question = name + id + " ${vars.x}";
    tasks.put(
        id + "q",
        !nested.isEmpty() && random.nextBoolean()
            ? "job: "
                + pick(List.of("gate", "softgate"))
                + ", params: {q: "
                + name
                + id
                + "}"
                + optional
                + trigger(needs, false)
            : "wait-for: {approval: '" + question + "'}" + optional + trigger(needs, true));
    add(id, program("deploy", "V: v, IN: '" + question + "'") + needs(id + "q"));
  }

  private void nestedJob(String id, List<String> needs) {
    String job = pick(nested);
    add(
        id,
        "job: "
            + job
            + ", params: {p: '${params.p}'}"
            + (job.equals("broken") ? ", optional: true" : maybe(6, ", optional: true"))
            + entry(needs, false)
            + (random.nextInt(5) == 0
                ? ", repeat: {until: 1 > 2, at-most: 2}, on-timeout: succeed"
                : loop()));
  }

  private String work(List<String> needs) {
    StringBuilder inputs = new StringBuilder(maybe(4, "${vars.x} ") + maybe(4, "${params.p} "));
    needs.forEach(need -> inputs.append("${tasks.").append(need).append(".v:-none} "));
    return program("work", "V: v, P: '${params.p}', IN: '" + inputs + "'");
  }

  /** Returns random YAML that makes a task optional, or gives an exit code a special meaning. */
  private String outcome() {
    return switch (random.nextInt(10)) {
      case 0 -> ", optional: true, exit-codes: {no-retry: 3}";
      case 1 -> ", optional: true";
      case 2, 3 -> ", exit-codes: {skip: 99}";
      default -> "";
    };
  }

  private String append(String id) {
    return "sql: SELECT 1, into: {table: t, mode: append}, env: {OP: append, TABLE: "
        + id
        + "}"
        + retries();
  }

  private String program(String operation, String variables) {
    return "script: x, env: {OP: "
        + operation
        + ", "
        + variables
        + "}"
        + retries()
        + maybe(5, ", timeout: 1h");
  }

  private String retries() {
    return maybe(3, ", retries: {count: 2, delay: 1s}");
  }

  private String loop() {
    return maybe(
        4,
        pick(
            List.of(
                ", for-each: [a, b]",
                ", for-each: '${vars.items}'",
                ", for-each: [a, b], at-most: 1")));
  }

  /** Returns random YAML that decides whether a task starts: its trigger and maybe an "if". */
  private String entry(List<String> needs, boolean mayBeAlways) {
    return trigger(needs, mayBeAlways) + maybe(7, ", if: \"" + pick(CONDITIONS) + "\"");
  }

  private String trigger(List<String> needs, boolean mayBeAlways) {
    String rule = pick(RULES);
    boolean fits = !needs.isEmpty() && (mayBeAlways || !rule.equals("always"));
    return (needs.isEmpty() ? "" : needs(String.join(", ", needs)))
        + (fits ? maybe(3, ", when: " + rule) : "");
  }

  private static String needs(String names) {
    return ", needs: [" + names + "]";
  }

  private void add(String id, String keys) {
    // A task with a "first-" trigger rule starts before all its dependencies end, so the outputs
    // that it sees depend on timing. Remove its references to them to keep its result
    // deterministic.
    boolean races = keys.contains("when: first-") && keys.contains("OP: work");
    tasks.put(id, races ? keys.replaceAll("\\$\\{tasks[^}]*}", "") : keys);
    exits.add(id);
  }

  private String maybe(int oneIn, String text) {
    return random.nextInt(oneIn) == 0 ? text : "";
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
