package dev.signalbox.e2e.projects;

import static dev.signalbox.e2e.projects.Project.task;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.Task;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
import dev.signalbox.e2e.support.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the tutorials against three servers that share no disk. */
@Tag("slow")
@Tag("dbt")
@Timeout(1200)
class ProjectTutorialTest {
  @TempDir Path temp;

  @Test
  void aBrokenModelIsFixedWithoutRepeatingTheExtract() throws Exception {
    try (Machines machines = Machines.create(temp, temp.resolve("laptop"))) {
      Path remote = machines.witness();
      provide(remote, "-r " + Launcher.root().resolve("examples/project/requirements.txt"));
      Machine server = startCluster(machines);

      assertThat(follow("project.md", machines))
          .containsPattern("\\[monthly_weather] .*ERROR creating")
          .endsWith("In 365 days, the wettest month had 284.5 mm of rain.\n");

      Run retry = server.api().get(GetRequest.newBuilder().setRun("prod/daily").build());
      assertThat(task(retry, "extract").getReusedFrom()).isNotEmpty().isEqualTo(retry.getRetryOf());
      assertThat(retry.getTasksList())
          .filteredOn(task -> task.getAttemptsCount() > 0)
          .extracting(Task::getName)
          .containsExactly(
              "models",
              "check",
              "report",
              "models.monthly_weather",
              "models.not_null_monthly_weather_rain_mm");
      assertThat(retry.getCommit())
          .isEqualTo(Files.readString(remote.resolve("weather.git/refs/heads/main")).strip());
      for (String file : List.of("dev.duckdb", "prod.duckdb")) {
        assertThat(machines.all())
            .filteredOn(each -> Files.exists(each.disk().resolve(file)))
            .hasSize(1);
      }
    }
  }

  @Test
  void aPythonJobIsDebuggedTestedAndDeployed() throws Exception {
    try (Machines machines = Machines.create(temp, temp.resolve("laptop"))) {
      provide(machines.witness(), "pandas pyarrow pytest");
      Machine server = startCluster(machines);

      assertThat(follow("python-project.md", machines))
          .containsSubsequence(
              "144 days of rain",
              "IndexError",
              "(Pdb)",
              "result:=162",
              "3 passed",
              "52 days of fog",
              "jobs/weather.py:4:1",
              "No module named 'panda'")
          .endsWith("failed\n");
      assertThat(
              server.api().get(GetRequest.newBuilder().setRun("prod/weather").build()).getCommit())
          .isNotEmpty();
    }
  }

  /** Gives uv and the wheels to everybody. The machines have only the system's Python. */
  private static void provide(Path remote, String requirements) throws Exception {
    Files.createSymbolicLink(remote.resolve("python3"), Path.of("/usr/bin/python3"));
    Shell.run(
            "cp \"$0\"/bin/uv \"$1\" && \"$0\"/bin/pip --python \"$1\"/python3 wheel -qw \"$1\"/wheels $2",
            Project.dbtEnvironment().toString(),
            remote.toString(),
            requirements)
        .orThrow();
  }

  /**
   * Starts the cluster. A directory shared by all machines stands in for the git host and the
   * Python package index.
   */
  private Machine startCluster(Machines machines) throws Exception {
    Path remote = machines.witness();
    Shell.run("git init --bare \"$0\"/weather.git", remote.toString()).orThrow();
    Files.writeString(
        remote.resolve("uv.toml"), "no-index = true\nfind-links = ['" + remote + "/wheels']");
    for (String name : List.of("m1", "m2", "m3")) {
      machines
          .add(name)
          .env("PATH", remote + ":/usr/bin:/bin")
          .env("HOME", "/disk")
          .succeeds(
              "mkdir -p /disk/.config/uv; cp \"$0\"/uv.toml /disk/.config/uv", remote.toString());
    }
    return machines.startCluster(machines.all()).getLast();
  }

  private String follow(String tutorial, Machines machines) throws Exception {
    Path remote = machines.witness();
    String commands =
        Pattern.compile("(?s)```sh\n(.*?)```")
            .matcher(Files.readString(Launcher.root().resolve("docs/guides/" + tutorial)))
            .results()
            .map(block -> block.group(1))
            .collect(Collectors.joining());
    Path config =
        Files.writeString(
            temp.resolve("gitconfig"), "[user]\nname = test\nemail = test@example.com\n");
    Path output = temp.resolve("tutorial.out");
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-exc", commands)
            .directory(temp.resolve("laptop").toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    shell
        .environment()
        .putAll(
            Map.of(
                "PATH",
                Launcher.root().resolve("bin") + ":" + remote + ":" + System.getenv("PATH"),
                "GIT_CONFIG_GLOBAL",
                config.toString(),
                "SIGNALBOX_SERVER",
                machines.cli().addresses(),
                "UV_CONFIG_FILE",
                remote + "/uv.toml",
                "UV_CACHE_DIR",
                temp + "/uv-cache",
                "REPOSITORY",
                "file://" + remote.resolve("weather.git"),
                "DATA",
                "/disk"));
    int exitCode = shell.start().waitFor();
    assertThat(exitCode).as(Files.readString(output)).isZero();
    return Files.readString(output);
  }
}
