package dev.signalbox.e2e.ui;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.SupervisorProcesses;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code signalbox ui} with the on-demand local server. */
@Tag("slow")
final class LocalUiTest {
  @TempDir private Path temp;

  @Test
  void itStartsTheServerAndKeepsItAtTheSameAddress() throws Exception {
    Path data = temp.resolve("data");
    Path out = temp.resolve("out");
    Path err = temp.resolve("err");
    Process ui = Launcher.start(out, err, "ui", "--no-open", "--data-dir", data.toString());
    try (HttpClient client = HttpClient.newHttpClient()) {
      Await.until("it waits", () -> Files.readString(err).contains("Ctrl-C") || !ui.isAlive());
      String url = Files.readString(out).strip();
      assertThat(url).as(Files.readString(err)).matches("http://127.0.0.1:[0-9]+/ui/");
      String ready = " ui=" + url + " ";

      stopServer(data);
      Path log = data.resolve("log/server.log");
      Await.until(
          "the server is back",
          () ->
              Files.readAllLines(log).stream().filter(line -> line.startsWith("ready ")).count()
                  == 2);
      assertThat(Files.readAllLines(log))
          .filteredOn(line -> line.startsWith("ready "))
          .allMatch(line -> line.contains(ready));
      HttpRequest options =
          HttpRequest.newBuilder(URI.create(url).resolve("../v1/auth/options")).build();
      HttpResponse<String> response = client.send(options, HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).isEqualTo(200);
      assertThat(response.body()).doesNotContain("true");

      Path job =
          Files.writeString(
              temp.resolve("job.yaml"), "namespace: team-a\nname: nightly\nscript: exit\n");
      assertThat(
              Launcher.run("job", "apply", job.toString(), "--data-dir", data.toString())
                  .exitCode())
          .isZero();
      ui.destroyForcibly().waitFor();
      assertThat(firstLine(data, "ui", "nightly", "-n", "team-a"))
          .isEqualTo(url + "jobs/team-a/nightly");
    } finally {
      ui.destroyForcibly().waitFor();
      stopServer(data);
      SupervisorProcesses.kill(data);
    }
  }

  private String firstLine(Path data, String... arguments) throws Exception {
    Path out = temp.resolve("second.out");
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--no-open", "--data-dir", data.toString()));
    Process ui = Launcher.start(out, temp.resolve("second.err"), all.toArray(String[]::new));
    try {
      Await.until("it prints", () -> Files.readString(out).endsWith("\n") || !ui.isAlive());
      return Files.readString(out).strip();
    } finally {
      ui.destroyForcibly().waitFor();
    }
  }

  private static void stopServer(Path data) throws Exception {
    long pid = Long.parseLong(Files.readString(data.resolve("server.pid")).strip());
    for (ProcessHandle server : ProcessHandle.of(pid).stream().toList()) {
      server.destroy();
      server.onExit().get();
    }
  }
}
