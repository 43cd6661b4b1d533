package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.CliScript;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a copy of the example jobs directory, as a user would run it. */
@Tag("slow")
class ExampleJobsTest {
  @TempDir Path temp;
  private TestServer server;
  private Path jobs;

  @BeforeEach
  void start() throws Exception {
    server = TestServer.embedded(temp.resolve("data"));
    Path examples = Launcher.root().resolve("examples");
    jobs = Files.createDirectories(temp.resolve("work/jobs"));
    for (Path file : files(examples.resolve("jobs"))) {
      Files.copy(file, jobs.resolve(file.getFileName().toString()));
    }
    Files.copy(examples.resolve("seattle-weather.csv"), jobs.resolve("seattle-weather.csv"));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".yaml")).sorted().toList();
    }
  }

  private Shell.Result signalbox(String arguments) throws Exception {
    String line =
        "cd \"$0\"; SIGNALBOX_SERVER=%s %s %s"
            .formatted(server.address(), CliScript.path(), arguments);
    return Shell.run(line, temp.resolve("work").toString());
  }

  private String succeeding(String arguments) throws Exception {
    Shell.Result result = signalbox(arguments);
    assertThat(result.exitCode()).as(arguments + "\n" + result.output()).isZero();
    return result.output();
  }

  @Test
  void allAreAppliedRunAndChanged() throws Exception {
    assertThat(succeeding("job plan jobs")).contains("8 new");
    assertThat(succeeding("job apply jobs")).contains("8 new");
    for (Path file : files(jobs)) {
      String name = file.getFileName().toString().replace(".yaml", "");
      succeeding("run " + name);
      Files.writeString(file, Files.readString(file) + "# and more\n");
    }
    assertThat(succeeding("job plan jobs")).contains("+ # and more", "8 changed");
    assertThat(succeeding("job apply jobs")).contains("8 changed");
    assertThat(succeeding("job apply jobs")).contains("8 unchanged");
    assertThat(succeeding("run warmest-years")).contains("version 2", "the warmest was 2015");
  }

  @Test
  void theDailyPipelineReportsThoughItsComparisonFails() throws Exception {
    succeeding("job apply jobs");
    assertThat(succeeding("run daily-weather"))
        .contains(
            "46.7 mm of rain", "sun 187", "alone SKIPPED", "the report of 2014-03-05 is done");
    Shell.Result first = signalbox("run daily-weather -p day=2012-03-01");
    assertThat(first.exitCode()).isEqualTo(1);
    assertThat(first.output())
        .contains(
            "nothing to compare 2012-03-01 with",
            "warn SKIPPED",
            "the report of 2012-03-01 is done");
  }
}
