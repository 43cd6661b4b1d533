package dev.signalbox.worker.engine.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.tck.Recorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests resource limits on real programs, however the supervisor enforces them. */
abstract class ResourceLimitsContract {
  private static final long MIB = 1 << 20;

  /** Each of these commands allocates %d MiB and keeps it for two seconds. */
  private static final String PYTHON =
      "python3 -c 'import time; b = b\"x\" * (%d << 20); time.sleep(2)'";

  private static final String NODE =
      "node -e 'const b = Buffer.alloc(%d << 20, 1); setTimeout(() => b.length, 2000)'";
  private static final String JAVA =
      "echo 'void main() throws Exception { var b = new byte[%d << 20]; Thread.sleep(2000); IO.println(b.length); }' >Hold.java; "
          + System.getProperty("java.home")
          + "/bin/java -Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 Hold.java";

  @TempDir Path directory;
  final Recorder recorder = new Recorder(() -> {});
  private Supervisors supervisors;
  private ProcessEngine engine;
  private int started;

  /** The arguments to prepend to the supervisor's command line. */
  abstract List<String> prefix();

  @BeforeEach
  void open() {
    List<String> command =
        Stream.concat(prefix().stream(), SupervisorFixture.supervisorCommand().stream()).toList();
    supervisors = Supervisors.of(worker(), command).begin();
    var config =
        new SupervisedEngine.Config(worker(), Map.of("PATH", System.getenv("PATH")), 1 << 20);
    engine = new ProcessEngine(config, supervisors, recorder);
    engine.recover(Set.of());
  }

  @AfterEach
  void close() {
    if (supervisors != null) {
      supervisors.close();
      SupervisorFixture.clean(worker());
    }
  }

  private Path worker() {
    return directory.resolve("worker");
  }

  AttemptKey start(String script, Map<String, String> resources) {
    var key = new AttemptKey(new RunId(++started), "task", 1, started);
    TaskSpec task =
        TaskSpec.of("task", new Action.Script(script))
            .with(TaskOption.RESOURCES, Resources.parse(resources));
    engine.start(
        new AttemptOrder(key, "job", task, Map.of(), directory.resolve(key.run().toString())));
    return key;
  }

  String output(AttemptKey key) throws IOException {
    assertThat(recorder.awaitEnd(key)).isEqualTo(Outcome.exited(0));
    return Recorder.text(directory.resolve(key.run().toString()), StreamKind.STDOUT);
  }

  private void assertOutOfMemory(AttemptKey key, String limit) {
    assertThat(recorder.awaitEnd(key))
        .isEqualTo(
            Outcome.failed(
                "SB-EXEC-032: out of memory: the task exceeded its limit of "
                    + limit
                    + "; raise resources.memory"));
    assertThat(recorder.recorded(key).usage.outOfMemory()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"python3", "node", "java"})
  void aProgramRunsUnderALimitThatFitsAndIsEndedUnderAnother(String language) throws Exception {
    assumeTrue(
        language.equals("java")
            || new ProcessBuilder("sh", "-c", "command -v " + language).start().waitFor() == 0,
        language + " is not installed");
    String program = Map.of("python3", PYTHON, "node", NODE).getOrDefault(language, JAVA);
    AttemptKey fits = start(program.formatted(100), Map.of("memory", "300MiB"));
    // Only the memory limit ends this loop, and the script then still exits with 0.
    AttemptKey exceeds =
        start(
            "while " + "{ " + program.formatted(500) + "; }; do :; done; true",
            Map.of("memory", "300MiB"));

    assertOutOfMemory(exceeds, "300 MiB");
    assertThat(recorder.awaitEnd(fits)).isEqualTo(Outcome.exited(0));
    assertThat(recorder.recorded(fits).usage.peakMemoryBytes()).isBetween(100 * MIB, 350 * MIB);
    assertThat(recorder.recorded(fits).usage.cpuMs()).isPositive();
  }

  @Test
  void childrenShareOneLimitAndAnotherTaskGoesOn() throws Exception {
    Path flag = directory.resolve("flag");
    AttemptKey other =
        start("until [ -e %s ]; do sleep 0.1; done; echo on".formatted(flag), Map.of());
    String child = "python3 -c 'import time; b = b\"x\" * (100 << 20); time.sleep(600)'";
    assertOutOfMemory(
        start("for n in 1 2 3 4; do %s & done; wait".formatted(child), Map.of("memory", "300MiB")),
        "300 MiB");
    Files.createFile(flag);
    assertThat(output(other)).isEqualTo("on\n");
    assertThat(SupervisorFixture.workingIn(worker())).isEmpty();
  }

  @Test
  void pagesThatForksShareCountOnce() {
    String forks =
        "python3 -c 'import os, time; b = b\"x\" * (150 << 20); os.fork(); os.fork(); time.sleep(1)'";
    AttemptKey key = start(forks, Map.of("memory", "300MiB"));
    assertThat(recorder.awaitEnd(key)).isEqualTo(Outcome.exited(0));
    assertThat(recorder.recorded(key).usage.peakMemoryBytes()).isBetween(150 * MIB, 300 * MIB);
  }

  @Test
  void aFloodOfProcessesIsEnded() {
    AttemptKey key =
        start("for n in $(seq 200); do sleep 600 & done; wait", Map.of("processes", "50"));
    assertThat(recorder.awaitEnd(key).message())
        .startsWith("SB-EXEC-033: the task exceeded its limit of 50 processes");
    assertThat(SupervisorFixture.workingIn(worker())).isEmpty();
  }

  @Test
  void theKernelPrefersToKillTasks() throws Exception {
    String[] scores =
        output(
                start(
                    // Poll, because the supervisor has the task's OOM score until the spawn is
                    // complete.
                    """
                    own=$(cat /proc/self/oom_score_adj); echo $own
                    for i in $(seq 200); do
                      [ "$(cat /proc/$PPID/oom_score_adj)" -lt $own ] && break
                      sleep 0.1
                    done
                    cat /proc/$PPID/oom_score_adj
                    """,
                    Map.of()))
            .split("\n", -1);
    assertThat(Integer.parseInt(scores[0]))
        .isGreaterThanOrEqualTo(500)
        .isGreaterThan(Integer.parseInt(scores[1]));
  }

  @Test
  void theCpuTimeIncludesOrphans() throws Exception {
    String spin = "until read -a stat </proc/self/stat; ((stat[13] + stat[14] >= 30)); do :; done";
    AttemptKey key = start("#!/bin/bash\n(" + spin + " &) | cat", Map.of());
    output(key);
    assertThat(recorder.recorded(key).usage.cpuMs()).isGreaterThanOrEqualTo(300);
  }
}
