package dev.signalbox.e2e.jobs;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** A random job whose tasks write, append to and delete files, and a model of those files. */
final class GeneratedFileJob {
  /** The content of the job's asset, {@code in.txt}. */
  static final String ASSET = "asset";

  /** The number of items in a loop, of repetitions, and of the files that all tasks change. */
  private static final int COUNT = 3;

  private enum Stage {
    TASK,
    LOOP,
    REPEAT,
    GROUP_LOOP,
    GROUP
  }

  private final Random random;
  private final List<String> labels;
  private final Map<String, String> files = new TreeMap<>();
  private final List<String> tasks = new ArrayList<>();
  private int writes;
  private int programs;

  /** Consecutive tasks run on workers with different {@code labels}, if there are any. */
  GeneratedFileJob(long seed, List<String> labels) {
    this.random = new Random(seed);
    this.labels = labels;
    String first = write("kept") + write("old") + write("f0") + write("f1");
    tasks.add("s0: {" + program("0", List.of(first)) + "}");
    List<Stage> stages = new ArrayList<>(List.of(Stage.values()));
    Collections.shuffle(stages, random);
    for (Stage stage : stages) {
      tasks.add("s%d: {needs: s%d, %s}".formatted(tasks.size(), tasks.size() - 1, keys(stage)));
    }
  }

  String text(String namespace) {
    return """
        version: 2
        namespace: %s
        params: {tag: none}
        assets: [in.txt]
        defaults: {env: {TAG: "${params.tag}"}}
        tasks:
          %s
          gate: {needs: s%d, wait-for: {approval: Continue}}
          report: {needs: gate, script: 'cd out; for f in *; do echo "$f" $(cat "$f"); done'}
        """
        .formatted(namespace, String.join("\n  ", tasks), tasks.size() - 1);
  }

  /** The lines that the task {@code report} must print in the run with this parameter. */
  List<String> report(String tag) {
    return files.entrySet().stream()
        .map(file -> file.getKey() + file.getValue().replace("$TAG", tag))
        .toList();
  }

  private String keys(Stage stage) {
    return switch (stage) {
      case TASK -> program("0", List.of(change(random.nextInt(COUNT))));
      case LOOP -> "for-each: [0, 1, 2], " + program("${each}", items());
      case REPEAT -> "repeat: {until: self.n >= 3}, " + program("${self.n:-0}", repetitions());
      case GROUP_LOOP ->
          "for-each: [0, 1, 2], params: {n: '${each}'}, job: {"
              + program("${params.n}", items())
              + "}";
      case GROUP ->
          "job: {tasks: {a: {%s}, b: {needs: a, %s}}}".formatted(innerKeys(), innerKeys());
    };
  }

  private String innerKeys() {
    return keys(Stage.values()[random.nextInt(Stage.GROUP.ordinal())]);
  }

  /** Items run in parallel, so each changes a different file. */
  private List<String> items() {
    return List.of(change(0), change(1), change(2));
  }

  private List<String> repetitions() {
    String page = "page" + writes;
    return List.of(
        write(page + "a")
            + write(page + "b")
            + append("log")
            + delete("old")
            + change(random.nextInt(COUNT)),
        delete(page + "a") + append("log") + change(random.nextInt(COUNT)),
        write(page + "c") + change(random.nextInt(COUNT)));
  }

  /** A task that runs the step with this number. It fails if it sees another's undeclared file. */
  private String program(String number, List<String> steps) {
    StringBuilder script = new StringBuilder("mkdir scratch; mkdir -p out; case $N in ");
    for (int i = 0; i < steps.size(); i++) {
      script.append(i).append(") ").append(steps.get(i)).append(";; ");
    }
    script.append("esac; echo n=$((N + 1)) >>\"$SIGNALBOX_VALUES\"");
    programs++;
    return "artifacts: out, env: {N: '%s'}, script: '%s'".formatted(number, script)
        + (labels.isEmpty() ? "" : ", runs-on: " + labels.get(programs % labels.size()));
  }

  private String change(int file) {
    return switch (random.nextInt(4)) {
      case 0 -> write("f" + file);
      case 1 -> delete("f" + file);
      default -> append("f" + file);
    };
  }

  private String write(String file) {
    files.remove(file);
    return append(file).replace(">>", ">");
  }

  private String append(String file) {
    writes++;
    files.merge(file, " $TAG-" + ASSET + "-" + writes, String::concat);
    return "echo $TAG-$(cat in.txt)-" + writes + " >>out/" + file + "; ";
  }

  private String delete(String file) {
    files.remove(file);
    return "rm -f out/" + file + "; ";
  }
}
