package dev.signalbox.worker.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.LeaseDeadline;
import dev.signalbox.worker.engine.container.HostPrograms;
import dev.signalbox.worker.engine.tck.Recorder;
import dev.signalbox.worker.posix.BootClock;
import dev.signalbox.worker.supervisor.SupervisorDirectory;
import dev.signalbox.worker.supervisor.SupervisorMain;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that processes end when their lease expires, even if no server is running. */
@Timeout(60)
@Tag("slow")
final class LeaseTest {
  private static final AttemptKey KEY = new AttemptKey(new RunId(1), "task", 1, 1);

  private final Path worker;
  private final Path output;
  private final Recorder recorder = new Recorder(() -> {});
  private Supervisors supervisors;
  private ProcessEngine engine;

  LeaseTest(@TempDir Path directory) {
    worker = directory.resolve("worker");
    output = directory.resolve("output");
    supervisors = Supervisors.of(worker, SupervisorFixture.supervisorCommand()).begin();
    engine = engine(recorder);
    assertThat(engine.recover(Set.of())).isEmpty();
  }

  private ProcessEngine engine(Recorder to) {
    var config = new SupervisedEngine.Config(worker, Map.of("PATH", "/usr/bin:/bin"), 4 << 20);
    return new ProcessEngine(config, supervisors, to);
  }

  @AfterEach
  void endSupervisor() {
    supervisors.close();
    SupervisorFixture.clean(worker);
  }

  private void start() {
    TaskSpec task = TaskSpec.of("task", new Action.Command(List.of("sleep", "50")));
    engine.start(new AttemptOrder(KEY, "job", task, Map.of(), output));
    recorder.awaitStart(KEY);
  }

  private static long in(long ms) {
    return BootClock.nanos() + TimeUnit.MILLISECONDS.toNanos(ms);
  }

  @Test
  void leaseExpiryEndsProcessWhileServerIsDown() {
    start();
    long endNs = in(1_000);
    engine.renew(endNs);
    supervisors.close();
    while (BootClock.nanos() - endNs < 0 || !SupervisorFixture.workingIn(worker).isEmpty()) {
      Thread.onSpinWait();
    }

    Recorder next = new Recorder(() -> {});
    supervisors = Supervisors.of(worker, SupervisorFixture.supervisorCommand()).begin();
    assertThat(engine(next).recover(Set.of(KEY))).isEmpty();
    assertThat(next.awaitEnd(KEY).state()).isEqualTo(AttemptState.LOST);
  }

  @Test
  void serverWithoutRenewalDoesNotExtendLease() {
    start();
    engine.renew(in(1_000));
    supervisors.close();

    Recorder next = new Recorder(() -> {});
    supervisors = Supervisors.of(worker, SupervisorFixture.supervisorCommand()).begin();
    assertThat(engine(next).recover(Set.of(KEY))).isEmpty();
    assertThat(next.awaitEnd(KEY).state()).isEqualTo(AttemptState.LOST);
  }

  private AttemptOrder touching(AttemptKey key) {
    TaskSpec task = TaskSpec.of("task", new Action.Command(List.of("touch", worker + "/ran")));
    return new AttemptOrder(key, "job", task, Map.of(), output);
  }

  private void letALeaseExpire() {
    long endNs = in(50);
    engine.renew(endNs);
    while (BootClock.nanos() - endNs < 0) {
      Thread.onSpinWait();
    }
  }

  private void signalSupervisor(String signal) {
    HostPrograms.run(List.of("sh", "-c", "kill -" + signal + " " + supervisors.pid()));
  }

