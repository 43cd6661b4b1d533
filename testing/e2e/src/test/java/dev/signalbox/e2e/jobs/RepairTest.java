package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shared;
import dev.signalbox.e2e.support.TestServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixing a failed run and continuing it, through the command line. */
@Tag("slow")
class RepairTest {
  @RegisterExtension static final Shared<TestServer> SHARED = Shared.server();

  private static final String FROM = "--from=2020-01-01";
  private static final String TO = "--to=2022-06-01";

  @TempDir Path temp;

  private ClusterClient cli;

  @BeforeEach
  void connect() throws Exception {
    cli = new ClusterClient(SHARED.get().address(), temp);
  }

  private void apply(String name, String job) throws Exception {
    Files.writeString(temp.resolve(name + ".yaml"), job);
    cli.succeeds("job", "apply", name + ".yaml");
  }

  private Run latest(String job) throws Exception {
    return SHARED.get().api().get(GetRequest.newBuilder().setRun(job).build());
  }

  private List<String> unresolved(String job) throws Exception {
    ListRequest request = ListRequest.newBuilder().setName(job).setUnresolved(true).build();
    return SHARED.get().api().list(request).getRunsList().stream().map(Run::getId).toList();
  }

  @Test
  void aRunContinuesWithTheCorrectedJob() throws Exception {
    String job =
        """
        assets: [load.sh]
        tasks:
          extract: {script: 'echo >>extracted; echo 1,2 >rows; echo n=2 >>$SIGNALBOX_VALUES', artifacts: rows}
          load: {needs: extract, command: [sh, load.sh, '${tasks.extract.n}']}
        """;
    Files.writeString(temp.resolve("load.sh"), "echo broken; exit 1");
    apply("repair-latest", job);
    cli.fails("run", "repair-latest");
    String first = latest("repair-latest").getId();
    Files.writeString(temp.resolve("load.sh"), "echo $1 rows: $(cat rows)");
    apply("repair-latest", job);

    Launcher.Result old = cli.run("retry", first, "--failed");
    assertThat(old.out()).isEqualTo("broken\n");
    assertThat(old.err()).contains("the job now has version 2");
    String second = latest("repair-latest").getId();
    assertThat(unresolved("repair-latest")).containsExactly(second);

    assertThat(cli.succeeds("retry", second, "--failed", "--latest", "--dry-run"))
        .contains("with version 2", "runs: load", "reuses: extract", "- echo broken; exit 1");
    assertThat(cli.succeeds("retry", second, "--failed", "--latest")).isEqualTo("2 rows: 1,2\n");
    Run repair = latest("repair-latest");
    assertThat(repair.getTasks(0).getReusedFrom()).isEqualTo(first);
    assertThat(temp.resolve("extracted")).hasContent("\n");
    assertThat(unresolved("repair-latest")).isEmpty();
    assertThat(cli.succeeds("status", first)).contains("repaired by " + repair.getId());
    assertThat(cli.fails("logs", repair.getId(), "extract")).contains("reused from " + first);
  }

  @Test
  void aRunKeepsItsAssetsAfterItsVersionIsGone() throws Exception {
    var jobs = JobServiceGrpc.newBlockingStub(SHARED.get().api().getChannel());
    for (int version = 1; version <= JobRegistry.VERSIONS_MAX + 1; version++) {
      String text =
          "name: repair-assets\nassets: {a.sh: 'echo %d; test -e %s/ok'}\nscript: sh a.sh"
              .formatted(version, temp);
      jobs.apply(
          ApplyJobsRequest.newBuilder()
              .addDocuments(JobDocument.newBuilder().setText(text))
              .build());
      if (version == 1) {
        cli.fails("run", "repair-assets");
      }
    }
    Files.createFile(temp.resolve("ok"));
    assertThat(cli.succeeds("retry", "repair-assets", "--failed")).isEqualTo("1\n");
  }

  @Test
  void oneTaskRunsAloneUnlessItNeedsAnOutput() throws Exception {
    apply(
        "repair-alone",
        """
        tasks:
          extract: {script: 'echo extract; echo n=2 >>$SIGNALBOX_VALUES'}
          load: {needs: extract, command: [echo, '${tasks.extract.n}']}
          report: {needs: load, script: echo report}
        """);
    assertThat(cli.succeeds("run", "repair-alone", "--task", "report")).isEqualTo("report\n");
    assertThat(latest("repair-alone").getPartial()).isTrue();
    assertThat(cli.fails("run", "repair-alone", "--task", "load"))
        .contains("reads tasks.extract.n");
    assertThat(cli.fails("run", "repair-alone", "--task", "lod")).contains("has no task", "load");
  }

  @Test
  void aBackfillRunsOnlyTheMissingOrFailedTimes() throws Exception {
    apply(
        "repair-backfill",
        """
        schedule: "0 3 1 1 *"
        params: {code: 0}
        script: exit $SIGNALBOX_PARAM_code
        """);
    cli.succeeds("run", "repair-backfill", "-p", "tick=2020-01-01");
    backfill("--from", "2021-01-01", "--to", "2021-01-01", "-p", "code=1");
    Await.until("the run fails", () -> unresolved("repair-backfill").size() == 1);

    assertThat(backfill(FROM, TO, "--dry-run"))
        .containsSubsequence("SUCCEEDED", "FAILED", "none", "3 runs");
    assertThat(backfill(FROM, TO, "--dry-run", "--only", "missing"))
        .contains("none", "1 run of")
        .doesNotContain("FAILED");
    assertThat(backfill(FROM, TO, "--only", "failed")).contains("for 1 past");
    Await.until("it is repaired", () -> latest("repair-backfill").getState().equals("SUCCEEDED"));
    assertThat(unresolved("repair-backfill")).isEmpty();
    assertThat(backfill(FROM, TO, "--only", "failed")).contains("nothing started");
    assertThat(cli.fails("backfill", "repair-backfill", "--from", "2020-01-01", "-p", "cod=1"))
        .contains("no parameter");
    cli.succeeds("job", "delete", "repair-backfill");
  }

