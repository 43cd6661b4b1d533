package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.compat.LevelRules;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.expression.Scope;
import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.value.TimeZoneRules;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import java.time.Instant;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypedValuesTest {
  private static final String SEND =
      """
      params: {file: a.csv}
      tasks:
        send: {state: {sent: none}, if: state.sent != params.file, script: x}
        after: {needs: send, script: x}
      """;

  @Test
  void aConditionOnStateWaitsForTheRunThatHoldsIt() {
    JobDriver jobs = new JobDriver();
    RunId first = jobs.submit(SEND);
    RunId second = jobs.submit(SEND);
    jobs.current = first;
    jobs.output("send", "sent", "a.csv");
    jobs.current = second;
    assertThat(jobs.task("send").attempts()).isEmpty();
    assertThat(jobs.task("after").state()).isEqualTo(TaskState.SKIPPED);
    assertThat(jobs.run().state()).isEqualTo(RunState.SUCCEEDED);
  }

  @Test
  void aConditionOnStateIsEvaluatedAgainBeforeARetriedAttempt() {
    String job = SEND.replace("{state:", "{retries: {count: 1, delay: 1m}, state:");
    JobDriver jobs = new JobDriver();
    RunId first = jobs.submit(job);
    jobs.exit("send", 1);
    jobs.submit(job);
    jobs.output("send", "sent", "a.csv");
    jobs.current = first;
    jobs.pass(120_000);
    assertThat(jobs.task("send").attempts()).hasSize(1);
    assertThat(jobs.task("send").state()).isEqualTo(TaskState.SKIPPED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"${params.wait:-90m} < \"2h\"", "params.steps.0 < params.steps.1"})
  void aDefaultAndAListItemHaveTheDeclaredType(String condition) {
    JobDriver jobs = new JobDriver();
    jobs.submit(
        """
        params:
          wait: {type: duration, required: false}
          steps: {type: list, items: duration, default: [90m, 2h]}
        tasks: {t: {script: x, if: '%s'}}
        """
            .formatted(condition));
    assertThat(jobs.running()).containsExactly("t");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          getvariable('n') > getvariable('m'); getvariable('n')::INT > getvariable('m')::INT
          greatest(getvariable('params.n'), getvariable('m')); getvariable('s') < getvariable('s')
          getvariable('each'); getvariable('each_day')
          getvariable('each.name'); getvariable('n') = getvariable('m')
          """)
  void sqlThatMisreadsAVariableGetsAHint(String wrong, String right) {
    String file = "params: {n: {type: integer}, m: {type: number}, s: a}\nsql: select %s";
    assertThat(hints(file.formatted(wrong))).hasSize(1);
    assertThat(hints(file.formatted(right))).isEmpty();
  }

  @Test
  void aValueThatCanOccurGetsNoHint() {
    assertThat(
            hints(
                """
                params: {m: {choices: [a, b], required: false}}
                on: {event: e, if: params.m != "test"}
                tasks: {t: {script: x, if: params.m != ""}}
                """))
        .isEmpty();
  }

  @Test
  void levelFourStillReadsTheInitialState() {
    JobDriver jobs = new JobDriver(FeatureLevel.L4);
    jobs.submit(SEND);
    jobs.output("send", "sent", "a.csv");
    jobs.submit(SEND);
    assertThat(jobs.running()).containsExactly("send");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"Europe/Berlin", "America/Santiago", "Australia/Lord_Howe", "Africa/Casablanca"})
  void runTimesComputeAsTheJdkDoesInTheirZone(String id) throws ExpressionException {
    ZoneId zone = ZoneId.of(id);
    var command =
        new ScheduleCommand.SetTimeZone(TimeZoneRules.of(id, zone.getRules()).orElseThrow());
    TimeZoneRules rules =
        ((ScheduleCommand.SetTimeZone) Entry.decodeCommand(Entry.encode(command))).zone();
    TaskSpec task = JobDriver.parse("command: ['${run.time}']").tasks().getFirst();
    SplittableRandom random = new SplittableRandom(Long.getLong("signalbox.seed", id.hashCode()));
    for (int i = 0; i < 300; i++) {
      Instant change =
          zone.getRules()
              .nextTransition(Instant.ofEpochSecond(random.nextLong(1_300_000_000, 1_700_000_000)))
              .getInstant();
      ZonedDateTime time =
          change.plus(30L * random.nextInt(-100, 100), ChronoUnit.MINUTES).atZone(zone);
      int amount = random.nextInt(-2, 3);
      Resolver resolver =
          Resolver.of(
              task,
              new Scope(
                  Values.of(Map.of("run.time", iso(time))), List.of(), rules, ValueRules.CURRENT));
      assertThat(resolver.text("${run.time | add " + amount + "d}"))
          .isEqualTo(iso(time.plusDays(amount)));
      assertThat(resolver.text("${run.time | add " + amount + "h | add 6M}"))
          .isEqualTo(iso(time.plusHours(amount).plusMonths(6)));
      assertThat(OffsetDateTime.parse(resolver.text("${run.time | format %FT02:15%z}")).toInstant())
          .isEqualTo(time.with(LocalTime.of(2, 15)).toInstant());
    }
  }

  private static String iso(ZonedDateTime time) {
    return time.format(DateTimeFormatter.ISO_OFFSET_DATE_TIME);
  }

  @Test
  void aRunAndItsRetryKeepTheZoneOfTheSchedule() throws ExpressionException {
    JobDriver jobs = new JobDriver();
    jobs.register(
        "schedule: {cron: '0 1 * * *', timezone: Europe/Berlin}\ncommand: [x, '${params.tick | add 1d}']");
    RegisteredJob job = jobs.state.jobs().get("job").orElseThrow();
    jobs.apply(
        new ScheduleCommand.SetTimeZone(ScheduleTimes.zoneRules(job.schedule()).orElseThrow()));
    Submission run =
        Submission.of(job.spec()).withParams(Map.of("tick", "2040-10-28T01:00:00+02:00"));
    jobs.submit(run.withOrigin(Origin.ofVersion(1)));
    assertThat(jobs.arguments("job")).containsExactly("2040-10-29T01:00:00+01:00");
    jobs.submit(
        RunMetadata.repeating(jobs.run(), run, LevelRules.at(FeatureLevel.CURRENT).common()));
    assertThat(jobs.arguments("job")).containsExactly("2040-10-29T01:00:00+01:00");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          duration; 90m; add 30m; 2h
          time; 23:30; add 1h; 00:30
          time; 09:30; format %H%M; 0930
          text; 12; json; "12"
          """)
  void declaredTypesCompute(String type, String value, String filter, String result)
      throws ExpressionException {
    JobDriver jobs = new JobDriver();
    jobs.submit(
        "params: {p: {type: %s, default: '%s'}}\ncommand: [x, '${params.p | %s}']"
            .formatted(type, value, filter));
    assertThat(jobs.arguments("job")).containsExactly(result);
  }

  @Test
  void aWrittenItemHasItsReferencesReplacedEverywhere() throws ExpressionException {
    JobDriver jobs = new JobDriver();
    jobs.apply(new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, "v", "north", "test"));
    jobs.submit(
        "tasks: {t: {for-each: ['${vars.v}/${run.id}'], at-most: 1, command: [x, '${each}', '${each | json}']}}");
    assertThat(jobs.arguments("t.1")).containsExactly("north/r1", "\"north/r1\"");
  }

  @Test
  void anOutputDoesNotGetTheTypeOfTheOneThatItReplaces() {
    JobDriver jobs = new JobDriver();
    jobs.register("name: inner\ntasks: {a: {script: x}, b: {needs: a, script: x}}");
    jobs.submit("tasks: {j: {job: inner}, t: {needs: j, for-each: '${tasks.j.v}', script: x}}");
    jobs.end(
        "j.a",
        Outcome.exited(0).with(Values.NONE.with("v", new TypedValue("one, text", ValueType.TEXT))));
    jobs.output("j.b", "v", "x,y");
    assertThat(jobs.running()).containsExactly("t.x", "t.y");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "script: x, if: state.other == 1",
        "script: x, state: {a: b}, for-each: [x], if: state.a == 1",
        "script: x, repeat: {until: state.a}",
        "job: j, params: {v: '${each}'}",
        "job: j, params: {v: '${run.day}'}",
        "sql: select getvariable('tasks.nope.rows')",
        "sql: select getvariable('state.mark')",
        "command: [x, '${params.n | add 1d}']",
        "command: [x, '${params.n.field}']"
      })
  void aNameThatCannotBeKnownIsRejected(String keys) {
    assertThat(JobDriver.read("params: {n: {type: integer}}\ntasks:\n  t: {" + keys + "}"))
        .isInstanceOf(JobFile.Result.Bad.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          tasks.a.state == "SUCCEEDED"; tasks.a.state != "succeeded"
          "schedule" != run.trigger; run.trigger == "scheduled"
          run.trigger == "retry"; run.kind == "retry"
          params.env == "prd"; params.env == "prod"
          params.n == "many"; params.n == "7"
          params.wait > 60; params.wait > "60s"
          params.at < "9:30"; params.at < "09:30"
          run.latest == "maybe"; run.latest == true
          """)
  void anImpossibleConstantGetsAHint(String wrong, String right) {
    String file =
        "params: {env: {choices: [dev, prod]}, n: {type: integer}, wait: {type: duration}, at: {type: time}}\n"
            + "tasks: {a: {script: x}, b: {needs: a, script: x, if: '%s'}}";
    assertThat(hints(file.formatted(wrong)))
        .singleElement()
        .asString()
        .contains("is compared with");
    assertThat(hints(file.formatted(right))).isEmpty();
  }

  static List<String> hints(String file) {
    List<String> hints = JobHints.of((JobFile.Result.Good) JobDriver.read(file));
    assertThat(hints.isEmpty() || JobHints.mayApply(file)).isTrue();
    return hints;
  }
}