  @Test
  void orderAfterLeaseExpiryDoesNotStart() {
    letALeaseExpire();
    engine.start(touching(KEY));
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.LOST);
    assertThat(worker.resolve("ran")).doesNotExist();
  }

  @Test
  void aRenewalThatIsReadLateDoesNotLengthenTheLease() {
    signalSupervisor("STOP");
    letALeaseExpire();
    engine.start(touching(KEY));
    signalSupervisor("CONT");
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.LOST);
    assertThat(worker.resolve("ran")).doesNotExist();
  }

  @Test
  void aNewLeaseEndsTheAttemptsOfAnExpiredOneAndRunsLaterOnes() {
    start();
    signalSupervisor("STOP");
    letALeaseExpire();
    engine.renew(in(60_000));
    AttemptKey second = new AttemptKey(new RunId(2), "task", 1, 2);
    engine.start(touching(second));
    signalSupervisor("CONT");
    assertThat(recorder.awaitEnd(second).state()).isEqualTo(AttemptState.SUCCEEDED);
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.LOST);
  }

  @Test
  void anOrderOfAnExpiredLeaseDoesNotStartUnderTheNext() {
    LeaseDeadline lease = new LeaseDeadline(() -> 0);
    AttemptOrder order = touching(KEY).withLease(lease.period());
    lease.renew(0);
    lease.renew(Long.MAX_VALUE);
    engine.start(order);
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.LOST);
    assertThat(worker.resolve("ran")).doesNotExist();
  }

  @Test
  @Tag("root")
  void aSupervisorInAnotherTimeNamespaceHasTheSameDeadline() {
    HostPrograms.requireAsRoot("unshare");
    HostPrograms.require(Files.exists(Path.of("/proc/self/ns/time")), "no time namespaces");
    restartSupervisorWith("unshare", "--time", "--boottime=90000", "--monotonic=5000", "--fork");
    engine.renew(in(60_000));
    engine.start(touching(KEY));
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.SUCCEEDED);
  }

  /** A supervisor in which a thread fails when the file {@code fail} appears in its directory. */
  static final class FailingSupervisor {
    private FailingSupervisor() {}

    static void main(String[] arguments) throws Exception {
      Thread.ofPlatform()
          .daemon()
          .name("planted")
          .start(
              () -> {
                while (!Files.exists(Path.of(arguments[0], "fail"))) {
                  LockSupport.parkNanos(10_000_000);
                }
                throw new IllegalStateException("planted");
              });
      SupervisorMain.main(arguments);
    }
  }

  @Test
  void aSupervisorThatFailsLeavesNoProcessWithoutALease() throws Exception {
    restartSupervisor(SupervisorFixture.program(FailingSupervisor.class));
    start();
    ProcessHandle supervisor = ProcessHandle.of(supervisors.pid()).orElseThrow();
    supervisors.close();
    Path own = SupervisorDirectory.own(worker);
    Files.createFile(own.resolve("fail"));
    supervisor.onExit().get(30, TimeUnit.SECONDS);
    assertThat(own.resolve("keeper.log")).content().contains("SB-EXEC-022", "planted");
    recorder.await(() -> SupervisorFixture.workingIn(worker).isEmpty());
  }

  private void restartSupervisorWith(String... prefix) {
    List<String> command = new ArrayList<>(List.of(prefix));
    command.addAll(SupervisorFixture.supervisorCommand());
    restartSupervisor(command);
  }

  private void restartSupervisor(List<String> command) {
    supervisors.close();
    SupervisorFixture.clean(worker);
    supervisors = Supervisors.of(worker, command).begin();
    engine = engine(recorder);
    assertThat(engine.recover(Set.of())).isEmpty();
  }

  @Test
  void queuedOrderDoesNotStartAfterLeaseExpiry() {
    restartSupervisorWith("sh", "-c", "ulimit -n 70; exec \"$@\"", "sh");
    start();
    AttemptKey second = new AttemptKey(new RunId(2), "task", 1, 2);
    TaskSpec task = TaskSpec.of("task", new Action.Command(List.of("touch", worker + "/ran")));
    engine.start(new AttemptOrder(second, "job", task, Map.of(), output));

    engine.renew(in(300));

    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.LOST);
    assertThat(recorder.awaitEnd(second).state()).isEqualTo(AttemptState.LOST);
    assertThat(worker.resolve("ran")).doesNotExist();
  }

  @Test
  void aLeaseThatIsRenewedDoesNotEnd() {
    start();
    engine.renew(in(2_000));
    engine.renew(Long.MAX_VALUE);
    long later = in(2_600);
    while (BootClock.nanos() - later < 0) {
      assertThat(SupervisorFixture.workingIn(worker)).isNotEmpty();
    }
  }
}
