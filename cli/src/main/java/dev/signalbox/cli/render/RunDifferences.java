package dev.signalbox.cli.render;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import dev.signalbox.api.v1.Attempt;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.Limits;
import dev.signalbox.api.v1.RetryPolicy;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.Task;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.cli.text.Durations;
import dev.signalbox.cli.text.ProtoJson;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.jobfile.JobWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Compares two runs property by property, without side effects. */
public final class RunDifferences {
  /**
   * One property of both runs.
   *
   * @param path the property, such as {@code tasks.load.exit}
   * @param left the first run's value; empty if it has none
   * @param right the second run's value
   */
  public record Difference(String path, String left, String right, boolean equal) {
    /**
     * Whether this property is a task's entire retry, limits or wait-for map, as JSON. Its keys may
     * also be reported as separate differences.
     */
    public boolean isWholeMap() {
      return path.matches("spec\\.tasks\\..*(?<!\\.env|\\.params)\\.(retry|limits|wait-for)")
          && (left + right).startsWith("{");
    }
  }

  /** Durations are equal if they differ by less than this fraction or {@code TOOK_LEAST}. */
  private static final double TOOK_PART = 0.2;

  private static final Duration TOOK_LEAST = Duration.ofMillis(500);

  /** Job keys to skip: the assets' hash, and keys that {@link #facts} already reports. */
  private static final Set<String> JOB_KEYS_COVERED =
      Set.of("namespace", "name", "queue", "priority", JobWriter.ASSETS_HASH);

  /** For keys that accept a scalar as shorthand for a map, the map key that the scalar sets. */
  private static final Map<String, String> SHORT_FORMS =
      Map.of("container", ".image", "retries", ".count");

  private RunDifferences() {}

  /** Why {@link #compare} may miss differences; empty if it compares everything. */
  public static Optional<String> limitation(Run left, Run right) {
    if (left.getDefinition().isEmpty() || right.getDefinition().isEmpty()) {
      return Optional.of(
          "the server did not return both job definitions, because it is an older version or a run is too large; keys such as container, when, if and for-each were not compared");
    }
    Predicate<Run> hidesUrl =
        run ->
            run.getSpec().getTasksList().stream()
                .anyMatch(task -> task.getSql().getDatasource().endsWith(":…"));
    return hidesUrl.test(left) && hidesUrl.test(right)
        ? Optional.of("data source URLs that may hold a password were compared only by their kind")
        : Optional.empty();
  }

  /** Compares every property that either run has, outcomes first. */
  public static List<Difference> compare(Run left, Run right) {
    Map<String, String> a = facts(left);
    Map<String, String> b = facts(right);
    boolean defined = !left.getDefinition().isEmpty() && !right.getDefinition().isEmpty();
    Map<String, String> definedA = defined ? definition(left) : Map.of();
    Map<String, String> definedB = defined ? definition(right) : Map.of();
    definedA.forEach(a::putIfAbsent);
    definedB.forEach(b::putIfAbsent);
    Map<String, Duration> timesA = times(left);
    Map<String, Duration> timesB = times(right);
    Set<String> paths = new LinkedHashSet<>(a.keySet());
    paths.addAll(b.keySet());
    List<Difference> all = new ArrayList<>();
    for (String path : paths) {
      String one = a.getOrDefault(path, "");
      String other = b.getOrDefault(path, "");
      boolean equal = one.equals(other) || alike(timesA.get(path), timesB.get(path));
      // Values that look the same can differ: ["a, b"] and ["a", "b"], or empty and absent.
      if (equal && !Objects.equals(definedA.get(path), definedB.get(path))) {
        one = definedA.getOrDefault(path, "");
        other = definedB.getOrDefault(path, "");
        if (one.equals(other)) {
          one = definedA.containsKey(path) ? "\"\"" : "";
          other = definedB.containsKey(path) ? "\"\"" : "";
        }
        equal = false;
      }
      all.add(new Difference(path, one, other, equal));
    }
    return all;
  }

  private static boolean alike(@Nullable Duration one, @Nullable Duration other) {
    if (one == null || other == null) {
      return false;
    }
    long apartMs = Math.abs(one.toMillis() - other.toMillis());
    long longerMs = Math.max(one.toMillis(), other.toMillis());
    return apartMs < TOOK_LEAST.toMillis() || apartMs < longerMs * TOOK_PART;
  }

  /** How long the run and the last attempt of each task took, if they have ended; by path. */
  private static Map<String, Duration> times(Run run) {
    Map<String, Duration> times = new LinkedHashMap<>();
    if (run.hasStartTime() && run.hasEndTime()) {
      times.put("took", between(run.getStartTime(), run.getEndTime()));
    }
    for (Task task : run.getTasksList()) {
      Attempt last =
          task.getAttemptsCount() == 0
              ? Attempt.getDefaultInstance()
              : task.getAttemptsList().getLast();
      if (last.hasStartTime() && last.hasEndTime()) {
        times.put(
            "tasks." + task.getName() + ".took", between(last.getStartTime(), last.getEndTime()));
      }
    }
    return times;
  }

  private static Map<String, String> facts(Run run) {
    Map<String, Duration> times = times(run);
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("state", run.getState());
    facts.put("message", run.getMessage());
    facts.put("took", took(times.get("took")));
    facts.put("name", run.getName());
    facts.put("queue", run.getQueue());
    facts.put("priority", Integer.toString(run.getPriority()));
    facts.put("version", run.getJobVersion() == 0 ? "" : Integer.toString(run.getJobVersion()));
    facts.put("cause", run.getCause());
    new TreeMap<>(run.getParamsMap())
        .forEach(
            (name, value) ->
                facts.put(ValueNames.isVariable(name) ? name : "params." + name, value));
    run.getTasksList().forEach(task -> outcome(facts, task, times));
    spec(facts, run.getSpec());
    facts.values().removeIf(String::isEmpty);
    return facts;
  }

