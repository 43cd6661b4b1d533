package dev.signalbox.cli.command;

import static dev.signalbox.api.v1.JobStatus.Code.CANCELLED;
import static dev.signalbox.api.v1.JobStatus.Code.FAILED;
import static dev.signalbox.api.v1.JobStatus.Code.RUNNING;
import static dev.signalbox.api.v1.JobStatus.Code.SUCCEEDED;
import static dev.signalbox.cli.Responses.err;
import static dev.signalbox.cli.Responses.head;
import static dev.signalbox.cli.Responses.nothing;
import static dev.signalbox.cli.Responses.out;
import static dev.signalbox.cli.Responses.partial;
import static dev.signalbox.cli.Responses.row;
import static dev.signalbox.cli.Responses.state;
import static dev.signalbox.cli.Responses.statementEnd;
import static dev.signalbox.cli.Responses.unterminated;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Response;
import dev.signalbox.cli.Sessions;
import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.WorkerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RunCommandTest extends ServerFixture {
  @Test
  @Tag("slow")
  void sqlFileBecomesAJobOfOneTaskThatRunsInTheFilesDirectory() throws IOException {
    Path file = Files.createDirectories(directory.resolve("sub")).resolve("weather.sql");
    Files.writeString(file, "select 1;");
    server.here(directory).page(SUCCEEDED);
    var ended = sessions.run("run", "sub/weather.sql", "-p", "day=x=y", "--timeout", "1m");
    assertThat(ended.code()).as(ended.err()).isZero();
    var spec = server.submitted().getFirst().getSpec();
    assertThat(spec.getName()).isEqualTo("weather");
    assertThat(server.submitted().getFirst().getTimeout().getSeconds()).isEqualTo(60);
    assertThat(spec.getTasks(0).getName()).isEqualTo("weather");
    assertThat(spec.getTasks(0).getSql().getText()).isEqualTo("select 1;");
    assertThat(spec.getTasks(0).getWorkdir()).isEqualTo(directory.resolve("sub").toString());
    assertThat(server.submitted().getFirst().getParamsMap()).containsEntry("day", "x=y");
  }

  @Test
  @Tag("slow")
  void commandKeepsItsArgumentsAsTheyAre() throws IOException {
    server.here(directory).page(SUCCEEDED);
    var ended =
        sessions.run(
            "run",
            "--retries",
            "2",
            "--runs-on",
            "gpu,disk=ssd",
            "--",
            "/bin/echo",
            "--json",
            "a b",
            "-p",
            "");
    assertThat(ended.code()).as(ended.err()).isZero();
    var task = server.submitted().getFirst().getSpec().getTasks(0);
    assertThat(task.getName()).isEqualTo("echo");
    assertThat(task.getCommand().getArgvList())
        .containsExactly("/bin/echo", "--json", "a b", "-p", "");
    assertThat(task.getRetry().getCount()).isEqualTo(2);
    assertThat(task.getRunsOnList()).containsExactly("gpu", "disk=ssd");
    assertThat(task.getWorkdir()).isEqualTo(directory.toString());
  }

  @Test
  void localDirectoryIsNotSentToATunnelledServer() {
    server.dataDir("/srv/elsewhere").page(SUCCEEDED);
    assertThat(sessions.run("run", "--", "true").code()).isZero();
    assertThat(server.submitted().getFirst().getSpec().getTasks(0).getWorkdir()).isEmpty();
  }

  @Test
  void quietPrintsNothingUnlessTheRunFails() {
    server.page(SUCCEEDED);
    assertThat(sessions.run("run", "--quiet", "--", "true"))
        .isEqualTo(new Sessions.Ended(0, "", ""));
  }

  @Test
  void submissionWithLostResponseIsResentWithTheSameRequestId() {
    server.page(SUCCEEDED).loseAnswers(1);
    var ended = sessions.run("run", "--", "true");
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(server.submitted()).hasSize(2);
    assertThat(server.submitted().getFirst()).isEqualTo(server.submitted().getLast());
    assertThat(server.submitted().getFirst().getRequestId()).startsWith("cli-");
  }

  @Test
  void outputOfASingleTaskIsExact() {
    server
        .page(
            RUNNING,
            state("echo", 0, "RUNNING", 1),
            out("echo", "one"),
            err("echo", "warning"),
            partial("echo", "tw"),
            partial("echo", "o"))
        .page(SUCCEEDED, out("echo", ""), unterminated("echo", "three"));
    var ended = sessions.run("run", "--", "echo");
    assertThat(ended.out()).isEqualTo("one\ntwo\nthree");
    assertThat(ended.err()).contains("12:00:01 echo RUNNING\n", "warning\n", "r1 SUCCEEDED in ");
  }

  @Test
  void linesOfSeveralTasksAreCompleteAndPrefixed() throws IOException {
    Files.writeString(
        directory.resolve("job.yaml"),
        "tasks:\n  a: {command: [x]}\n  long: {command: [y], needs: a}\n");
    server.page(SUCCEEDED, partial("a", "o"), out("long", "two"), out("a", "ne"));
    var ended = sessions.run("run", "job.yaml");
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(ended.out()).isEqualTo("long | two\na    | one\n");
  }

  @Test
  void consecutiveStatementsWithoutRowsShareOneLine() throws IOException {
    Files.writeString(directory.resolve("q.sql"), "x");
    server
        .page(RUNNING, statementEnd("q", 1), statementEnd("q", 1), statementEnd("q", 3))
        .page(RUNNING, statementEnd("q", -1), head("q", "n"), row("q", 7), statementEnd("q", 1))
        .page(SUCCEEDED, statementEnd("q", 0));
    var ended = sessions.run("run", "q.sql");
    assertThat(ended.err())
        .containsSubsequence(
            "\n4 statements done, 5 rows changed (0.00 s)\n", "statement 1 done (0.00 s)\n")
        .doesNotContain("statement 1 done, ");
  }

  @Test
  void queryPlanIsPrintedVerbatim() throws IOException {
    Files.writeString(directory.resolve("q.sql"), "x");
    server.page(
        SUCCEEDED,
        head("q", "explain_key", "explain_value"),
        row("q", "physical_plan", "┌────┐\n│SCAN│\n└────┘\n"),
        statementEnd("q", 1));
    assertThat(sessions.run("run", "q.sql").out()).startsWith("┌────┐\n│SCAN│\n└────┘\n(1 row, ");
  }

  @Test
  void machineReadableResultsAreAloneOnStdout() throws IOException {
    Files.writeString(directory.resolve("q.sql"), "select 1");
    server
        .page(RUNNING, out("q", "a log line"), head("q", "city", "days"), row("q", "Seattle", 365))
        .page(SUCCEEDED, row("q", "a,b", nothing()), statementEnd("q", 2), statementEnd("q", -1));
    var ended = sessions.run("run", "q.sql", "--output", "csv");
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(ended.out()).isEqualTo("city,days\nSeattle,365\n\"a,b\",\n");
    assertThat(ended.err()).contains("a log line\n", "r1 SUCCEEDED in ");
  }

  @Test
  void machineReadableOutputHasOnlyTheLastAttemptsRows() throws IOException {
    Files.writeString(
        directory.resolve("job.yaml"),
        "tasks:\n  q: {sql: select 1, retries: {count: 2, delay: 1s}}\n");
    server
        .page(RUNNING, state("q", 1, "ASSIGNED", 1), head("q", "n"), row("q", 1), row("q", 2))
        .page(RUNNING, state("q", 1, "FAILED", 2), state("q", 2, "ASSIGNED", 3))
        .page(RUNNING, again(head("q", "n")), again(row("q", 3)), again(statementEnd("q", 1)))
        .page(SUCCEEDED, state("q", 2, "SUCCEEDED", 4));
    var ended = sessions.run("run", "job.yaml", "--output", "jsonl");
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(ended.out()).isEqualTo("{\"n\":3}\n");
  }

  @Test
  void rowsOfACancelledLastAttemptArePrinted() throws IOException {
    Files.writeString(directory.resolve("job.yaml"), "tasks:\n  q: {sql: select 1, retries: 2}\n");
    server
        .page(RUNNING, state("q", 1, "ASSIGNED", 1), head("q", "n"), row("q", 1))
        .page(CANCELLED, state("q", 1, "CANCELLED", 2));
    assertThat(sessions.run("run", "job.yaml", "-o", "csv").out()).isEqualTo("n\n1\n");
  }

  @Test
  void rowsReplayedByAnAdoptedPodAreSkipped() throws IOException {
    Files.writeString(directory.resolve("q.sql"), "select 1");
    Response.Builder lost = state("q", 1, "LOST", 2).toBuilder();
    lost.getStatusBuilder().setMessage(Adoption.handedOver(new WorkerId("n1")).message());
    server
        .page(RUNNING, head("q", "n"), row("q", 1), lost.build(), again(head("q", "n")))
        .page(SUCCEEDED, again(row("q", 1)), again(row("q", 2)), again(statementEnd("q", 2)));
    assertThat(sessions.run("run", "q.sql", "-o", "csv").out()).isEqualTo("n\n1\n2\n");
  }

  /** Returns a copy of the response for attempt 2. */
  private static Response again(Response response) {
    return response.toBuilder().setAttempt(2).build();
  }

  @Test
  void limitAppliesPerResultAndReportsOmittedRows() throws IOException {
    Files.writeString(directory.resolve("q.sql"), "select 1");
    server
        .page(RUNNING, head("q", "n"), row("q", 1), row("q", 2), row("q", 3))
        .page(SUCCEEDED, statementEnd("q", 3));
    var ended = sessions.run("run", "q.sql", "--output", "jsonl", "--limit", "1");
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(ended.out()).isEqualTo("{\"n\":1}\n");
    assertThat(ended.err()).contains("2 rows omitted because of --limit 1");
  }

  @Test
  void tablesCanBeLimitedToo() throws IOException {
    Files.writeString(directory.resolve("q.sql"), "select 1");
    server.page(SUCCEEDED, head("q", "n"), row("q", 1), row("q", 2), statementEnd("q", 2));
    assertThat(sessions.run("run", "q.sql", "--limit", "1").out())
        .isEqualTo("n\n─\n1\n… 1 more row (see --limit, --output)\n(2 rows, 0.00 s)\n");
  }

  @Test
  void concurrentResultsOfSeveralTasksAreRejectedForCsv() throws IOException {
    Files.writeString(
        directory.resolve("job.yaml"), "tasks:\n  a: {sql: select 1}\n  b: {sql: select 2}\n");
    server.page(SUCCEEDED, head("a", "n"), head("b", "n"), row("b", 1), row("a", 1));
    var ended = sessions.run("run", "job.yaml", "-o", "csv");
    assertThat(ended.code()).isEqualTo(2);
    assertThat(ended.err()).contains("SB-CLI-410: results of a and b arrive concurrently");
  }

  @Test
  void invalidOrConflictingOutputOptionsAreRejectedBeforeSubmission() throws IOException {
    Files.writeString(directory.resolve("q.sql"), "select 1");
    assertThat(sessions.run("run", "q.sql", "-o", "xml").err())
        .contains(
            "SB-CLI-402: invalid value \"xml\" for --output; expected one of table, csv,"
                + " spreadsheet, json, jsonl, arrow");
    assertThat(sessions.run("run", "q.sql", "-o", "csv", "--json").code()).isEqualTo(2);
    assertThat(sessions.run("run", "q.sql", "--limit", "-1").code()).isEqualTo(2);
    assertThat(server.submitted()).isEmpty();
  }

  @Test
  void resultsAreTables() throws IOException {
    Files.writeString(directory.resolve("q.sql"), "select 1");
    server.page(
        SUCCEEDED,
        head("q", "city", "days", "rain"),
        row("q", "Seattle", 365, 1.5),
        row("q", "東京", 1, nothing()),
        statementEnd("q", 2));
    var ended = sessions.run("run", "q.sql");
    assertThat(ended.out())
        .isEqualTo(
            """
            city     days  rain
            ───────  ────  ────
            Seattle   365   1.5
            東京        1  NULL
            (2 rows, 0.00 s)
            """);
  }

  @Test
  void onlyAHundredRowsAreShown() throws IOException {
    Files.writeString(directory.resolve("q.sql"), "select 1");
    var rows = new java.util.ArrayList<dev.signalbox.api.v1.Response>();
    rows.add(head("q", "n"));
    for (int i = 1; i <= 150; i++) {
      rows.add(row("q", i));
    }
    rows.add(statementEnd("q", 150));
    server.page(SUCCEEDED, rows.toArray(dev.signalbox.api.v1.Response[]::new));
    var ended = sessions.run("run", "q.sql");
    assertThat(ended.out()).contains("\n100\n… 50 more rows (see --limit, --output)\n(150 rows");
    assertThat(ended.out()).doesNotContain("101");
  }

  @Test
  void failedRunExitsWithCodeOneAndSuggestsNextSteps() {
    server.page(FAILED, state("false", 0, "FAILED", 2));
    var ended = sessions.run("run", "--", "false");
    assertThat(ended.code()).isEqualTo(1);
    assertThat(ended.err()).contains("r1 FAILED in", "signalbox logs r1");
    String address = server.address();
    assertThat(sessions.run("run", "--server", address, "--", "false").err())
        .contains("signalbox logs --server " + address + " r1");
  }

  @Test
  void failureReasonIsPrintedOnce() {
    server.page(
        FAILED,
        state("load", 1, "RUNNING", 1),
        because(state("load", 1, "FAILED", 2), "exit code 3"),
        state("load", 2, "RUNNING", 2),
        because(state("load", 2, "FAILED", 3), "exit code 3"),
        because(state("load", 0, "FAILED", 3), "exit code 3"),
        because(state("", 0, "FAILED", 3), "task load: exit code 3"));
    assertThat(sessions.run("run", "--", "load").err())
        .contains(
            "12:00:02 load attempt 1 FAILED: exit code 3\n",
            """
            12:00:03 load attempt 2 FAILED: exit code 3
            12:00:03 load FAILED
            12:00:03 run FAILED
            """);
  }

  private static dev.signalbox.api.v1.Response because(
      dev.signalbox.api.v1.Response state, String reason) {
    var change = state.getStatus().toBuilder().setMessage(reason);
    return state.toBuilder().setStatus(change).build();
  }

  @Test
  void jsonPrintsOnePagePerLine() {
    server.page(RUNNING, out("echo", "one")).page(SUCCEEDED);
    var ended = sessions.run("run", "--json", "--", "echo");
    assertThat(ended.out().lines())
        .hasSize(2)
        .allMatch(line -> line.startsWith("{\"jobStatus\":{\"code\":\""))
        .last()
        .asString()
        .contains("\"responses\":[]", "\"token\":\"t2\"", "\"end\":true");
  }

  @Test
  void followingContinuesAfterAServerRestart() throws Exception {
    var ended = acrossARestart("run", "--", "echo");
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(ended.out().lines()).hasSize(200).doesNotHaveDuplicates();
  }

  @Test
  void quietRunDoesNotReportARestart() throws Exception {
    assertThat(acrossARestart("run", "--quiet", "--", "echo"))
        .isEqualTo(new Sessions.Ended(0, "", ""));
  }

  private Sessions.Ended acrossARestart(String... line) throws InterruptedException {
    for (int i = 0; i < 200; i++) {
      server.page(RUNNING, out("echo", "line " + i));
    }
    server.page(SUCCEEDED);
    var restarting =
        Thread.ofPlatform()
            .start(
                () -> {
                  try {
                    while (server.fetches() == 0) {
                      Thread.sleep(1);
                    }
                    server.restart(400);
                  } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                  }
                });
    var ended = sessions.run(line);
    restarting.join();
    return ended;
  }
}
