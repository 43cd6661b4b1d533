package dev.signalbox.server.service.torun;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.RunStage;
import dev.signalbox.core.job.RunStage.Kind;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.sql.extended.ExtendedStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds the chain of tasks that replaces one SQL task. The first inherits the original's trigger
 * rule, and the last its name, so that dependents wait for the whole chain.
 */
final class RunChain {
  private static final List<TaskOption<?>> OF_DATASETS =
      List.of(TaskOption.DATASET_KIND, TaskOption.DATASET_KEY, TaskOption.EXPLICIT_DATASETS);

  /** Leaves room for the suffixes of task and file names. */
  private static final int NAME_CHARS_MAX = Bounds.NAME_CHARS_MAX - 16;

  /** The options that apply to each task of the chain. */
  private static final List<TaskOption<?>> SHARED =
      List.of(
          TaskOption.DESCRIPTION,
          TaskOption.GROUP,
          TaskOption.POOL,
          TaskOption.PRIORITY,
          TaskOption.JOB_AT_MOST,
          TaskOption.RESOURCES,
          TaskOption.RULES,
          TaskOption.STRICT);

  private final TaskSpec task;
  private final RunProgram program;
  private final ImageTasks images;
  private final List<TaskSpec> chain = new ArrayList<>();

  RunChain(TaskSpec task, RunProgram program, ImageTasks images) {
    this.task = task;
    this.program = program;
    this.images = images;
  }

  List<TaskSpec> tasks() {
    Optional<String> obstacle = obstacle();
    if (obstacle.isPresent()) {
      throw RunProgram.rejected(obstacle.get(), program.runs().getFirst().image().offset());
    }
    int count = program.runs().size();
    for (int i = 0; i < count; i++) {
      // The export task runs in a private directory, so it would not put upstream artifacts into
      // the task's workdir. Start with a SQL task that does, even if it has no statements.
      boolean receives =
          i == 0 && images.usesFiles() && !task.needs().isEmpty() && !task.workdir().isEmpty();
      if (receives || !program.gaps().get(i).isEmpty()) {
        add("sql", stage(Kind.SQL, i).withFiles(task.files().withArtifacts(List.of())));
      }
      if (images.usesFiles()) {
        addWithFiles(i);
      } else {
        add("run", images.connecting(program.runs().get(i), program.dialect()));
      }
    }
    // End with a SQL task if statements or artifacts remain. Also do so if the containers connect
    // to the database themselves, because they take their data source from that task.
    if (!images.usesFiles()
        || !program.gaps().getLast().isEmpty()
        || !task.files().artifacts().isEmpty()) {
      add("sql", stage(Kind.SQL, count));
    }
    finish();
    return chain;
  }

  private Optional<String> obstacle() {
    if (!task.fanOut().isNone()) {
      return Optional.of("TO RUN cannot be used with for-each. Loop over a nested job instead");
    }
    if (!task.options().keySet().stream()
        .allMatch(
            option ->
                option.equals(TaskOption.FILES)
                    || option.equals(TaskOption.DATASETS)
                    || OF_DATASETS.contains(option)
                    || SHARED.contains(option))) {
      return Optional.of(
          "TO RUN cannot be used with expressions, optional, exit-codes, on-timeout, repeat, state or tears-down. Put it in a nested job instead");
    }
    if (task.name().length() > NAME_CHARS_MAX) {
      return Optional.of("the task's name must have at most " + NAME_CHARS_MAX + " characters");
    }
    if (task.when().rule() == TriggerRule.ALWAYS) {
      return Optional.of("TO RUN cannot be used with when: always. Use all-done");
    }
    if (task.when().rule() != TriggerRule.ALL_SUCCEEDED && readsTaskOutputs()) {
      return Optional.of("a task with TO RUN can read task outputs only with when: all-succeeded");
    }
    return images.obstacle();
  }

  private boolean readsTaskOutputs() {
    String setup = ((Action.Sql) task.action()).setup();
    return Stream.concat(Stream.of(program.text(), setup), task.env().values().stream())
        .anyMatch(
            text -> task.needs().stream().anyMatch(need -> text.contains("tasks." + need + ".")));
  }

  private void addWithFiles(int index) {
    ExtendedStatement.Run run = program.runs().get(index);
    String export = nextName("export");
    String stem = task.name() + "." + (index + 1);
    String input = stem + "-input.csv";
    List<String> outputs =
        IntStream.rangeClosed(1, run.tables().size())
            .mapToObj(number -> stem + "-output-" + number + ".csv")
            .toList();
    Map<String, String> env = new TreeMap<>();
    env.put(RunStage.INPUT_VARIABLE, input);
    env.put(RunStage.OUTPUT_VARIABLE, String.join(",", outputs));
    if (!task.workdir().isEmpty()) {
      env.put(RunStage.WORKDIR_VARIABLE, task.workdir());
    }
    // Export in a private directory, as the task's workdir is shared by runs and may be read-only.
    String workspace = task.files().workspace();
    List<String> upstream = task.workdir().isEmpty() ? task.files().sources() : List.of();
    add(
        "export",
        with(stage(Kind.EXPORT, index), env)
            .withWorkdir("")
            .withFiles(new FileSpec(workspace, List.of(input), upstream, "", List.of())));
    List<String> both = List.of(export, nextName("run"));
    add("run", images.exchanging(run, export, input, outputs));
    add(
        "import",
        with(stage(Kind.IMPORT, index), env)
            .withWorkdir("")
            .withFiles(new FileSpec(workspace, List.of(), both, "", List.of())));
  }

  private TaskSpec stage(Kind kind, int runs) {
    return with(task, Map.of(RunStage.VARIABLE, new RunStage(kind, runs).text()));
  }

  static TaskSpec with(TaskSpec task, Map<String, String> variables) {
    Map<String, String> env = new TreeMap<>(task.env());
    env.putAll(variables);
    return task.withEnv(env);
  }

  private String nextName(String word) {
    return task.name() + "." + (chain.size() + 1) + "-" + word;
  }

  private void add(String word, TaskSpec stage) {
    List<String> needs = new ArrayList<>();
    // A task can read the outputs of its direct dependencies only. So later tasks of the chain also
    // depend on the original task's dependencies, if all of those must succeed anyway.
    if (chain.isEmpty() || task.when().rule() == TriggerRule.ALL_SUCCEEDED) {
      needs.addAll(task.needs());
    }
    chain.forEach(earlier -> needs.add(earlier.name()));
    chain.add(
        stage
            .withName(nextName(word))
            .with(TaskOption.DATASETS, DatasetUse.NONE)
            .withNeeds(needs.toArray(String[]::new))
            .withWhen(chain.isEmpty() ? task.when() : Trigger.SUCCESS));
  }

  private void finish() {
    TaskSpec last = chain.removeLast();
    String earlier = chain.stream().map(TaskSpec::name).collect(Collectors.joining(","));
    chain.add(
        with(last, Map.of(RunStage.EARLIER_VARIABLE, earlier))
            .withName(task.name())
            .with(TaskOption.DATASETS, task.get(TaskOption.DATASETS)));
  }
}
