package dev.signalbox.worker.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import dev.signalbox.worker.output.OutputFile;
import dev.signalbox.worker.posix.Libc;
import dev.signalbox.worker.posix.ProcessKiller;
import dev.signalbox.worker.posix.ProcessKiller.Family;
import dev.signalbox.worker.posix.ProcessTable;
import dev.signalbox.worker.posix.Timers;
import dev.signalbox.worker.supervisor.Journal.Entry;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RecoveryTest {
  private static final AttemptKey KEY = new AttemptKey(new RunId(1), "task", 1, 1);

  @TempDir Path directory = Path.of("");

  private final Arena arena = Arena.ofAuto();
  private final ProcessTable table = new ProcessTable(arena);

  /** Kills the processes of a dead supervisor's attempt, given the values from its journal. */
  private void sweep(int pid, long startTicks, String marker) {
    Timers timers = new Timers();
    ProcessKiller killer = new ProcessKiller(arena, timers);
    AtomicBoolean clear = new AtomicBoolean();
    Family family = new Family(marker, () -> clear.set(true), (id, ticks) -> {});
    family.started(pid, startTicks);
    killer.add(family);
    killer.kill(family);
    while (!clear.get()) {
      assertThat(Thread.currentThread().isInterrupted()).as("timed out").isFalse();
      timers.run();
      LockSupport.parkNanos(1_000_000);
    }
  }

  @Test
  void killsProcessesLeftByDeadSupervisor() throws Exception {
    Process left = new ProcessBuilder("setsid", "sh", "-c", "echo; exec sleep 1000").start();
    // Wait until the process leads its own session, as a real task does from its start.
    assertThat(left.getInputStream().read()).isEqualTo('\n');
    sweep((int) left.pid(), table.startTicks((int) left.pid()), "none");
    assertThat(left.waitFor()).isEqualTo(128 + 9);
  }

  @Test
  void sparesUnrelatedProcessWithReusedPid() throws Exception {
    Process stranger = new ProcessBuilder("setsid", "sleep", "1000").start();
    sweep((int) stranger.pid(), table.startTicks((int) stranger.pid()) - 1, "none");
    assertThat(stranger.isAlive()).isTrue();
    stranger.destroyForcibly().waitFor();
  }

  @Test
  void killsDetachedProcessByItsMarker() throws Exception {
    ProcessBuilder builder = new ProcessBuilder("setsid", "sh", "-c", "echo; read line");
    builder.environment().put(ProcessTable.MARKER, "mark-4711");
    Process left = builder.start();
    // During an exec, /proc shows an empty environment. The next test covers that.
    assertThat(left.getInputStream().read()).isEqualTo('\n');
    sweep(0, 0, "mark-4711");
    assertThat(left.waitFor()).isEqualTo(128 + 9);
  }

  @Test
  void killsDetachedProcessByItsLimitWhileItExecs() throws Exception {
    String limit = "--rttime=" + ProcessTable.markOf("mark-4712") + ":";
    String forever = "exec sh -c \"$0\" \"$0\"";
    for (int round = 0; round < 20; round++) {
      Process left =
          new ProcessBuilder("prlimit", limit, "setsid", "sh", "-c", "echo; " + forever, forever)
              .start();
      try {
        assertThat(left.getInputStream().read()).isEqualTo('\n');
        sweep(0, 0, "mark-4712");
        assertThat(left.waitFor()).isEqualTo(128 + 9);
      } finally {
        left.destroyForcibly();
      }
    }
  }

  @Test
  void aHalfWrittenFrameIsCutOff() throws Exception {
    Path file = directory.resolve("out");
    byte[] whole = {0, 0, 0, 2, 1, 'a', 0, 0, 0, 1, 2};
    for (int length = 0; length <= whole.length; length++) {
      Files.write(file, java.util.Arrays.copyOf(whole, length));
      long mended = OutputFile.repair(new Libc(arena), file.toString());
      assertThat(mended).isEqualTo(length == whole.length ? 11 : length >= 6 ? 6 : 0);
      assertThat(Files.size(file)).isEqualTo(mended);
    }
  }

  @Test
  void journalIdentifiesUnfinishedAttempts() {
    Recovery.Past past =
        Recovery.read(
            List.of(
                new Entry.Boot("old"),
                new Entry.Intent(KEY, "m", "/out"),
                new Entry.Boot("new"),
                new Entry.Spawned(KEY, 5, 6, 7),
                new Entry.Stray(KEY, 8, 9)));
    assertThat(past.incarnation()).isEqualTo("new");
    assertThat(past.attempts())
        .containsExactly(
            new Recovery.Remembered(KEY, "m", "/out", 5, 6, 7, Map.of(8, 9L), null, 0));
  }
}
