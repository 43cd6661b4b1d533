package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.approval.AnswerApproval;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.Task;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests every combination of a reference's name, type and location. Each runs a job file on the
 * state machine, and must give the value of {@link Sample} or be rejected.
 */
@Tag("slow")
class ReferenceMatrixTest {
  /**
   * A value of each type. {@code same} is another spelling that is equal only if the type is known,
   * and {@code other} is unequal and, if the type has an order, greater.
   */
  enum Sample {
    TEXT("007", "\"007\"", "'007'", "'7'"),
    INTEGER("007", "7", "'7'", "'10'"),
    NUMBER("1.50", "1.50", "'1.5'", "'10'"),
    BOOLEAN("true", "true", "'yes'", "false"),
    DATE("2026-01-31", "\"2026-01-31\"", "'2026-01-31T00:00Z'", "'2026-02-01'"),
    TIME("09:30", "\"09:30\"", "'09:30:00'", "'10:00'"),
    DATETIME(
        "2026-01-31T09:30:00+01:00",
        "\"2026-01-31T09:30:00+01:00\"",
        "'2026-01-31T08:30Z'",
        "'2026-01-31T09:00Z'"),
    DURATION("90m", "\"90m\"", "'1h30m'", "'2h'"),
    LIST("[\"a,b\",\"12\"]", "[\"a,b\",\"12\"]", "'[\"a,b\", \"12\"]'", "'[]'"),
    OBJECT("{\"a\":1,\"b\":2}", "{\"a\":1,\"b\":2}", "'{\"b\": 2, \"a\": 1}'", "'{}'");

    final String text;
    final String json;
    final String same;
    final String other;

    Sample(String text, String json, String same, String other) {
      this.text = text;
      this.json = json;
      this.same = same;
      this.other = other;
    }

    String declaration() {
      String value = this == LIST || this == OBJECT ? text : JsonArray.quoted(text);
      return "{p: {type: %s, default: %s}}".formatted(name().toLowerCase(Locale.ROOT), value);
    }

    /** The types that a program can give to an output, with {@code NAME:=JSON}. */
    boolean isJson() {
      return List.of(TEXT, NUMBER, LIST, OBJECT).contains(this);
    }
  }

  enum Name {
    PARAMETER("params.p"),
    NESTED_PARAMETER("params.p"),
    APPROVAL_INPUT("tasks.ask.p"),
    OUTPUT("tasks.up.p"),
    STATE("state.p"),
    EARLIER_ATTEMPT("self.p"),
    ITEM("each"),
    VARIABLE("vars.p"),
    RUN_DATE("run.date");

    final String reference;

    Name(String reference) {
      this.reference = reference;
    }

    boolean canHave(Sample sample) {
      return switch (this) {
        case PARAMETER, NESTED_PARAMETER, APPROVAL_INPUT -> true;
        case OUTPUT, STATE, EARLIER_ATTEMPT -> sample.isJson();
        case ITEM -> sample == Sample.TEXT || sample == Sample.LIST || sample == Sample.OBJECT;
        case VARIABLE, RUN_DATE -> sample == Sample.DATE;
      };
    }
  }

  /** Where a reference is used: a task's YAML, with {@code @} for the reference or condition. */
  enum Place {
    IF("script: x, if: @"),
    UNTIL("script: x, repeat: {until: @, at-most: 1}"),
    EVENT(""),
    COMMAND("command: [x, @]"),
    ENV("script: x, env: {V: @}"),
    WORKDIR("script: x, workdir: @"),
    ARTIFACTS("script: x, artifacts: [@]"),
    PYTHON("python: 'a:b', params: {v: @}"),
    DBT("dbt: {select: @}"),
    TABLE("sql: select 1, into: {table: @, mode: replace}"),
    SQL("sql: @"),
    FOR_EACH("command: [x, '${each | json}'], for-each: @"),
    NESTED_JOB("job: callee, params: {v: @}"),
    DETACHED_JOB("job: callee, wait: false, params: {v: @}"),
    QUESTION("wait-for: {approval: @}"),
    RESPONSE("wait-for: {url: 'https://example.com/', contains: @}");