  private String backfill(String... options) throws Exception {
    return cli.succeeds(
        Stream.concat(Stream.of("backfill", "repair-backfill"), Stream.of(options))
            .toArray(String[]::new));
  }

  @Test
  void nestedJobsThatShareADirectoryCannotReadEachOthersFiles() throws Exception {
    apply(
        "repair-region",
        """
        params: {region: {type: text}}
        tasks:
          fetch: {script: 'mkdir -p out; echo $SIGNALBOX_PARAM_region >out/rows', artifacts: out}
          load: {needs: fetch, script: cat out/rows}
        """);
    apply(
        "repair-regions",
        "tasks: {each: {for-each: [a, b], job: repair-region, params: {region: '${each}'}}}");
    assertThat(cli.fails("run", "repair-regions")).contains("SB-FILE-409", "runs in parallel");
  }

  @Test
  void anEventStartsAJobOrSaysWhyNot() throws Exception {
    apply(
        "repair-event",
        """
        on: {event: repair, if: 'params.size > params.min || params.force == "yes"'}
        params: {min: 10}
        script: 'true'
        """);
    assertThat(cli.succeeds("event", "send", "repair", "-p", "force=yes"))
        .startsWith("repair-event: r");
    assertThat(cli.succeeds("event", "send", "repair", "-p", "size=11"))
        .startsWith("repair-event: r");
    assertThat(cli.run("event", "send", "repair", "-p", "size=1").err())
        .contains("its condition is false");
    Launcher.Result unreadable = cli.run("event", "send", "repair", "-p", "size=1,000");
    assertThat(unreadable.exitCode()).isEqualTo(1);
    assertThat(unreadable.out()).contains("cannot be evaluated");
  }

  @Test
  void aSecretIsReadAsEditorsSaveItAndNeverChangesAnOutput() throws Exception {
    Files.writeString(
        temp.resolve("password"), "\ufeffanalytics\r\n\r\n", StandardCharsets.UTF_16LE);
    cli.succeeds("secret", "set", "repair-user", "--from-file", "password");
    Files.writeString(
        temp.resolve("job.yaml"),
        "secrets: [repair-user]\nscript: echo ${#REPAIR_USER}; echo dir=exports/analytics >>$SIGNALBOX_VALUES");
    Launcher.Result run = cli.run("run", "job.yaml");
    assertThat(run.out()).isEqualTo("9\n");
    assertThat(run.err())
        .contains("the output \"dir\" contains the value of a secret")
        .doesNotContain("analytics");

    Files.writeString(temp.resolve("password"), "pin \n");
    assertThat(cli.run("secret", "set", "repair-user", "--from-file", "password").err())
        .contains("white space", "is not masked");
    cli.succeeds("secret", "delete", "repair-user");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "echo $D >g; echo f=g >>$SIGNALBOX_VALUES'",
        "rm -rf o; mkdir o; echo $D >o/$D; echo f=o/* >>$SIGNALBOX_VALUES', artifacts: o"
      })
  void aRetryDoesNotReadTheFilesOfALaterRun(String producer) throws Exception {
    apply(
        "repair-shared",
        """
    params: {d: mon}
    tasks:
      a: {env: {D: '${params.d}'}, script: '%s}
      b: {needs: a, env: {F: '${tasks.a.f}'}, script: 'cat $F; exit 1'}
    """
            .formatted(producer));
    cli.fails("run", "repair-shared");
    String monday = latest("repair-shared").getId();
    assertThat(cli.run("retry", monday, "--failed").out()).isEqualTo("mon\n");
    cli.fails("run", "repair-shared", "-p", "d=tue");
    assertThat(cli.fails("retry", monday, "--failed")).contains("SB-FILE-409");
  }

  @Test
  void aRetryKeepsItsDefaultsAndRepairsOnlyItsOwnTime() throws Exception {
    String job =
        "schedule: '0 3 1 1 *'\nparams: {d: %s}\ntasks: {a: {script: 'true'}, b: {needs: a, script: '%s'}}";
    apply("repair-defaults", job.formatted("mon", "exit 1"));
    cli.fails("run", "repair-defaults", "-p", "tick=2020-01-01");
    String failed = latest("repair-defaults").getId();
    apply("repair-defaults", job.formatted("tue", "echo $SIGNALBOX_PARAM_d"));
    assertThat(cli.succeeds("retry", failed, "--failed", "--latest", "-p", "tick=2021-01-01"))
        .isEqualTo("mon\n");
    assertThat(unresolved("repair-defaults")).containsExactly(failed);
  }

  @Test
  void aRetrySaysThatANestedJobHasChanged() throws Exception {
    apply("repair-inner", "script: exit 1");
    apply("repair-outer", "tasks: {a: {job: repair-inner}}");
    cli.fails("run", "repair-outer");
    apply("repair-inner", "script: echo fixed");
    assertThat(cli.fails("retry", "repair-outer", "--failed"))
        .contains("nested jobs have changed: repair-inner");
    assertThat(cli.succeeds("retry", "repair-outer", "--failed", "--latest"))
        .isEqualTo("a.repair-inner | fixed\n");
  }
}
