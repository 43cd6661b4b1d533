package dev.signalbox.sim;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.jobfile.JobFile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Generates jobs with trigger rules, exit codes, pools, waits, approvals and stored values. */
final class FlowJobs {
  static final List<String> POOLS = List.of("p0", "p1");
  static final List<String> REGISTERED = List.of("inner0", "inner1", "inner2");
  static final int WEIGHT_MAX = 3;

  private final World world;

  FlowJobs(World world) {
    this.world = world;
  }

  /** Returns a fake task's outputs: for each variable {@code COUNT_name}, its value plus one. */
  static Map<String, String> outputs(TaskSpec task) {
    Map<String, String> outputs = new TreeMap<>();
    task.env()
        .forEach(
            (name, value) -> {
              if (name.startsWith("COUNT_")) {
                outputs.put(
                    name.substring("COUNT_".length()), Long.toString(Long.parseLong(value) + 1));
              }
            });
    return outputs;
  }

  /** A job that may nest or start the {@code others}. */
  JobSpec job(String name, int tasks, List<String> others) {
    StringBuilder text = new StringBuilder(maybe(0.4, "at-most: " + (1 + world.below(2)) + "\n"));
    text.append(maybe(0.1, "timeout: 3s\n")).append("tasks:\n");
    for (int i = 0; i < tasks; i++) {
      text.append("  t").append(i).append(": {").append(task(i, others)).append("}\n");
    }
    world.trace("job", name, text.toString());
    JobFile.Result parsed =
        JobFile.parse(
            text.toString().getBytes(StandardCharsets.UTF_8), new JobFile.Defaults(name, ""));
    if (parsed instanceof JobFile.Result.Good good) {
      return good.spec();
    }
    throw new IllegalStateException(text.toString() + parsed);
  }

  private String task(int index, List<String> others) {
    List<String> needs =
        IntStream.range(0, index).filter(_ -> world.chance(0.5)).mapToObj(i -> "t" + i).toList();
    String action =
        switch (world.below(others.isEmpty() ? 9 : 12)) {
          case 0, 1 -> "wait-for: {approval: Continue}" + maybe(0.3, ", timeout: 1s" + onTimeout());
          case 2 -> "wait-for: {delay: 1s}";
          case 9, 10 -> "job: " + world.pick(others);
          case 11 -> "job: " + world.pick(others) + ", wait: false";
          default -> program();
        };
    boolean isJob = action.startsWith("job");
    return action
        + (needs.isEmpty() ? "" : ", needs: " + needs + trigger(needs, isJob))
        + maybe(0.25, ", optional: true")
        + maybe(0.1, ", if: 1 > 2")
        + maybe(
            isJob ? 0.5 : 0.15,
            ", for-each: [a, b, c]" + maybe(0.7, ", at-most: " + (1 + world.below(2))));
  }

  private String trigger(List<String> needs, boolean isJob) {
    TriggerRule rule = world.pick(List.of(TriggerRule.values()));
    if (world.chance(0.4) || (isJob && rule == TriggerRule.ALWAYS)) {
      return "";
    }
    if (!isJob && world.chance(0.15)) {
      return ", tears-down: " + needs.getFirst();
    }
    return ", when: " + (world.chance(0.1) ? "[none-failed, any-succeeded]" : rule.word());
  }

  private String program() {
    String end =
        world.chance(0.6) ? "exit 0" : world.pick(List.of("exit 1", "exit 2", "exit 99", "lost"));
    String state = maybe(0.4, ", state: {n: '0'}");
    String repeat =
        maybe(
            0.2,
            ", repeat: {until: self.i >= %s, every: 1s, at-most: 2}".formatted(2 + world.below(2))
                + onTimeout());
    return "fake: \"wait %sms\\n%s\"".formatted(world.below(400), end)
        + state
        + repeat
        + ", env: {COUNT_i: '%s', COUNT_n: '%s'}"
            .formatted(
                repeat.isEmpty() ? "0" : "${self.i:-0}", state.isEmpty() ? "0" : "${state.n}")
        + maybe(
            0.5,
            ", pool: {name: %s, weight: %s}"
                .formatted(world.pick(POOLS), 1 + world.below(WEIGHT_MAX)))
        + maybe(0.2, ", priority: " + world.below(5))
        + maybe(0.4, ", retries: {count: 2, delay: 100ms}")
        + maybe(0.6, ", exit-codes: {skip: 99, no-retry: 2}");
  }

  private String onTimeout() {
    return ", on-timeout: " + world.pick(List.of("fail", "skip", "succeed"));
  }

  private String maybe(double probability, String text) {
    return world.chance(probability) ? text : "";
  }
}