    final String keys;

    Place(String keys) {
      this.keys = keys;
    }

    boolean isCondition() {
      return this == IF || this == UNTIL || this == EVENT;
    }

    boolean runsProgram() {
      return !List.of(EVENT, NESTED_JOB, DETACHED_JOB, QUESTION, RESPONSE).contains(this);
    }

    /** Whether the name is expected to have a value in this place. */
    boolean knows(Name name) {
      return switch (name) {
        case PARAMETER, NESTED_PARAMETER, VARIABLE -> true;
        case APPROVAL_INPUT, OUTPUT -> this != EVENT;
        case RUN_DATE -> this != EVENT && this != FOR_EACH;
        case STATE -> runsProgram() && this != FOR_EACH;
        case EARLIER_ATTEMPT -> runsProgram() && this != FOR_EACH && this != IF;
        case ITEM -> this != UNTIL && this != EVENT && this != FOR_EACH;
      };
    }
  }

  static Stream<Arguments> cells() {
    return Stream.of(Name.values())
        .flatMap(name -> Stream.of(Place.values()).map(place -> Arguments.of(name, place)));
  }

  @ParameterizedTest
  @MethodSource("cells")
  void eachCellHasItsOneValueOrIsRejected(Name name, Place place) throws ExpressionException {
    for (Sample sample : Stream.of(Sample.values()).filter(name::canHave).toList()) {
      Cell cell = new Cell(name, sample, place);
      if (!place.knows(name)) {
        String written =
            place.isCondition() ? name.reference + " == 'x'" : "${" + name.reference + "}";
        assertThat(JobDriver.read(cell.file(written)))
            .as("%s", cell)
            .isInstanceOf(JobFile.Result.Bad.class);
      } else if (place.isCondition()) {
        checkConditions(cell);
      } else if (place == Place.SQL) {
        JobDriver jobs = cell.run("select getvariable('" + name.reference + "')");
        assertThat(jobs.run().inputs(cell.task(jobs)).text(name.reference))
            .as("%s", cell)
            .contains(sample.text);
      } else if (place == Place.FOR_EACH) {
        checkItems(cell);
      } else {
        String reference = name.reference + (name == Name.EARLIER_ATTEMPT ? ":-none" : "");
        assertThat(cell.text("${" + reference + "}")).as("%s", cell).isEqualTo(sample.text);
        assertThat(cell.text("${" + reference + " | json}")).as("%s", cell).isEqualTo(sample.json);
      }
    }
  }

  private static void checkConditions(Cell cell) throws ExpressionException {
    String name = cell.name().reference;
    Sample sample = cell.sample();
    assertThat(cell.holds(name + " == " + sample.same)).as("%s equal", cell).isTrue();
    assertThat(cell.holds(name + " == " + sample.other)).as("%s unequal", cell).isFalse();
    if (!List.of(Sample.TEXT, Sample.BOOLEAN, Sample.LIST, Sample.OBJECT).contains(sample)) {
      assertThat(cell.holds(name + " < " + sample.other)).as("%s less", cell).isTrue();
    }
  }

  private static void checkItems(Cell cell) throws ExpressionException {
    JobDriver jobs = cell.run("${" + cell.name().reference + "}");
    List<String> items = new ArrayList<>();
    for (String task : jobs.running()) {
      items.addAll(jobs.arguments(task));
    }
    if (cell.sample() == Sample.LIST) {
      assertThat(items).as("%s", cell).containsExactly("\"a,b\"", "\"12\"");
    } else {
      assertThat(items.stream().map(item -> TypedValue.ofJson(item).text()))
          .as("%s", cell)
          .containsExactly(cell.sample().text);
    }
  }

  record Cell(Name name, Sample sample, Place place) {
    private String prefix() {
      return name == Name.NESTED_PARAMETER ? "outer." : "";
    }

