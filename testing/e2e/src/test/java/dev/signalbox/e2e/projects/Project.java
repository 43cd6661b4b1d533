package dev.signalbox.e2e.projects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.DatasetInfo;
import dev.signalbox.api.v1.DatasetServiceGrpc;
import dev.signalbox.api.v1.GetDatasetRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.Task;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/** A project's directory, whose job runs on a server. */
public record Project(Path directory, TestServer server) {
  /** The environment with dbt and uv; its {@code wheels} stand in for a package index. */
  public static Path dbtEnvironment() throws Exception {
    Path environment = Launcher.root().resolve("testing/e2e/target/dbt");
    Process make =
        new ProcessBuilder(
                Launcher.root().resolve("testing/e2e/python/make-dbt").toString(),
                environment.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(make.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(make.waitFor()).as(output).isZero();
    return environment.toRealPath();
  }

  void write(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    Files.writeString(file, text);
  }

  ClusterClient cli() throws IOException {
    return new ClusterClient(server.address(), directory);
  }

  Run latest(String job) {
    return server.api().get(GetRequest.newBuilder().setRun(job).build());
  }

  Run awaitEnd(String job) throws Exception {
    Await.until(job + " has ended", Duration.ofMinutes(4), () -> latest(job).hasEndTime());
    return latest(job);
  }

  /** Runs the job with all files of the project. */
  Run run(String name, String job) throws Exception {
    write(name + ".yaml", "assets: {paths: [.]}\n" + job);
    cli().succeeds("submit", name + ".yaml");
    return awaitEnd(name);
  }

  static Task task(Run run, String name) {
    return run.getTasksList().stream()
        .filter(task -> task.getName().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + " is not in " + run));
  }

  DatasetInfo dataset(String name) {
    return server
        .stub(DatasetServiceGrpc::newBlockingStub)
        .get(GetDatasetRequest.newBuilder().setDataset(name).build());
  }
}
