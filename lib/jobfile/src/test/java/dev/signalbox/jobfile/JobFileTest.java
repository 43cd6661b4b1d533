package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.ResourceLimits;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

public class JobFileTest {
  private static final JobFile.Defaults DEFAULTS = new JobFile.Defaults("etl", "/jobs");

  public static JobFile.Result parse(String text) {
    return JobFile.parse(text.getBytes(StandardCharsets.UTF_8), DEFAULTS);
  }

  private static JobSpec good(String text) {
    JobFile.Result result = parse(text);
    assertThat(result).isInstanceOf(Good.class);
    return ((Good) result).spec();
  }

  private static List<String> bad(String text) {
    JobFile.Result result = parse(text);
    assertThat(result).isInstanceOf(Bad.class);
    return ((Bad) result).problems().stream().map(p -> p.show("f")).toList();
  }

  @Test
  void reportsAnOutputReferenceWithoutADependencyAtItsPosition() {
    assertThat(
            bad(
                """
                tasks:
                  fetch: {script: x}
                  many: {for-each: [a, b], script: x}
                  load:
                    command: [x, "${tasks.fetch.rows}"]
                  next: {needs: fetch, if: tasks.fetsh.rows > 0, script: x}
                  last: {needs: many, if: tasks.many.rows > 0, script: x}
                  fine: {needs: many, if: tasks.many.a.rows > 0, script: x}
                """))
        .containsExactly(
            "f:5:5: SB-JOB-403: tasks.fetch.rows is read here; add \"fetch\" to the task's"
                + " \"needs\"",
            "f:6:9: SB-JOB-404: tasks.fetsh.rows refers to an unknown task. Did you"
                + " mean \"fetch\"?");
  }

  private static final String EVERY_KEY =
      """
      name: nightly
      params: {day: 2026-01-31, empty: ""}
      queue: etl
      timeout: 1h30m
      priority: -5
      tasks:
        a:
          command: [echo, "x y", 3]
          env: {PORT: 8080, FLAG: yes}
          workdir: data
          retries: 3
          timeout: 250ms
          grace: 5s
          runs-on: [gpu, disk=ssd]
          limits: {memory: 512MiB, cpu: 1m, open-files: 100, file-size: 1GB, umask: 0027}
        b:
          needs: a
          sql: select 1
          datasource: "duckdb::memory:"
          setup: |
            USE shop;
          workdir: /abs
          runs-on: big
          retries: {count: 2, delay: 1s, multiplier: 2.5, delay-max: 1m, jitter: 0.2}
        c:
          needs: [a, b]
          script: |
            echo hello
      """;

  @Test
  void everyKeyOfTheJobIsRead() {
    JobFile.Result result = parse(EVERY_KEY);
    assertThat(result).isInstanceOf(Good.class);
    JobSpec spec = ((Good) result).spec();
    assertThat(((Good) result).priority()).isEqualTo(-5);
    assertThat(spec.name()).isEqualTo("nightly");
    assertThat(spec.params()).containsEntry("day", "2026-01-31").containsEntry("empty", "");
    assertThat(spec.queue()).isEqualTo("etl");
    assertThat(spec.timeoutMs()).isEqualTo(5_400_000);
  }

  @Test
  void everyKeyOfATaskIsRead() {
    JobSpec spec = good(EVERY_KEY);
    TaskSpec a = spec.tasks().get(0);
    assertThat(a.action()).isEqualTo(new Action.Command(List.of("echo", "x y", "3")));
    assertThat(a.env()).containsEntry("PORT", "8080").containsEntry("FLAG", "yes");
    assertThat(a.workdir()).isEqualTo("/jobs/data");
    assertThat(a.retry()).isEqualTo(new RetryPolicy(3, 0, 1, 0, 0));
    assertThat(a.timeoutMs()).isEqualTo(250);
    assertThat(a.graceMs()).isEqualTo(5_000);
    assertThat(a.limits())
        .isEqualTo(new ResourceLimits(512L << 20, 60, 100, 1_000_000_000, "0027"));
    assertThat(a.runsOn()).containsExactly("gpu", "disk=ssd");
    TaskSpec b = spec.tasks().get(1);
    assertThat(b.needs()).containsExactly("a");
    assertThat(b.action()).isEqualTo(new Action.Sql("select 1", "duckdb::memory:", "USE shop;\n"));
    assertThat(b.workdir()).isEqualTo("/abs");
    assertThat(b.runsOn()).containsExactly("big");
    assertThat(b.retry()).isEqualTo(new RetryPolicy(2, 1_000, 2.5, 60_000, 0.2));
    TaskSpec c = spec.tasks().get(2);
    assertThat(c.action()).isEqualTo(new Action.Script("echo hello\n"));
    assertThat(c.workdir()).isEqualTo("/jobs");
  }