    String file(String written) {
      String quoted = JsonArray.quoted(written);
      String head = "name: job\nparams: " + sample.declaration() + "\n";
      if (place == Place.EVENT) {
        return head + "script: x\non: {event: e, if: " + quoted + "}";
      }
      String keys =
          place.keys.replace("@", quoted)
              + switch (name) {
                case STATE -> place.runsProgram() ? ", state: {p: initial}" : "";
                case EARLIER_ATTEMPT -> place.runsProgram() ? ", retries: 1" : "";
                case ITEM -> place == Place.FOR_EACH ? "" : ", for-each: '${tasks.up.items}'";
                default -> "";
              };
      return head
          + "tasks:\n  up: {script: x}\n  ask: {wait-for: {approval: ok, inputs: %s}}\n  t: {needs: [up, ask], %s}"
              .formatted(sample.declaration(), keys);
    }

    /** Runs the job until the referenced value is available to the task under test. */
    JobDriver run(String written) {
      JobDriver jobs = new JobDriver();
      jobs.apply(new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, "p", sample.text, "test"));
      jobs.register("name: callee\nparams: {v: none}\ncommand: [x, '${params.v}']");
      Outcome withValue =
          Outcome.exited(0).with(Values.NONE.with("p", TypedValue.ofJson(sample.json)));
      if (name == Name.STATE) {
        jobs.submit("name: job\ntasks: {t: {script: x, state: {p: initial}}}");
        jobs.end("t", withValue);
      }
      if (name == Name.NESTED_PARAMETER) {
        jobs.register(file(written));
        jobs.submit(
            "name: top\nparams: {p: {type: list, default: []}}\ntasks: {outer: {job: job}}");
      } else {
        jobs.submit(
            Submission.of(JobDriver.parse(file(written)))
                .withParams(Map.of("tick", Sample.DATETIME.text)));
      }
      jobs.end(
          prefix() + "up",
          withValue.with(
              withValue.values().with("items", TypedValue.ofJson("[" + sample.json + "]"))));
      RunId run = jobs.current;
      jobs.apply(new AnswerApproval(run, prefix() + "ask", true, Map.of(), "", ""));
      if (place == Place.UNTIL) {
        jobs.end(prefix() + "t", withValue);
      } else if (name == Name.EARLIER_ATTEMPT) {
        jobs.end("t", Outcome.exited(1).with(withValue.values()));
      }
      return jobs;
    }

    /**
     * The index of the currently running task. It is not looked up by name, because it may be a
     * loop item or belong to another job that the tested job started.
     */
    int task(JobDriver jobs) {
      return jobs.run().spec().indexOf(jobs.running().getFirst());
    }

    boolean holds(String condition) throws ExpressionException {
      if (place == Place.EVENT) {
        var job = (JobFile.Result.Good) JobDriver.read(file(condition));
        return job.schedule().on().holdsFor(job.spec(), Values.NONE, _ -> Optional.of(sample.text));
      }
      JobDriver jobs = run(condition);
      Task task = jobs.task(prefix() + "t");
      assertThat(task.message()).doesNotContain("cannot be evaluated");
      return place == Place.IF ? !jobs.running().isEmpty() : task.state() == TaskState.SUCCEEDED;
    }

    String text(String reference) throws ExpressionException {
      JobDriver jobs = run(reference);
      if (place == Place.DETACHED_JOB) {
        jobs.current = new RunId(jobs.state.nextRun() - 1);
      }
      Run here = jobs.run();
      int task = task(jobs);
      Run sent = RunCodec.decode(RunCodec.encode(here.only(task)));
      String text = textIn(here.resolver(task).task(here.taskSpec(task)));
      assertThat(textIn(sent.resolver(0).task(sent.taskSpec(0))))
          .as("on a separate worker")
          .isEqualTo(text);
      return text;
    }

    private String textIn(TaskSpec task) {
      return switch (place) {
        case ENV -> task.env().getOrDefault("V", "");
        case WORKDIR -> task.files().workspace();
        case ARTIFACTS -> task.files().artifacts().getFirst();
        case TABLE -> ((Action.Copy) task.action()).target().table();
        case RESPONSE -> ((Action.Probe) task.action()).contains();
        default -> task.action().texts().getLast();
      };
    }
  }
}
