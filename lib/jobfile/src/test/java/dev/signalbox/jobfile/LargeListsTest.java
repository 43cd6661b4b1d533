package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.StoredItem;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.retry.RetryPlanner;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.BoundTask;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.OutputPlan;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reference for an output in a blob is the same run with that output in the log. */
class LargeListsTest {
  private static final List<String> ITEMS =
      List.of(
          "\"a b.csv\"",
          "\"12\"",
          "12",
          "1.50",
          "true",
          "\"null\"",
          "\"[1]\"",
          "[1, \"x\"]",
          "{\"id\": 7}",
          "\"é\\\"\\n\"");

  private final Map<Blob, String> blobs = new HashMap<>();

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      textBlock =
          """
      true => for-each: "${L}", command: [x, "${each}"], artifacts: "out/${each}"
      true => for-each: "${L}", script: x, at-most: 2
      true => for-each: "${L:-[]}", command: [x, "${each | json}", "${each.id:-0}", "${L | length}"]
      true => for-each: "${L}", sql: "SELECT ${each}, ${each.id:-0}", datasource: "sqlite::memory:"
      true => for-each: "${L}", if: "${L | length} > 0 && tasks.list.count > 0", script: x
      true => command: [x, "${L}", "${L.3}", "${L | join +}"]
      true => script: x, env: {ALL: "${L}"}, env-as-files: ALL
      false => if: L.0 != 'none', script: x
      false => for-each: "${L}", job: {command: [x, "${params.v}"]}, params: {v: "${each}"}
      false => for-each: ["${L.0}"], command: [x, "${each | json}"]
          false => for-each: ["${L.0 | json}"], job: {command: [x, "${params.v}"]}, params: {v: "${each | json}"}
      false => for-each: "${L}", script: x, state: {seen: 0}
      false => for-each: "${L}", script: x, produces: a, dataset-key: "${each}"
      false => wait-for: {approval: "${L.0}?"}
      """)
  void tasksGetTheSameValuesWhereverTheListIs(boolean stored, String keys) throws Exception {
    for (int seed = 0; seed < 2; seed++) {
      List<String> items = new ArrayList<>(ITEMS);
      items.add(JsonArray.quoted("x".repeat(Outcome.SMALL_VALUES_BYTES_MAX)));
      Collections.shuffle(items, new Random(seed));
      String json = "[" + String.join(", ", items) + "]";
      Outcome listed = listed(seed == 0 ? TypedValue.ofJson(json) : TypedValue.untyped(json));
      JobDriver inLog = submitted(FeatureLevel.CURRENT, keys);
      inLog.end("list", listed);
      JobDriver planned = submitted(FeatureLevel.CURRENT, keys);
      planned.end("list", store(planned, listed));

      Set<Blob> retained = new HashSet<>();
      Artifacts.forEachBlob(planned.run(), retained::add);
      assertThat(retained).hasSize(stored ? 1 : 0);
      assertThat(received(planned)).isNotEmpty().containsExactlyElementsOf(received(inLog));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"\"", "null"})
  void anInvalidItemFailsTheLoopBeforeAnyStarts(String item) {
    JobDriver jobs = submitted(FeatureLevel.CURRENT, "for-each: '${L}', script: x");
    jobs.end(
        "list",
        store(jobs, listed(TypedValue.ofJson(names(200).text().replace("]", "," + item + "]")))));
    assertThat(jobs.task("use").message()).startsWith("SB-TASK-412");
  }

  @Test
  void aLargeListMayHaveAnItemThatLooksLikeAReference() throws Exception {
    JobDriver jobs = submitted(FeatureLevel.CURRENT, "for-each: '${L}', command: [x, '${each}']");
    String list = names(200).text().replace("[", "[\"${secrets.key}\",");
    jobs.end("list", store(jobs, listed(TypedValue.ofJson(list))));
    assertThat(jobs.arguments("use.1")).containsExactly("${secrets.key}");
  }

  @Test
  void aRetryKeepsTheLimitForTheGroupsThatItRuns() {
    for (int seed = 0; seed < 8; seed++) {
      Random random = new Random(seed);
      JobDriver jobs =
          submitted(
              FeatureLevel.CURRENT,
              "for-each: {from: 1, to: 8}, at-most: 2, job: {tasks: {a: {script: x}, b: {needs: a, script: x}}}");
      List<String> failed = new ArrayList<>();
      while (!jobs.running().isEmpty()) {
        String task = jobs.running().getFirst();
        boolean fails = task.endsWith(".b") && random.nextBoolean();
        if (fails) {
          failed.add(task);
        }
        jobs.exit(task, fails ? 1 : 0);
      }
      jobs.retry(RetryPlanner.Selection.UNFINISHED);
      while (!failed.isEmpty()) {
        assertThat(jobs.running())
            .as("seed %d", seed)
            .containsExactlyInAnyOrderElementsOf(failed.stream().limit(2).toList());
        jobs.succeed(failed.remove(random.nextInt(jobs.running().size())));
      }
      assertThat(jobs.run().state()).isEqualTo(RunState.SUCCEEDED);
    }
  }

  @Test
  void aLoopThatWouldExceedTheRunsSizeFailsAtOnce() {
    JobDriver jobs =
        submitted(FeatureLevel.CURRENT, "for-each: '${L}', script: " + "x".repeat(200_000));
    jobs.end("list", store(jobs, listed(names(200))));
    assertThat(jobs.task("use").message()).contains("SB-TASK-412", "33554432 bytes", "assets");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      textBlock =
          """
      2 => python: "a:b" => command: [x, "${tasks.list.result}"] => result
      2 => python: "a:b", for-each: [a] => command: [x, "${tasks.list.result}"] => result
      2 => job: {tasks: {t: {python: "a:b"}}, outputs: {all: "${tasks.t.result}"}} => command: [x, "${tasks.list.all}"] => result
      2 => python: "a:b" => python: "a:c", params: {v: "${tasks.list.result}"} => ''
      1 => python: "a:b" => command: [x, "${tasks.list.result}"] => ''
      1 => python: "a:b" => python: "a:c", for-each: "${tasks.list.result}" => result
      """)
  void aPythonResultIsNoFileForReadersThatCannotOpenIt(
      int version, String producer, String reader, String whole) {
    JobDriver jobs = new JobDriver();
    jobs.submit(
        "{version: %d, tasks: {list: {%s}, use: {needs: list, %s}}}"
            .formatted(version, producer, reader));
    OutputPlan plan =
        OutputPlan.of(jobs.run(), jobs.run().spec().indexOf(jobs.running().getFirst()));
    assertThat(String.join(",", plan.lists())).isEqualTo(whole);
  }

  @Test
  void aRetryThatNeedsAStoredOutputInAConditionIsRejectedAtOnce() {
    String keys = "script: x}, last: {needs: use, script: x";
    JobDriver jobs = submitted(FeatureLevel.CURRENT, keys);
    jobs.end("list", store(jobs, listed(names(200))));
    jobs.exit("use", 1);
    var changed = submitted(FeatureLevel.CURRENT, keys + ", if: L.0 != 'x'").run().submission();
    assertThat(jobs.plan(changed, RetryPlanner.Selection.UNFINISHED).problems())
        .singleElement()
        .asString()
        .contains("run task list again");
  }

  @Test
  void level5KeepsItsLimits() {
    JobDriver jobs = new JobDriver(FeatureLevel.L5);
    jobs.submit(
        "tasks: {list: {script: x}, use: {needs: list, for-each: '${tasks.list.all}', script: x}}");
    jobs.output("list", "all", "a,".repeat(10_000));
    assertThat(jobs.task("use").message()).endsWith("the run has more than 10000 tasks");
  }

  @Test
  @Tag("slow")
  void aLoopOver10000NamesIsRetriedAndGathered() throws Exception {
    JobDriver jobs =
        submitted(
            FeatureLevel.CURRENT,
            "for-each: '${L}', script: "
                + "x".repeat(1_000)
                + "},\n  sum: {needs: use, command: [x, '${tasks.use.copy}']");
    TypedValue names = names(10_000);
    Outcome report = store(jobs, listed(names));
    assertThat(report.values().toString()).hasSizeLessThan(200);
    jobs.end("list", report);
    List<String> items = JsonArray.items(names.text()).orElseThrow();
    jobs.restores = false;
    for (int i = 0; i < items.size(); i++) {
      jobs.end(
          "use." + (i + 1), Outcome.exited(i == 41 ? 1 : 0).with(Map.of("copy", items.get(i))));
    }
    jobs.restores = true;

    var retry =
        new RunCommand.SubmitRun(jobs.retry(RetryPlanner.Selection.UNFINISHED).submission());
    assertThat(Entry.encode(retry).length).isLessThan(3 << 20);
    assertThat(Entry.rejectionAt(FeatureLevel.L5, retry)).isPresent();
    assertThat(jobs.running()).containsExactly("use.42");
    jobs.output("use.42", "copy", items.get(41));
    assertThat(jobs.arguments("sum")).containsExactly(names.text());
  }

  private static TypedValue names(int count) {
    return TypedValue.ofJson(
        JsonArray.of(
            IntStream.range(0, count).mapToObj(i -> "in/%0250d.csv".formatted(i)).toList()));
  }

  private static Outcome listed(TypedValue list) {
    return Outcome.exited(0).with(Values.of(Map.of("count", "11")).with("all", list));
  }

  private static JobDriver submitted(FeatureLevel level, String keys) {
    JobDriver jobs = new JobDriver(level);
    jobs.submit(
        "version: 2\ntasks: {list: {script: x}, use: {needs: list, "
            + keys.replaceAll("\\bL\\b", "tasks.list.all")
            + "}}");
    return jobs;
  }

  private Outcome store(JobDriver jobs, Outcome outcome) {
    Values.Builder values = outcome.values().edit();
    OutputPlan.in(Map.of(OutputPlan.VARIABLE, OutputPlan.of(jobs.run(), 0).encode()))
        .choose(outcome)
        .forEach(
            (name, value) -> {
              blobs.put(value.parts().getFirst(), outcome.values().text(name).orElseThrow());
              values.putText(name, value.text());
            });
    return outcome.with(values.build());
  }

  /** Ends the run, and returns what its tasks got on a server and on a separate worker. */
  private List<Object> received(JobDriver jobs) throws Exception {
    List<Object> all = new ArrayList<>();
    while (!jobs.running().isEmpty()) {
      String name = jobs.running().getFirst();
      int task = jobs.run().spec().indexOf(name);
      all.add(received(jobs.run(), task));
      all.add(received(RunCodec.decode(RunCodec.encode(jobs.run().only(task))), 0));
      jobs.succeed(name);
    }
    assertThat(jobs.run().state()).as(jobs.run().message()).isEqualTo(RunState.SUCCEEDED);
    return all;
  }

  private List<Object> received(Run run, int index) throws Exception {
    BoundTask task =
        new BoundTask(run.taskSpec(index), run.resolver(index))
            .load(
                new BoundTask.Contents() {
                  @Override
                  public String text(Blob output) {
                    return Objects.requireNonNull(blobs.get(output));
                  }

                  @Override
                  public TypedValue item(StoredItem item) {
                    return TypedValue.ofJson(text(item.list()))
                        .field(Integer.toString(item.index()))
                        .orElseThrow();
                  }
                });
    return List.of(task.resolver().task(task.spec()).withName("task"), task.resolver().values());
  }
}