  @Test
  void containerIsAnImageNameOrAMap() {
    TaskSpec task = good("container: python:3.13\nscript: print").tasks().getFirst();
    assertThat(task.container()).isEqualTo(Container.of("python:3.13"));
    assertThat(task.workdir()).isEmpty();
    String full =
        """
        command: [etl]
        workdir: /work
        container:
          image: registry.example:5000/etl@sha256:0123456789abcdef0123456789abcdef
          pull: always
          entrypoint: [tini, --]
          user: "1000:1000"
          network: none
          mounts: [".:/work", "cache:/var/cache:ro"]
          memory: 1GiB
          cpus: 1.5
        """;
    assertThat(good(full).tasks().getFirst().container())
        .isEqualTo(
            new Container(
                "registry.example:5000/etl@sha256:0123456789abcdef0123456789abcdef",
                Container.Pull.ALWAYS,
                List.of("tini", "--"),
                "1000:1000",
                "none",
                List.of("/jobs:/work", "cache:/var/cache:ro"),
                1L << 30,
                1_500));
    assertThat(bad("command: [x]\nworkdir: ../data\ncontainer: {imagee: x, cpus: 0}"))
        .satisfiesExactlyInAnyOrder(
            text -> assertThat(text).contains("\"workdir\"", "outside the file's directory"),
            text -> assertThat(text).contains("Did you mean \"image\"?"),
            text -> assertThat(text).contains("is missing the required key \"image\""),
            text -> assertThat(text).contains("\"cpus\"", "a number from 0.01 to 10000"));
    assertThat(bad("sql: select 1\ncontainer: x"))
        .singleElement()
        .asString()
        .contains("no container");
  }

  @Test
  void defaultContainerAppliesOnlyToTasksThatSupportOne() {
    JobSpec job =
        good("defaults: {container: alpine}\ntasks: {a: {script: x}, b: {sql: select 1}}");
    assertThat(job.tasks().getFirst().container().image()).isEqualTo("alpine");
    assertThat(job.tasks().getLast().container().isNone()).isTrue();
  }

  @Test
  void threeLinesAreAJob() {
    JobSpec job = good("name: hello\nscript: echo hello\nretries: 2\n");
    assertThat(job.name()).isEqualTo("hello");
    assertThat(job.tasks())
        .singleElement()
        .satisfies(
            task -> {
              assertThat(task.name()).isEqualTo("hello");
              assertThat(task.action()).isEqualTo(new Action.Script("echo hello"));
              assertThat(task.retry().count()).isEqualTo(2);
            });
    assertThat(good("sql: select 1").tasks().getFirst().action().kind()).isEqualTo("sql");
    assertThat(bad("script: x\ntasks: {a: {command: [x]}}"))
        .containsExactly(
            "f:1:1: SB-JOB-403: \"script\" cannot be used with \"tasks\"; move it into a task");
  }

  @Test
  void aJobMayBeJson() {
    assertThat(good("{\n\t\"name\": \"hello\",\n\t\"command\": [\"echo\", \"\\u00e9\"]\n}\n"))
        .isEqualTo(good("name: hello\ncommand: [echo, é]\n"));
  }

  @Test
  void defaultsApplyUnlessATaskOverridesThem() {
    JobSpec job =
        good(
            """
            defaults: {retries: 2, timeout: 1m, datasource: shop, env: {A: 1, B: 1}}
            tasks:
              a: {sql: select 1, env: {B: 2}}
              b: {script: x, timeout: 5s, retries: 0}
            """);
    TaskSpec a = job.tasks().get(0);
    assertThat(a.action()).isEqualTo(new Action.Sql("select 1", "shop"));
    assertThat(a.env()).containsExactly(Map.entry("A", "1"), Map.entry("B", "2"));
    assertThat(a.retry().count()).isEqualTo(2);
    assertThat(a.timeoutMs()).isEqualTo(60_000);
    TaskSpec b = job.tasks().get(1);
    assertThat(b.timeoutMs()).isEqualTo(5_000);
    assertThat(b.retry().count()).isZero();
    assertThat(bad("defaults: {retires: 2, grace: x}\ntasks: {a: {script: x}, b: {script: x}}"))
        .hasSize(2)
        .first()
        .asString()
        .contains("unknown key \"retires\" in \"defaults\". Did you mean \"retries\"?");
  }