  /** Flattens the run's job definition to values by path, so new job keys need no code here. */
  private static Map<String, String> definition(Run run) {
    Struct.Builder document = Struct.newBuilder();
    try {
      JsonFormat.parser().merge(run.getDefinition(), document);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the definition of " + run.getId() + " is not JSON", e);
    }
    Map<String, String> facts = new LinkedHashMap<>();
    for (Map.Entry<String, Value> entry : document.getFieldsMap().entrySet()) {
      String key = entry.getKey();
      if (key.equals("tasks") || key.equals(JobWriter.NESTED_TASKS)) {
        entry
            .getValue()
            .getStructValue()
            .getFieldsMap()
            .forEach((name, task) -> taskKeys(facts, name, task));
      } else if (!JOB_KEYS_COVERED.contains(key)) {
        flatten(facts, "spec." + key, entry.getValue());
      }
    }
    return facts;
  }

  private static void taskKeys(Map<String, String> facts, String name, Value task) {
    for (Map.Entry<String, Value> entry : task.getStructValue().getFieldsMap().entrySet()) {
      String key = entry.getKey();
      String implied = entry.getValue().hasStringValue() ? SHORT_FORMS.getOrDefault(key, "") : "";
      // The key "retry" is reported as "retryOf", because the path "retry" is the retry policy.
      if (!key.equals("retry")) {
        flatten(facts, "spec.tasks." + name + "." + key + implied, entry.getValue());
      }
    }
  }

  private static void flatten(Map<String, String> facts, String path, Value value) {
    if (value.hasStructValue()) {
      value
          .getStructValue()
          .getFieldsMap()
          .forEach((key, part) -> flatten(facts, path + "." + key, part));
    } else {
      facts.put(path, value.hasStringValue() ? value.getStringValue() : ProtoJson.line(value));
    }
  }

  private static void outcome(Map<String, String> facts, Task task, Map<String, Duration> times) {
    String path = "tasks." + task.getName() + ".";
    facts.put(path + "state", task.getState());
    facts.put(path + "message", task.getMessage());
    facts.put(path + "attempts", Integer.toString(task.getAttemptsCount()));
    if (task.getAttemptsCount() > 0) {
      Attempt last = task.getAttempts(task.getAttemptsCount() - 1);
      facts.put(path + "exit", last.hasExitCode() ? Integer.toString(last.getExitCode()) : "");
      facts.put(path + "signal", last.getSignal() == 0 ? "" : Integer.toString(last.getSignal()));
      facts.put(path + "took", took(times.get(path + "took")));
      facts.put(path + "worker", last.getWorker());
    }
  }

  private static void spec(Map<String, String> facts, JobSpec spec) {
    facts.put("spec.timeout", duration(spec.hasTimeout(), spec.getTimeout()));
    new TreeMap<>(spec.getParamsMap())
        .forEach((name, value) -> facts.put("spec.params." + name, value));
    for (TaskSpec task : spec.getTasksList()) {
      String path = "spec.tasks." + task.getName() + ".";
      facts.put(path + "needs", String.join(", ", task.getNeedsList()));
      action(facts, path, task);
      new TreeMap<>(task.getEnvMap())
          .forEach((name, value) -> facts.put(path + "env." + name, value));
      facts.put(path + "runs-on", String.join(", ", task.getRunsOnList()));
      facts.put(path + "workdir", task.getWorkdir());
      facts.put(path + "timeout", duration(task.hasTimeout(), task.getTimeout()));
      facts.put(path + "grace", duration(task.hasGrace(), task.getGrace()));
      facts.put(
          path + "retry",
          task.getRetry().equals(RetryPolicy.getDefaultInstance())
              ? ""
              : ProtoJson.line(task.getRetry()));
      facts.put(
          path + "limits",
          task.getLimits().equals(Limits.getDefaultInstance())
              ? ""
              : ProtoJson.line(task.getLimits()));
    }
  }

  private static void action(Map<String, String> facts, String path, TaskSpec task) {
    switch (task.getActionCase()) {
      case COMMAND -> facts.put(path + "command", task.getCommand().getArgvList().toString());
      case SCRIPT -> facts.put(path + "script", task.getScript().getText());
      case SQL -> {
        facts.put(path + "sql", task.getSql().getText());
        facts.put(path + "datasource", task.getSql().getDatasource());
        facts.put(path + "setup", task.getSql().getSetup());
        facts.put(path + "parallel", task.getSql().getParallel() ? "true" : "");
        facts.put(path + "retryOf", task.getSql().getRetryStatement() ? "statement" : "");
      }
      case FAKE -> facts.put(path + "fake", task.getFake().getScript());
      case JOB -> {
        facts.put(path + "job", task.getJob().getName());
        facts.put(path + "version", Integer.toString(task.getJob().getVersion()));
        new TreeMap<>(task.getJob().getParamsMap())
            .forEach((name, value) -> facts.put(path + "params." + name, value));
      }
      case WAIT_FOR -> facts.put(path + "wait-for", ProtoJson.line(task.getWaitFor()));
      case ACTION_NOT_SET -> facts.put(path + "action", "");
    }
  }

  private static Duration between(Timestamp start, Timestamp end) {
    return Duration.between(Times.instant(start), Times.instant(end));
  }

  private static String took(@Nullable Duration time) {
    return time == null ? "" : Durations.show(time);
  }

  private static String duration(boolean set, com.google.protobuf.Duration duration) {
    return set ? Durations.show(Times.duration(duration)) : "";
  }
}
