package dev.signalbox.e2e.containers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.worker.engine.docker.DockerDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Imports a project of the Optimus orchestrator, and runs its jobs on a real Docker. */
@Tag("slow")
@Tag("docker")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(600)
class OptimusTest {
  /** One image for all plugins, whose programs print what Optimus would have given them. */
  private static final String PLUGINS =
      """
      mkdir -p image/bin image/opt
      cat >image/bin/python3 <<'END'
      #!/bin/sh
      echo "$INSTANCE_TYPE $INSTANCE_NAME from $DSTART $TABLE$PASSWORD"
      test "$INSTANCE_TYPE" = hook || test ! -f "$JOB_DIR/in/query.sql" || cat "$JOB_DIR/in/query.sql"
      END
      for hook in check predator transporter page; do cp image/bin/python3 image/opt/$hook; done
      printf '#!/bin/sh\\nexec sh "$@"\\n' >image/bin/bash
      chmod -R +x image
      docker create --name plugins busybox:test sh
      docker cp image/. plugins:/
      docker commit plugins plugins
      sed -n 's/^image: //p' "$project"/plugins/* | xargs -n 1 docker tag plugins
      """;

  private static final List<String> OTHER_JOBS =
      List.of(
          "sales/customers",
          "sales/report",
          "sales/monthly",
          "sales/hourly",
          "ops/export",
          "ops/archive",
          "ops/legacy");

  private static final String TICK = " -p tick=2026-03-02T03:00:00Z";

  @TempDir Path temp;

  private String environment = "";

  private String shell(String lines) throws Exception {
    Shell.Result result =
        Shell.run(
            "set -e; cd \"$0\"; project=$1; PATH=$2:$PATH\n" + environment + lines,
            temp.toString(),
            Launcher.root().resolve("extensions/importers/src/test/resources/optimus").toString(),
            Launcher.root().resolve("bin").toString());
    assertThat(result.exitCode()).as(lines + "\n" + result.output()).isZero();
    return result.output();
  }

  @Test
  void importedJobsRunWithTheirHooksInOrder() throws Exception {
    DockerDaemon docker = DockerDaemon.shared();
    List<String> told =
        shell("signalbox import optimus \"$project\" --into jobs --start 2099-01-01")
            .lines()
            .map(String::strip)
            .toList();
    List<String> options = new ArrayList<>(List.of("--docker.host", docker.host()));
    told.stream()
        .filter(line -> line.startsWith("alerts."))
        .forEach(line -> options.add("--" + line.split(" ", 2)[0] + "=http://127.0.0.1:1"));
    try (TestServer server =
        TestServer.spawn(temp.resolve("data"), options.toArray(String[]::new))) {
      environment =
          "export DOCKER_HOST=%s SIGNALBOX_SERVER=%s\n".formatted(docker.host(), server.address());
      shell(PLUGINS);
      for (String line : told) {
        if (line.startsWith("signalbox ")) {
          shell("echo a-password | " + line);
        }
      }
      openGate(server);
      assertThat(shell("signalbox job plan jobs")).contains("+ sales/daily_orders");
      shell("signalbox job apply jobs");
      runAll();
    }
  }

  /**
   * One imported job waits for a public URL to respond. Points it at the test server instead, so
   * that the wait succeeds offline.
   */
  private void openGate(TestServer server) throws Exception {
    Path file = temp.resolve("jobs/sales/report/report.yaml");
    Files.writeString(
        file,
        Files.readString(file)
            .replace(
                "https://example.org/gate?day=a+b",
                "http://" + server.httpAddress() + "/v1/server"));
  }

  private void runAll() throws Exception {
    assertThat(shell("signalbox run --timeout 1m sales/daily_orders" + TICK))
        .containsSubsequence(
            "hook check",
            "task bq2bq from 2026-03-01T00:00:00Z ***",
            "SELECT '2026-03-01T00:00:00Z', '2026-03-02', 'north', 'gs://shop data'",
            "hook predator",
            "hook transporter",
            "REPLACE_2026-03-01")
        .doesNotContain("hook page");
    assertThat(shell("signalbox status sales/daily_orders --assets assets/query.sql"))
        .startsWith("SELECT '2026-03-01T00:00:00Z'");
    assertThat(shell("signalbox run --timeout 1m ops/greet"))
        .containsSubsequence(
            "the pre hook",
            "it's a greeting from greet of shop/ops",
            "words of an asset",
            "the post hook")
        .doesNotContain("the fail hook");
    assertThat(
            shell(
                "signalbox backfill sales/daily_orders --from 2025-01-01 --to 2025-01-02"
                    + " --before-start --downstream --dry-run"))
        .contains("2025-01-02", "sales/report");
    for (String job : OTHER_JOBS) {
      shell("signalbox run --timeout 1m " + job + TICK);
    }
    // The import reported this job's plugin as unknown, so the job has no container.
    assertThat(shell("! signalbox run --timeout 5s ops/odd" + TICK)).contains("set a container");
  }
}