  @Test
  void hooksAreTasksAroundAllOthers() {
    JobSpec job =
        good(
            """
            tasks: {a: {script: x}, b: {needs: a, script: x}}
            hooks:
              always: {script: clean}
              before: {script: begin}
              on-failure: {command: [tell, ops]}
            """);
    assertThat(job.tasks())
        .extracting(task -> task.name() + task.needs() + " " + task.when().rule().word())
        .containsExactly(
            "before[] all-succeeded",
            "a[before] all-succeeded",
            "b[a] all-succeeded",
            "on-failure[before, a, b] any-failed",
            "always[before, a, b, on-failure] always");
    assertThat(good("{script: x, hooks: {after: {script: y}}}").tasks()).hasSize(2);
    assertThat(bad("{tasks: {always: {script: x}}, hooks: {always: {script: y, needs: a}}}"))
        .hasSize(2)
        .first()
        .asString()
        .contains("the hook \"always\" has the name of a task");
  }

  @Test
  void triggerRuleRequiresDependencies() {
    assertThat(good("tasks: {a: {script: x}, b: {needs: a, when: any-failed, script: x}}").tasks())
        .last()
        .satisfies(b -> assertThat(b.when().rule()).isEqualTo(TriggerRule.ANY_FAILED));
    assertThat(bad("tasks: {a: {script: x, when: all-done}}"))
        .containsExactly(
            "f:1:24: SB-JOB-403: \"when\" of task \"a\" requires \"needs\"; list the tasks that the"
                + " rule applies to");
    assertThat(bad("tasks: {a: {script: x}, b: {needs: a, when: failed, script: x}}"))
        .singleElement()
        .asString()
        .endsWith(
            "it must be one of all-succeeded, all-done, any-failed, none-failed, always, all-failed, all-skipped, any-succeeded, none-skipped, first-succeeded, first-failed, first-done");
  }

  @Test
  void forEachExpandsToOneTaskPerItem() {
    JobSpec job =
        good(
            """
            tasks:
              load:
                for-each: [north, "so uth", north]
                command: [load, "${each}.csv"]
              end: {needs: load, script: x}
            """);
    assertThat(job.tasks())
        .extracting(task -> task.name() + task.needs() + task.env().values())
        .containsExactly(
            "load.north[][north]",
            "load.2[][so uth]",
            "load.3[][north]",
            "end[load.north, load.2, load.3][]");
    assertThat(job.tasks().get(1).action())
        .isEqualTo(new Action.Command(List.of("load", "so uth.csv")));
    assertThat(bad("tasks: {a: {for-each: [], script: x}, b: {for-each: [1], sql: select 1}}"))
        .hasSize(1);
    assertThat(good("tasks: {a: {for-each: [2, x y], script: x}, a.1: {script: x}}").tasks())
        .extracting(TaskSpec::name)
        .containsExactly("a.2", "a.3", "a.1");
  }

  @Test
  void aConditionIsReadWithTheFile() {
    assertThat(good("tasks: {a: {script: x}, b: {needs: a, if: tasks.a.n > 1, script: x}}").tasks())
        .last()
        .satisfies(b -> assertThat(b.when().condition()).isEqualTo("tasks.a.n > 1"));
    assertThat(good("{script: x, if: params.day != 1, params: {day: 1}}").tasks()).hasSize(1);
    assertThat(bad("tasks: {a: {script: x, if: day = 1}}"))
        .singleElement()
        .asString()
        .startsWith("f:1:24: SB-JOB-403: \"if\" of task \"a\" is not a valid condition: expected");
  }

  private static final String TYPED =
      """
      params:
        day: {type: date, help: the day to load}
        shop: {choices: [north, south], default: north}
        note: {required: false}
        rate: 1.5
      script: x
      """;

