package dev.signalbox.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.cli.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestStubsTest {
  private static final String APPROVAL =
      """
      tasks:
        review: {wait-for: {approval: Go, inputs: {to: {choices: [a, b], default: a}}}, timeout: 1d}
        publish: {needs: review, script: x}
      """;
  private static final String STATE =
      """
      tasks:
        load: {state: {id: "0"}, retries: 1, exit-codes: {skip: 99, no-retry: 2}, script: x}
      """;

  @TempDir Path directory;

  /**
   * Runs {@code signalbox test} on the job, and returns its output. Each line of {@code lines} is
   * one test's YAML keys, to which "run: j" is added.
   */
  private String test(String job, String lines) throws IOException {
    StringBuilder file = new StringBuilder("tests:\n");
    List<String> tests = lines.lines().toList();
    for (int i = 0; i < tests.size(); i++) {
      file.append("  line %s: {run: j, %s}\n".formatted(i + 1, tests.get(i)));
    }
    Files.writeString(directory.resolve("j.yaml"), job);
    Files.writeString(directory.resolve("j.test.yaml"), file);
    var ended = new Sessions(directory).run("test", ".");
    return ended.out() + ended.err();
  }

  private void passes(String job, String lines) throws IOException {
    assertThat(test(job, lines)).contains(lines.lines().count() + " passed, 0 failed");
  }

  @Test
  void aTestedRunHasTheTimeZoneOfItsScheduleAndPassesOnItsWindow() throws IOException {
    passes(
        """
        name: j
        schedule: {cron: "30 0 * * *", timezone: Europe/Berlin}
        tasks:
          c: {if: '${run.time | add -1d} == params.window_start', script: x}
          n: {job: inner}
        ---
        name: inner
        schedule: "@daily"
        command: [x, '${params.window_date}']
        """,
        "tick: 2026-03-30T00:30:00+02:00, expect: {tasks: {c: succeeded, n: succeeded}}");
  }

  @Test
  void stubsRaiseWarningsThatTestsShowAndExpect() throws IOException {
    String job = "tasks: {load: {script: x}}";
    passes(
        job,
        """
        expect: {warnings: []}
        given: {load: {signalbox_warning: 'few-rows: only 3'}}, expect: {warnings: [few-rows]}
        given: {load: {signalbox_warning: [odd, 'load.footer: x']}}, expect: {warnings: [load.footer, custom]}
        given: {load: {signalbox_warning: odd}}, expect: {state: succeeded}
        """);
    assertThat(test(job, "given: {load: {signalbox_warning: 'few: 3'}}, expect: {warnings: []}"))
        .contains("warnings: expected [], was [few]", "warning: task load: 3 [few]", "1 failed");
    assertThat(new Sessions(directory).run("test", ".", "--json").out())
        .contains("\"warnings\":[{\"code\":\"few\",\"task\":\"load\",\"message\":\"3\"}]");
    assertThat(test(job, "expect: {warnings: [few]}")).contains("expected [few], was []");

    Files.writeString(directory.resolve("j.yaml"), "schedule: '@daily'\n" + job);
    Files.writeString(
        directory.resolve("j.test.yaml"),
        "tests: {days: {from: 2026-01-01, to: 2026-01-03, expect: {warnings: []},"
            + " given: {load: {signalbox_warning: odd}}}}");
    assertThat(new Sessions(directory).run("test", ".").out()).contains("was [custom]");
  }

  @Test
  void approvalsAreAnsweredByTheirStubs() throws IOException {
    passes(
        APPROVAL,
        """
        expect: {state: succeeded, values: {review: {to: a, by: test}}}
        given: {review: {to: b}}, expect: {values: {review: {to: b}}}
        given: {review: [lost, approve after 1h]}, expect: {state: succeeded}
        given: {review: approve after 2d}, expect: {state: failed}
        given: {review: reject}, expect: {tasks: {review: failed, publish: skipped}}
        given: {review: no-answer}, expect: {state: failed}
        """);
    passes(
        APPROVAL.replace(", timeout: 1d", ""),
        "given: {review: no-answer}, expect: {state: running, tasks: {publish: waiting}}");
  }

  @Test
  void aRejectedItemOfAnOptionalApprovalSkipsLaterTasks() throws IOException {
    passes(
        APPROVAL.replace("timeout: 1d", "optional: true, for-each: [x, y], at-most: 1"),
        "given: {review.y: reject}, expect: {state: succeeded, tasks: {publish: skipped}}");
  }

  @Test
  void anOptionalApprovalThatCannotOpenSkipsLaterTasks() throws IOException {
    for (String key : List.of("if: tasks.a.missing", "for-each: '${tasks.a.missing}'")) {
      passes(
          APPROVAL.replace("timeout: 1d", "optional: true, needs: a, " + key) + "  a: {script: x}",
          "expect: {tasks: {publish: skipped}}");
    }
  }

  @Test
  void exitCodesAndTaskState() throws IOException {
    passes(
        STATE,
        """
        given: {load: exit 99}, expect: {tasks: {load: skipped}, task-state: {load: {id: 0}}}
        given: {load: [exit 2 after 1m, succeed]}, expect: {state: failed}
        given: {load: [exit 3, {id: 9}]}, expect: {task-state: {load: {id: 9}}}
        task-state: {load: {id: 4}}, given: {load: fail}, expect: {task-state: {load: {id: 4}}}
        """);
  }

  @Test
  void mistakesAreReported() throws IOException {
    assertThat(test(APPROVAL, "given: {review: {to: c}}, expect: {}"))
        .contains("no valid answer for task review", "the input \"to\" must be");
    assertThat(test(STATE, "task-state: {lod: {id: 4}}, expect: {task-state: {load: {id: 4}}}"))
        .contains("no task state \"lod.id\"", "task state load.id: expected 4, was 0");
    assertThat(test(APPROVAL, "real: true, given: {publish: fail after 1m}, expect: {}"))
        .contains("a result without a duration");
    assertThat(test(STATE, "kind: other, given: {load: exit 256}, expect: {}"))
        .contains("exit CODE", "one of manual");
  }

  @Test
  void waitsPoolsAndRepetitionsNeedNoSetUp() throws IOException {
    passes(
        """
        tasks:
          query: {wait-for: {sql: select 1, every: 1m}, timeout: 1h}
          pages: {repeat: {until: self.page >= 2}, pool: {name: db, weight: 3}, script: x}
          nine: {wait-for: {time: "09:00"}}
          pause: {wait-for: {delay: 2h}}
          a: {needs: nine, script: x}
          b: {needs: pause, script: x}
        """,
        """
        expect: {state: succeeded, order: [b, a]}
        tick: "2026-01-01T08:00:00Z", expect: {order: [a, b]}
        given: {pages: [{page: 1}, {page: 2}]}, expect: {state: succeeded, order: [pages, pages]}
        given: {query: [{ready: 0}, succeed]}, expect: {state: succeeded, order: [query, query]}
        given: {query: {ready: false}}, expect: {tasks: {query: failed}}
        """);
  }

  @Test
  void listsKeepTheirType() throws IOException {
    passes(
        """
        params: {all: {type: list, default: []}}
        tasks:
          a: {if: "${params.all | length} == 2", script: x}
          b: {needs: a, for-each: "${tasks.a.out.names}", script: x}
        """,
        """
        params: {all: [1, 2]}, given: {a: {out: {names: [x, y]}}}, \
        expect: {order: [b.x, b.y], values: {a: {out: {names: [x, y]}}}}
        """);
  }

  @Test
  void anEventRunStartsAJobThatIsNotLoaded() throws IOException {
    passes(
        """
        tasks:
          start: {job: other, params: {day: "${run.date}"}, wait: false, if: run.kind == "event"}
          last: {if: run.kind != "backfill" && run.kind != "scheduled", script: x}
        """,
        """
        expect: {runs: {other: 0}}
        kind: event, given: {last: fail after 1h}, expect: {state: failed, runs: {other: 1}}
        kind: event, expect: {state: succeeded, order: [start]}
        kind: backfill, expect: {tasks: {last: skipped}}
        kind: scheduled, expect: {tasks: {last: skipped}}
        """);
  }

  @Test
  void aPlainLoopHasTheStateOfItsItems() throws IOException {
    passes(
        "tasks: {items: {for-each: [a, b], script: x}}",
        "given: {items.a: fail}, expect: {tasks: {items: failed}}");
  }

  @Test
  void aRealTestIsCheckedBeforeItsServerStarts() throws IOException {
    String jobs =
        """
        name: j
        tasks:
          review: {wait-for: {approval: Go}}
          sub: {needs: review, for-each: "${tasks.review.all}", job: inner}
          next: {job: inner, wait: false}
        ---
        name: inner
        tasks: {load: {script: x}}
        """;
    assertThat(
            test(
                jobs,
                """
        real: true, given: {sub.a.laod: succeed}, expect: {}
        real: true, given: {next: succeed}, expect: {}
        real: true, given: {review: [reject, approve]}, expect: {}
        real: true, secrets: {token: {env: UNSET}}, expect: {}
        real: true, seed: {shop: select 1}, expect: {}
        """))
        .contains(
            "no task \"sub.a.laod\"",
            "starts a separate run",
            "takes one answer",
            "environment variable UNSET",
            "no data source \"shop\"",
            "0 passed, 5 failed");
    assertThat(
            test(
                STATE,
                """
        timeout: 1m, vars: {}, variables: {}, expect: {}
        real: true, secrets: {a: }, datasources: {d: {password-secret: b}}, expect: {}
        """))
        .contains(
            "\"timeout\" is only valid",
            "use only one",
            "\"a\" has no value",
            "has no \"url\"",
            "a name in the test's \"secrets\"");
  }

  @Test
  void onlyRealTasksNeedTheirDataSource() throws IOException {
    String job =
        """
        defaults: {datasource: warehouse}
        tasks: {a: {sql: select 1}, b: {script: x, container: alpine, datasource: warehouse}}
        """;
    Files.writeString(directory.resolve("compose.test.yaml"), "services: {}");
    passes(job, "expect: {state: succeeded}");
    assertThat(test(job, "real: true, given: {a: succeed}, expect: {}"))
        .contains("no data source \"warehouse\"", "skipped ./compose.test.yaml");
  }
}
