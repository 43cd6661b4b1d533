package dev.signalbox.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that older releases' options and output still work, as do calls to older servers. */
class CompatibilityTest extends ServerFixture {
  @BeforeEach
  void writeFiles() throws IOException {
    Files.writeString(directory.resolve("a.sql"), "select 1");
    Files.writeString(
        directory.resolve("a.yaml"),
        """
        timeout: 1h
        params: {day: monday}
        tasks:
          load: {sql: select 1, parallel: true, retry: statement, retries: {count: 2, delay: 1s}}
          send: {command: [mail, x], needs: load, env: {A: b}, timeout: 5s, limits: {cpu: 2s}}
        """);
  }

  @ParameterizedTest
  @ValueSource(strings = {"submit a.sql --parallel", "submit a.yaml", "validate a.yaml"})
  void parallelIsAcceptedWithANotice(String line) {
    var ended = sessions.run(line.split(" "));
    assertThat(ended.code()).isZero();
    assertThat(ended.err()).containsOnlyOnce("has no effect: statements run in order");
  }

  @ParameterizedTest
  @CsvSource({
    "/spec/name, a",
    "/spec/timeout, 3600s",
    "/spec/params/day, monday",
    "/spec/tasks/0/sql/parallel, true",
    "/spec/tasks/0/sql/retryStatement, true",
    "/spec/tasks/0/retry/delay, 1s",
    "/spec/tasks/1/command/argv/1, x",
    "/spec/tasks/1/needs/0, load",
    "/spec/tasks/1/env/A, b",
    "/spec/tasks/1/timeout, 5s",
    "/spec/tasks/1/limits/cpuSeconds, 2",
    "/job/tasks/load/parallel, true",
    "/job/tasks/load/retry, statement"
  })
  void validateHasBothSpecAndJob(String pointer, String value) throws IOException {
    String json = sessions.run("validate", "a.yaml", "--json").out();
    assertThat(new ObjectMapper().readTree(json).at(pointer).asText()).isEqualTo(value);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "submit a.sql --timeout 1s",
        "submit a.sql --queue etl",
        "submit a.sql --name other",
        "submit a.sql --runs-on gpu",
        "run --input -- cat",
        "list --namespace team",
        "job list"
      })
  void requestsThatAnOldServerWouldPartlyIgnoreAreNotSent(String line) {
    server.firstRelease();
    assertTooOld(line);
    assertThat(server.submitted()).isEmpty();
    assertThat(server.listed()).isEmpty();
  }

  @Test
  void anOldServerRunsWhatItSupports() {
    server.firstRelease();
    assertThat(sessions.run("submit", "a.sql", "--parallel").code()).isZero();
    assertThat(server.submitted().getFirst().getSpec().getTasks(0).getSql().getParallel()).isTrue();
  }

  @Test
  void anInvalidArgumentIsBlamedOnOldServersOnly() {
    server.rejectRuns(Status.INVALID_ARGUMENT.withDescription("SB-SPEC-400: spec: it is missing"));
    assertThat(sessions.run("submit", "a.yaml").err())
        .contains("SB-SPEC-400")
        .doesNotContain("too old");
    server.firstRelease();
    assertTooOld("submit a.yaml");
  }

  @Test
  void aKeyThatOnlyTheClientKnowsMeansAnOldServer() {
    server.rejectRuns(Status.INVALID_ARGUMENT.withDescription("SB-JOB-401: unknown key \"retry\""));
    assertTooOld("submit a.yaml");
  }

  private void assertTooOld(String line) {
    var ended = sessions.run(line.split(" "));
    assertThat(ended.err()).contains("SB-CLI-426", "too old", "Upgrade and restart the server");
    assertThat(ended.code()).isEqualTo(2);
  }
}