  @Test
  void parametersCanDeclareMoreThanADefault() {
    JobSpec job = good(TYPED);
    assertThat(job.params())
        .containsOnly(Map.entry("shop", "north"), Map.entry("note", ""), Map.entry("rate", "1.5"));
    assertThat(JobParameters.required(job)).containsExactly("day");
    assertThat(JobParameters.problem(job, Map.of("day", "2026-02-30")))
        .contains("the parameter \"day\" is \"2026-02-30\"; it must be a date such as 2026-01-31");
    assertThat(JobParameters.problem(job, Map.of("day", "2026-02-28", "shop", "west")))
        .contains("the parameter \"shop\" is \"west\"; it must be one of north, south");
    assertThat(JobParameters.problem(job, Map.of("day", "2026-02-28"))).isEmpty();
    assertThat(bad("params: {n: {type: integer, default: many}}\nscript: x"))
        .containsExactly(
            "f:1:29: SB-JOB-403: \"default\" of the parameter \"n\" is \"many\"; it must be a whole"
                + " number");
    assertThat(bad("params: {n: {typ: integer}, 1x: {type: date}}\nscript: x")).hasSize(2);
  }

  @Test
  void writtenJobRoundTrips() {
    for (String text :
        List.of(
            EVERY_KEY,
            TYPED,
            "script: x",
            "{script: x, container: alpine}",
            "{script: x, container: {image: a, pull: never, entrypoint: [b], user: c, network: d,"
                + " mounts: ['ee:/f'], memory: 1GiB, cpus: 0.25}}",
            "tasks: {a: {fake: x, grace: 0s}}",
            "{script: x, hooks: {before: {script: y}, always: {script: z}}}")) {
      Good good = (Good) parse(text);
      String json = json(JobWriter.document(good.spec(), good.priority()));
      assertThat(parse(json)).as(json).isEqualTo(good);
    }
  }

  private static String json(Object value) {
    return switch (value) {
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(e -> json(e.getKey()) + ": " + json(e.getValue()))
              .collect(Collectors.joining(", ", "{", "}"));
      case List<?> list ->
          list.stream().map(JobFileTest::json).collect(Collectors.joining(", ", "[", "]"));
      default -> '"' + value.toString().replace("\n", "\\n") + '"';
    };
  }

  @Test
  void workdirInAParentDirectoryRequiresAKnownJobDirectory() {
    byte[] text = "script: x\nworkdir: ../data".getBytes(StandardCharsets.UTF_8);
    assertThat(JobFile.parse(text, new JobFile.Defaults("etl", "")))
        .isInstanceOfSatisfying(
            Bad.class,
            bad -> assertThat(bad.problems().getFirst().show("f")).startsWith("f:2:1: SB-JOB-403"));
  }

  @Test
  void jobNameDefaultsToTheFileName() {
    assertThat(good("tasks: {a: {command: [x]}}").name()).isEqualTo("etl");
  }

  @Test
  void reportsAllProblemsInFileOrder() {
    assertThat(
            bad(
                """
                nme: x
                timeout: 5 minutes
                tasks:
                  load:
                    comand: [x]
                  clean:
                    needs: [laod]
                    command: rm -rf x
                    retries: 101
                """))
        .containsExactly(
            "f:1:1: SB-JOB-401: unknown key \"nme\" in the job. Did you mean \"name\"?",
            "f:2:10: SB-JOB-403: \"timeout\" is \"5 minutes\"; it must be a duration"
                + " such as 30s, 5m, 1h30m or 250ms",
            "f:5:5: SB-JOB-401: unknown key \"comand\" in task \"load\". Did you mean \"command\"?",
            "f:7:13: SB-JOB-404: task \"clean\" needs \"laod\", which is not a task of this job."
                + " Did you mean \"load\"?",
            "f:8:14: SB-JOB-402: \"command\" of task \"clean\" must be a list of strings, not a string;"
                + " write [\"program\", \"argument\"], or use script: for a line of shell",
            "f:9:14: SB-JOB-403: \"retries\" of task \"clean\" is \"101\"; it must be an"
                + " integer from 0 to 100");
  }

