package dev.signalbox.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With {@code log.format: json}, standard error has nothing but JSON. */
@Tag("slow")
final class JsonLogTest {
  @TempDir Path temp;

  private static List<JsonNode> entries(String log) throws IOException {
    List<JsonNode> entries = new ArrayList<>();
    for (String line : log.lines().filter(each -> !each.startsWith("ready grpc=")).toList()) {
      entries.add(new ObjectMapper().readTree(line));
    }
    assertThat(entries).allMatch(entry -> entry.has("time") && entry.has("logger"));
    return entries;
  }

  @Test
  void aServersEntriesAndNoticesAreJson() throws Exception {
    TestServer.spawn(temp.resolve("data"), "--log.format", "json", "--worker.grace", "1s").close();
    assertThat(entries(Files.readString(temp.resolve("data.out"))))
        .anyMatch(entry -> entry.path("event").asText().equals("no-authentication"))
        .anyMatch(entry -> entry.path("message").asText().contains("worker.grace has no effect"));
  }

  @Test
  void aWorkersConfigurationErrorsAreJson() throws Exception {
    Launcher.Result result = Launcher.run("worker", "--log.format", "json", "--slots", "\"many");
    assertThat(result.exitCode()).isEqualTo(2);
    JsonNode error = entries(result.err()).getLast();
    assertThat(error.path("level").asText()).isEqualTo("ERROR");
    assertThat(error.path("message").asText()).contains("SB-CONFIG-002", "\"many");
  }
}
