package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.Values;
import dev.signalbox.core.warning.Warning;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A loop or repetition passes on all of its work, or the run says what it has left out. */
class LoopOutcomesTest {
  private JobDriver jobs = new JobDriver();

  /** Ends the tasks in order, and returns their names. */
  private List<String> finish(ToIntFunction<String> exitCode) {
    List<String> started = new ArrayList<>();
    while (!jobs.running().isEmpty()) {
      started.add(jobs.running().getFirst().replace(".main", ""));
      jobs.exit(jobs.running().getFirst(), exitCode.applyAsInt(started.getLast()));
    }
    return started;
  }

  /** Runs a scenario with and without {@code strict}, which must fail exactly if it warns. */
  private void assertWarns(boolean expected, String code, String tasks, Runnable scenario) {
    for (boolean strict : List.of(false, true)) {
      jobs = new JobDriver();
      jobs.apply(
          new QueueCommand.RegisterWorker(
              new WorkerId("n1"), 100, List.of(Labels.SERVER, Labels.ofTaskType("greet"))));
      jobs.submit("{version: 2, strict: %s, tasks: {%s}}".formatted(strict, tasks));
      scenario.run();
      if (strict && expected) {
        assertThat(jobs.run().state()).isEqualTo(RunState.FAILED);
        assertThat(jobs.run().message()).contains(code);
      } else {
        assertThat(jobs.run().state()).isEqualTo(RunState.SUCCEEDED);
        assertThat(RunMetadata.warnings(jobs.run()).stream().map(Warning::code).distinct())
            .isEqualTo(expected ? List.of(code) : List.of());
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      b     | needs: f                                    | true
      b     | needs: [f, g]                               | true
      b     | needs: f, for-each: [x], at-most: 1         | true
      a b c | needs: f                                    | false
      none  | needs: f                                    | false
      b g   | needs: [f, g]                               | false
      b     | needs: f, if: 1 == 2                        | false
      b     | needs: f, when: none-failed                 | false
      b     | needs: f, when: [none-failed, none-skipped] | false
      """)
  void aSkippedItemThatDropsTheWorkOfOthersWarns(String skipped, String keys, boolean warns) {
    List<String> names = List.of(skipped.split(" ", -1));
    for (String limit : List.of("", ", at-most: 2")) {
      assertWarns(
          warns,
          "loop.skipped-item",
          """
          f: {for-each: [a, b, c], script: x, exit-codes: {skip: 9}%s},
          g: {script: x, exit-codes: {skip: 9}},
          load: {script: x, %s}"""
              .formatted(limit, keys),
          () -> finish(task -> names.contains(task.replace("f.", "")) ? 9 : 0));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      sql: select 1 | [1,2] 3     | ids   | true
      sql: select 1 | [1,2] [3]   | ids   | false
      sql: select 1 | 1 3         | ids   | false
      sql: select 1 | [1,2] null  | ids   | false
      sql: select 1 | [1,2] 3     | state | false
      script: x     | [1,2] 3     | ids   | false
      """)
  void aQueryWithOneRowForSomeItemsWarnsItsReader(
      String action, String results, String read, boolean warns) {
    String[] values = results.split(" ", -1);
    assertWarns(
        warns,
        "loop.mixed-rows",
        "f: {for-each: [a, b], %s}, g: {needs: f, command: [x, '${tasks.f.%s}']}"
            .formatted(action, read),
        () -> {
          for (String value : values) {
            Values outputs = Values.NONE.with("ids", TypedValue.ofJson(value));
            jobs.end(jobs.running().getFirst(), Outcome.exited(0).with(outputs));
          }
          finish(_ -> 0);
        });
  }

  /** The output is JSON, or empty as for a query without rows. */
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
      tasks.a.x < 10                       ; ''             ; true
      10 >= tasks.a.x                      ; ''             ; true
      !(tasks.a.x <= 10)                   ; ''             ; true
      tasks.a.x > 20 || tasks.a.x < 10     ; ''             ; true
      tasks.a.x < 10                       ; 20             ; false
      tasks.a.x > 0                        ; ''             ; false
      ${tasks.a.x:-0} < 10                 ; ''             ; false
      tasks.a.x != "" && tasks.a.x < 10    ; ''             ; false
      tasks.a.x == "" || tasks.a.x < 10    ; ''             ; false
      tasks.a.x == "bad"                   ; ["bad", "bad"] ; true
      0 != tasks.a.x                       ; [0, 0]         ; true
      tasks.a.x == "bad"                   ; "bad"          ; false
      tasks.a.x != ""                      ; [1]            ; false
      tasks.a.x != "[]"                    ; [1]            ; false
      ${tasks.a.x:-none} != "none"         ; [1]            ; false
      """)
  void aComparisonThatCannotHoldWarns(String condition, String output, boolean warns) {
    TypedValue value = output.isEmpty() ? TypedValue.untyped("") : TypedValue.ofJson(output);
    assertWarns(
        warns,
        "condition.incomparable",
        "a: {script: x}, b: {needs: a, if: '%s', script: x}".formatted(condition),
        () -> {
          jobs.end("a", Outcome.exited(0).with(Values.NONE.with("x", value)));
          finish(_ -> 0);
        });
  }

  @ParameterizedTest
  @CsvSource({
    "., app/rates.csv, app, true",
    "., app, app, true",
    "app, app/rates.csv, app, false",
    "., rates.csv, app, false",
    "., application/rates.csv, app, false",
    "app, rates.csv, ., false"
  })
  void anArtifactThatArrivesBelowItsOwnPathWarns(
      String from, String artifact, String to, boolean warns) {
    assertWarns(
        warns,
        "file.misplaced",
        "a: {script: x, workdir: %s, artifacts: [%s]}, b: {needs: a, workdir: %s, script: x}"
            .formatted(from, artifact, to),
        () -> {
          jobs.end("a", Outcome.exited(0).withArtifacts(new Blob("ab".repeat(32), 1)));
          finish(_ -> 0);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 123})
  void aLaterTaskReadsAnExitCode(int code) {
    jobs.submit(
        """
        {version: 2, tasks: {
          a: {script: x, optional: true},
          b: {needs: a, if: 'tasks.a.exit-code == %d', script: x},
          c: {needs: a, if: '${tasks.a.exit-code:-1} == 1', script: x}}}"""
            .formatted(code));

    assertThat(finish(task -> task.equals("a") ? code : 0)).containsExactly("a", "b");
  }

  @Test
  void levelSixSkipsWithoutAWarning() {
    jobs = new JobDriver(FeatureLevel.L6);
    jobs.submit(
        "{tasks: {f: {for-each: [a, b], script: x, exit-codes: {skip: 9}}, g: {needs: f, script: x}}}");
    finish(task -> task.equals("f.b") ? 9 : 0);

    assertThat(RunMetadata.warnings(jobs.run())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      into: {artifact: out.csv}                              | rows=2  | true
      into: {table: t, mode: replace}                        | rows=2  | true
      into: {file: 'box:out.csv'}                            | rows=2  | true
      into: {artifact: out.csv}                              | rows=0  | false
      into: {artifact: '${self.at:-0}.csv'}                  | rows=2  | false
      into: {artifact: out.csv}, artifacts-accumulate: false | rows=2  | false
      into: {table: t, mode: append}                         | rows=2  | false
      sql: select 1, into: {table: t, mode: replace}         | rows=2  | false
      greet: {who: x}, artifacts: page.json                  | items=2 | true
      greet: {who: '${self.at:-0}'}, artifacts: page.json    | other=1 | true
      greet: {who: '${self.at:-0}'}, artifacts: page.json    | items=0 | false
      greet: {who: x}, artifacts: page.json                  | other=1 | false
      script: x, artifacts: progress.txt                     | rows=2  | false
      """)
  void aRepetitionThatReplacesEarlierDataWarns(String keys, String output, boolean warns) {
    String[] first = output.split("=", -1);
    assertWarns(
        warns,
        "repeat.overwritten",
        "t: {repeat: {until: self.at == 2}, %s%s}"
            .formatted(keys.startsWith("into") ? "sql: 'select ${self.at:-0}', " : "", keys),
        () -> {
          jobs.end("t", Outcome.exited(0).with(Map.of("at", "1", first[0], first[1])));
          jobs.running().forEach(task -> jobs.output(task, "at", "2"));
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      command: [x, '${tasks.poll.error:-none}']         | other | true
      script: x, if: '${tasks.poll.error:-no} == "no"'  | other | true
      command: [x, '${tasks.poll.error:-none}']         | error | false
      command: [x, '${tasks.poll.at}']                  | other | false
      """)
  void anOutputThatTheLastRepetitionLacksWarns(String reader, String last, boolean warns) {
    assertWarns(
        warns,
        "repeat.stale-output",
        "poll: {job: {script: x}, repeat: {until: self.at == 2, at-most: 3}}, r: {needs: poll, %s}"
            .formatted(reader),
        () -> {
          jobs.end("poll.1.main", Outcome.exited(0).with(Map.of("at", "1", "error", "busy")));
          jobs.end("poll.2.main", Outcome.exited(0).with(Map.of("at", "2", last, "no")));
          finish(_ -> 0);
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      at-most: 1                                   | FAILED    | t.a t.b t.c t.d tell | t.b next
      at-most: 1, fail-fast: true                  | FAILED    | t.a t.b tell     | t.b t.c t.d next
      at-most: 2, fail-fast: true                  | FAILED    | t.a t.b t.c tell | t.b t.d next
      at-most: 1, fail-fast: true, optional: true  | SUCCEEDED | t.a t.b next tell |
      """)
  void failFastStartsNoFurtherItemUntilARetry(
      String keys, RunState end, String started, String retried) {
    for (String action : List.of("script: x", "job: {script: x}")) {
      jobs = new JobDriver();
      jobs.submit(
          """
          version: 2
          tasks:
            t: {for-each: [a, b, c, d], %s, %s}
            next: {needs: t, script: x}
            tell: {needs: t, when: any-failed, script: x}
          """
              .formatted(keys, action));

      assertThat(finish(task -> task.equals("t.b") ? 1 : 0))
          .containsExactlyInAnyOrder(started.split(" ", -1));
      assertThat(jobs.run().state()).isEqualTo(end);
      if (end == RunState.FAILED) {
        jobs.retry(Selection.UNFINISHED);
        assertThat(finish(_ -> 0)).containsExactly(retried.split(" ", -1));
        assertThat(jobs.run().state()).isEqualTo(RunState.SUCCEEDED);
      }
    }
  }

  @Test
  void theItemsThatFailFastSkipsCountAsFailed() {
    jobs.submit(
        """
        version: 2
        tasks:
          t: {for-each: [a, b], at-most: 1, fail-fast: true, script: x}
          tell: {needs: t, when: all-failed, script: x}
        """);
    jobs.exit("t.a", 1);

    assertThat(jobs.task("t.b").state()).isEqualTo(TaskState.SKIPPED);
    assertThat(jobs.running()).containsExactly("tell");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "for-each: [a], fail-fast: true",
        "if: each == 1",
        "if: '${each:-1} == 1'",
        "for-each: [a], repeat: {until: each == 1}"
      })
  void aKeyWithoutItsLoopIsRejected(String keys) {
    assertThat(JobDriver.read("{version: 2, tasks: {t: {script: x, %s}}}".formatted(keys)))
        .isInstanceOf(JobFile.Result.Bad.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      [a, b, c]                 | each != "b"                  | t.a t.c next
      [a, b]                    | each == "z"                  | next
      {from: 9, to: 11}         | each > 9 && params.p == "b"  | t.10 t.11 next
      ['${params.p}', c]        | each == "c"                  | t.c next
      [{k: x}, {k: y}]          | each.k == "y"                | t.1 next
      [{a b: 1}, {a b: 2}]      | each["a b"] == 2             | t.1 next
      """)
  void aConditionOnTheItemSelectsItems(String items, String condition, String started) {
    jobs.submit(
        """
        version: 2
        params: {p: b}
        tasks:
          t: {for-each: %s, if: '%s', script: x}
          next: {needs: t, script: x}
        """
            .formatted(items, condition));

    assertThat(finish(_ -> 0)).containsExactly(started.split(" ", -1));
    assertThat(RunMetadata.warnings(jobs.run())).isEmpty();
  }

  @Test
  void aLoopOfNestedJobsTellsWhichRan() throws ExpressionException {
    jobs.submit(
        """
        version: 2
        tasks:
          shops:
            for-each: [a, b]
            params: {shop: '${each}'}
            job: {tasks: {load: {if: params.shop == "a", script: x}}}
          report: {needs: shops, command: [x, '${tasks.shops.ran}']}
        """);
    jobs.succeed("shops.a.load");

    assertThat(jobs.arguments("report")).containsExactly("[true,false]");
  }
}
