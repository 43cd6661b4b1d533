package dev.signalbox.e2e.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.ArmadaGrpc;
import dev.signalbox.api.v1.ArmadaJobsQuery;
import dev.signalbox.api.v1.ArmadaJobsRequest;
import dev.signalbox.api.v1.ArmadaJobsResponse;
import dev.signalbox.armada.scripted.Events;
import dev.signalbox.armada.scripted.ScriptedArmada;
import dev.signalbox.armada.scripted.ScriptedJobs;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests Armada's released clients against a server that caches and relays for Armada. */
@Tag("slow")
class ArmadaTest {
  private static final int NO_PYTHON = 3;
  private static final List<String> TASKS = List.of("good", "bad", "stopped", "long", "either");

  @TempDir Path temp;

  private TestServer server(String name, ScriptedArmada armada, String... more) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("--armada.target", armada.address()));
    arguments.addAll(List.of(more));
    return TestServer.embedded(temp.resolve(name), arguments.toArray(String[]::new));
  }

  private static int storedJobs(TestServer server) throws SQLException {
    String url = "jdbc:sqlite:file:%s?mode=ro".formatted(server.dataDir().resolve("armada.db"));
    try (var connection = DriverManager.getConnection(url);
        var statement = connection.createStatement();
        var count = statement.executeQuery("SELECT count(*) FROM job")) {
      return count.getInt(1);
    }
  }

  @Test
  void cachedStatesSurviveAKillWhileArmadaIsDown() throws Exception {
    try (ScriptedArmada armada = ScriptedArmada.start();
        TestServer server = server("data", armada)) {
      server.restartAsProcess();
      armada.say("etl", "nightly", Events.succeeded("a"));
      armada.say("etl", "nightly", Events.failed("b", "exit code 3"));
      Await.until(
          "both jobs are known",
          () ->
              Launcher.run("armada", "status", "etl", "nightly", "--server", server.address())
                  .out()
                  .contains("1 FAILED, 1 SUCCEEDED"));
      Await.until("both jobs are stored", () -> storedJobs(server) == 2);
      armada.stop();
      server.kill();
      server.restart();
      ArmadaJobsRequest request =
          ArmadaJobsRequest.newBuilder()
              .addQueries(
                  ArmadaJobsQuery.newBuilder().setQueue("etl").setJobSet("nightly").addIds("b"))
              .build();
      ArmadaJobsResponse known = server.stub(ArmadaGrpc::newBlockingStub).getJobs(request);
      assertThat(known.getAnswers(0).getJobs(0).getReason()).isEqualTo("exit code 3");
    }
  }

  @Test
  void aJobSetIsFollowedToItsEndAndMissingDataIsReported() throws Exception {
    try (ScriptedArmada armada = ScriptedArmada.start();
        TestServer server = server("data", armada)) {
      armada.say("etl", "nightly", Events.succeeded("a"));
      armada.hold();
      armada.say("etl", "nightly", Events.running("b"));
      Path out = temp.resolve("follow.out");
      Path err = temp.resolve("follow.err");
      Process follow =
          Launcher.start(
              out,
              err,
              "armada",
              "status",
              "etl",
              "nightly",
              "--follow",
              "--json",
              "--server",
              server.address());
      // The CLI has received the finished job, and a warning that the job set is incomplete.
      Await.until("what is wrong is said", () -> Files.readString(err).contains("SB-ARMADA-504"));
      armada.release();
      armada.say("etl", "nightly", Events.succeeded("b"));
      assertThat(follow.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(follow.exitValue()).isZero();
      assertThat(Files.readAllLines(out).getLast()).contains("\"b\"", "SUCCEEDED");

      armada.stop();
      Launcher.Result unknown =
          Launcher.run(
              "armada", "status", "etl", "never-seen", "--json", "--server", server.address());
      assertThat(unknown.exitCode()).isEqualTo(3);
      assertThat(unknown.err()).contains("SB-ARMADA-504", "never-seen", "Connection refused");
      assertThat(unknown.out()).isEmpty();
    }
  }

  @Test
  void aPasswordThatIsNotThereIsNamedWithItsSetting() throws Exception {
    Launcher.Result start =
        Launcher.run(
            "server",
            "--data-dir",
            temp.resolve("data").toString(),
            "--listen",
            "127.0.0.1:0",
            "--http",
            "127.0.0.1:0",
            "--armada.target",
            "127.0.0.1:1",
            "--armada.user",
            "me",
            "--armada.password",
            "env:NOT_SET");
    assertThat(start.exitCode()).isEqualTo(1);
    assertThat(start.err())
        .contains("SB-ARMADA-403: armada.password: the server has no environment variable NOT_SET");
  }

  /**
   * Runs real DAGs configured as in docs/guides/armada.md. One of two servers is killed and
   * restarted; some tasks have only that server's address.
   */
  @Test
  @Timeout(600)
  @Tag("airflow")
  void airflowsTasksGoOnWhenTheirServerIsKilled() throws Exception {
    Path environments = install();
    List<ScriptedJobs.Submitted> jobs = new CopyOnWriteArrayList<>();
    CountDownLatch submitted = new CountDownLatch(2 * TASKS.size());
    try (ScriptedArmada armada = ScriptedArmada.start();
        TestServer first = server("first", armada, "--listen", TestServer.freeAddress());
        TestServer second = server("second", armada)) {
      first.restartAsProcess();
      armada
          .jobs()
          .onSubmit(
              job -> {
                begin(armada, job);
                jobs.add(job);
                submitted.countDown();
              });
      Map<String, String> addresses =
          Map.of(
              "ARMADA", armada.address(),
              "ONE_SERVER", first.address(),
              "TWO_SERVERS", "ipv4:" + first.address() + "," + second.address());
      try (Airflow old = airflow(environments, "old", addresses);
          Airflow today = airflow(environments, "today", addresses)) {
        assertThat(submitted.await(200, TimeUnit.SECONDS)).isTrue();
        for (ScriptedJobs.Submitted job : jobs) {
          Airflow airflow = job.queue().equals("old") ? old : today;
          // Wait until Airflow has the job id, or its task would submit a second job.
          Await.until(
              "Airflow knows the job of " + job,
              () -> airflow.log(job.set(), job.namespace()).contains(job.id()));
        }
        first.kill();
        jobs.stream()
            .filter(job -> List.of("long", "either").contains(job.namespace()))
            .forEach(job -> armada.say(job.queue(), job.set(), Events.succeeded(job.id())));
        // Keep the server down for longer than the built-in retries of Armada's Airflow operators.
        TimeUnit.SECONDS.sleep(10);
        for (Airflow airflow : List.of(old, today)) {
          Await.until("the other server is asked", () -> airflow.state("either").equals("success"));
        }
        first.restart();
        check(old, jobs.stream().filter(job -> job.queue().equals("old")).toList());
        check(today, jobs.stream().filter(job -> job.queue().equals("today")).toList());
      }
    }
  }

  /** Emits a job's first events. The job's namespace selects the outcome. */
  private static void begin(ScriptedArmada armada, ScriptedJobs.Submitted job) {
    armada.say(job.queue(), job.set(), Events.running(job.id()));
    switch (job.namespace()) {
      case "good" -> armada.say(job.queue(), job.set(), Events.succeeded(job.id()));
      case "bad" -> armada.say(job.queue(), job.set(), Events.failed(job.id(), "exit 3"));
      case "stopped" -> armada.say(job.queue(), job.set(), Events.cancelled(job.id(), ""));
      default -> {}
    }
  }

  /** Checks each Airflow task's final state, and that it submitted exactly one Armada job. */
  private static void check(Airflow airflow, List<ScriptedJobs.Submitted> jobs) throws Exception {
    assertThat(airflow.end())
        .isEqualTo("bad failed, either success, good success, long success, stopped failed");
    assertThat(jobs)
        .extracting(ScriptedJobs.Submitted::namespace)
        .containsExactlyInAnyOrderElementsOf(TASKS);
    String run = jobs.getFirst().set();
    assertThat(airflow.log(run, "bad")).containsPattern("reason:? exit 3");
    assertThat(airflow.log(run, "stopped")).containsIgnoringCase("cancelled");
  }

  private Airflow airflow(Path environments, String operator, Map<String, String> addresses)
      throws IOException {
    Map<String, String> variables = new TreeMap<>(addresses);
    variables.put("QUEUE", operator);
    return Airflow.start(environments.resolve(operator), temp.resolve(operator), variables);
  }

  static Path install() throws Exception {
    Path environments = Launcher.root().resolve("testing/e2e/target/airflow");
    Shell.Result made =
        Shell.run(
            "exec \"$0\" \"$1\"",
            Launcher.root().resolve("testing/e2e/python/make-armada-operators").toString(),
            environments.toString());
    Assumptions.assumeTrue(
        made.exitCode() != NO_PYTHON, "Armada's operators are not tried: " + made.output().strip());
    if (made.exitCode() != 0) {
      throw new IOException("Armada's operators could not be installed: " + made.output());
    }
    return environments;
  }
}
