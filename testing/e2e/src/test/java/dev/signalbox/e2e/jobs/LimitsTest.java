package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.TestServer;
import io.grpc.StatusRuntimeException;
import java.lang.reflect.Field;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests text size limits at, one byte below and one byte above each, with 1- to 4-byte characters.
 */
@Tag("slow")
class LimitsTest {
  private static final List<String> CHARACTERS = List.of("x", "é", "€", "😀");

  /** Builds a request whose tested text, or all texts together, has the given size in bytes. */
  private interface Filled {
    RunRequest of(IntFunction<String> text, int bytes);
  }

  private static final Map<String, Filled> BY_BOUND =
      Map.of(
          "PATH_BYTES_MAX",
          (text, bytes) -> {
            RunRequest.Builder request = Client.script("path", "true").toBuilder();
            request.getSpecBuilder().getTasksBuilder(0).setWorkdir("/" + text.apply(bytes - 1));
            return request.build();
          },
          "VALUE_BYTES_MAX",
          (text, bytes) -> {
            String value = text.apply(bytes);
            RunRequest.Builder request = Client.command("value", "true", value).toBuilder();
            request.getSpecBuilder().putParams("P", value).getTasksBuilder(0).putEnv("E", value);
            return request.build();
          },
          "PROGRAM_BYTES_MAX",
          (text, bytes) -> Client.script("program", "#" + text.apply(bytes - 1)),
          "SPEC_BYTES_MAX",
          LimitsTest::ofTextsTogether,
          "REQUEST_ID_BYTES_MAX",
          (text, bytes) ->
              Client.script("id", "true").toBuilder().setRequestId(text.apply(bytes)).build());

  @TempDir Path temp;

  @Test
  @Timeout(120)
  void textsAreAcceptedUpToTheirLimitWithoutBreakingLaterCalls() throws Exception {
    assertThat(bounds()).as("bounds that are tried").isEqualTo(BY_BOUND.keySet());
    try (TestServer server = TestServer.spawn(temp.resolve("data"));
        HttpClient http = HttpClient.newHttpClient()) {
      URI runs = URI.create("http://" + server.httpAddress() + "/v1/runs");
      for (Map.Entry<String, Filled> bound : BY_BOUND.entrySet()) {
        int most = Bounds.class.getField(bound.getKey()).getInt(null);
        for (String character : CHARACTERS) {
          for (int more = -1; more <= 1; more++) {
            RunRequest request = bound.getValue().of(bytes -> text(character, bytes), most + more);
            String what = bound.getKey() + " and " + more + " in " + character;
            assertAnswer(what, more > 0, overGrpc(server, request));
            assertAnswer(what, more > 0, overHttp(http, runs, request));
          }
        }
      }
      String after = server.api().run(Client.script("after", "echo fine")).getToken();
      assertThat(Client.fetchAll(server, after).last().getJobStatus().getCode())
          .isEqualTo(JobStatus.Code.SUCCEEDED);
    }
  }

  private static void assertAnswer(String what, boolean rejected, String rejection) {
    assertThat(rejection).as(what).matches(rejected ? "(?s).*SB-SPEC-400.*" : "");
  }

  private static Set<String> bounds() {
    return Stream.of(Bounds.class.getFields())
        .map(Field::getName)
        .filter(name -> name.endsWith("_BYTES_MAX"))
        .collect(Collectors.toSet());
  }

  private static String text(String character, int bytes) {
    int width = Bounds.bytes(character);
    return "x".repeat(bytes % width) + character.repeat(bytes / width);
  }

  private static RunRequest ofTextsTogether(IntFunction<String> text, int bytes) {
    RunRequest.Builder request = Client.script("all", "#").toBuilder();
    int rest = bytes;
    // Subtract the fixed overhead, as the server's size limit counts it: 40 bytes per task, and 4
    // bytes plus the length of each string. The three empty strings stand for the request id and
    // the for-each settings.
    rest -= 40;
    for (String small : List.of("all", "default", "main", "", "", "")) {
      rest -= small.length() + 4;
    }
    for (String name : List.of("a", "b", "c", "d", "e")) {
      request.putParams(name, text.apply(60_000));
      rest -= 60_000 + 4 + name.length() + 4;
    }
    request
        .getSpecBuilder()
        .getTasksBuilder(0)
        .getScriptBuilder()
        .setText("#" + text.apply(rest - 4 - 1));
    return request.build();
  }

  /** Returns the error, or an empty string if the request is accepted. */
  private static String overGrpc(TestServer server, RunRequest request) {
    try {
      return server.api().run(request).getToken().isEmpty() ? "no token" : "";
    } catch (StatusRuntimeException e) {
      return e.toString();
    }
  }

  private static String overHttp(HttpClient http, URI runs, RunRequest request) throws Exception {
    HttpRequest post =
        HttpRequest.newBuilder(runs)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(JsonFormat.printer().print(request)))
            .build();
    HttpResponse<String> answer = http.send(post, HttpResponse.BodyHandlers.ofString());
    return answer.statusCode() == 200 ? "" : answer.body();
  }
}