  @Test
  void aCycleIsNamed() {
    assertThat(
            bad(
                """
                tasks:
                  a: {needs: [c], command: [x]}
                  b: {needs: [a], command: [x]}
                  c: {needs: [b], command: [x]}
                  d: {needs: [a], command: [x]}
                """))
        .containsExactly(
            "f:3:15: SB-JOB-407: dependency cycle: a → c → b → a; remove one of" + " these needs");
    assertThat(bad("tasks: {a: {needs: a, command: [x]}}"))
        .singleElement()
        .asString()
        .contains("a → a");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''                                      | f:1:1: SB-JOB-405",
        "tasks:                                  | f:1:7: SB-JOB-402",
        "tasks: {}                               | f:1:8: SB-JOB-403",
        "[a]                                     | f:1:1: SB-JOB-402",
        "name: x                                 | f:1:1: SB-JOB-405",
        "a: [                                    | f:1:5: SB-JOB-400",
        "tasks: {a: {command: [x], command: [y]}}| f:1:27: SB-JOB-406",
        "tasks: {a: {command: [x]}, a: {sql: y}} | f:1:28: SB-JOB-406",
        "tasks: {a: &x {command: [x]}, b: *y}    | f:1:34: SB-JOB-400",
        "tasks: {a: !!java.net.URL {}}           | f:1:12: SB-JOB-408",
        "tasks: {a: {command: [x], script: y}}   | f:1:27: SB-JOB-403",
        "tasks: {a: {command: []}}               | f:1:13: SB-JOB-403",
        "tasks: {a: {command: [[x]]}}            | f:1:23: SB-JOB-402",
        "tasks: {a: {command: [x, null]}}        | f:1:26: SB-JOB-402",
        "tasks: {a: {command: [x], setup: y}}     | f:1:27: SB-JOB-403",
        "tasks: {'a b': {command: [x]}}          | f:1:9: SB-JOB-403",
        "tasks: {a: {command: [x], env: {1a: x}}}| f:1:33: SB-JOB-403",
        "tasks: {a: {command: [x], env: {A: }}}  | f:1:35: SB-JOB-402",
        "tasks: {a: {command: [x], env: [A]}}    | f:1:32: SB-JOB-402",
        "tasks: {a: {command: [x], limits: {memory: lots}}}| f:1:44: SB-JOB-403",
        "tasks: {a: {command: [x], retries: {delay: 1s}}}  | f:1:36: SB-JOB-405",
        "tasks: {a: {command: [x], needs: {b: c}}}         | f:1:34: SB-JOB-402",
        "tasks: {a: {sql: ''}}                   | f:1:18: SB-JOB-403",
        "tasks: {a: {script: x, setup: y}}       | f:1:24: SB-JOB-403",
        "tasks: {a: {sql: x, setup: ''}}         | f:1:28: SB-JOB-403",
        "tasks: {a: {sql: x, parallel: 4}}       | f:1:31: SB-JOB-403",
        "tasks: {a: {sql: x, retry: 3}}          | f:1:28: SB-JOB-403",
        "tasks: {a: {script: x, retry: program}} | f:1:24: SB-JOB-403",
        "tasks: {a: x}                           | f:1:12: SB-JOB-402",
        "tasks: {a: {command: [x], timeout: 400d}}| f:1:36: SB-JOB-403",
        "schedule: */5 * * * *                   | f:1:12: SB-JOB-400: a value that begins with *",
        "{script: x, schedule: {cron: '@daily', except: 2026-12-25}}| f:1:48: SB-JOB-402:"
            + " \"except\" of \"schedule\" must be a list of strings, not a string; write [2026-12-25]",
      })
  void reportsErrorsWithTheirPosition(String text, String expected) {
    assertThat(bad(text.strip())).first().asString().startsWith(expected);
  }

  @Test
  void rejectsASecondDocumentTabsAndInvalidBytes() {
    assertThat(bad("tasks: {a: {command: [x]}}\n---\nb: c\n"))
        .singleElement()
        .asString()
        .startsWith("f:3:1: SB-JOB-408");
    assertThat(bad("tasks:\n\ta: b\n")).singleElement().asString().contains("(TAB)");
    assertThat(JobFile.parse(new byte[] {(byte) 0xff, 'a'}, DEFAULTS)).isInstanceOf(Bad.class);
  }

  @Test
  void bombsAreRejectedCheaply() {
    assertThat(bad("a: " + "[".repeat(100_000))).singleElement().asString().contains("SB-JOB-4");
    assertThat(bad("x".repeat(JobFile.BYTES_MAX + 1))).singleElement().asString().contains("413");
    StringBuilder many = new StringBuilder();
    for (int i = 0; i < 1_000; i++) {
      many.append("key").append(i).append(": x\n");
    }
    assertThat(bad(many.toString()))
        .hasSize(51)
        .last()
        .asString()
        .endsWith("and 950 more problems");
  }
}
