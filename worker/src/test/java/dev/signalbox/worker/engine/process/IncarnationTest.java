package dev.signalbox.worker.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IncarnationTest {
  @TempDir Path worker = Path.of("");

  private static AttemptKey fence(long fence) {
    return new AttemptKey(new RunId(1), "task", 1, fence);
  }

  /** Simulates a server start with assigned attempts up to this fencing token. */
  private Incarnation begin(long fence) throws IOException {
    Incarnation incarnation = new Incarnation(worker);
    incarnation.expect(Set.of(fence(fence)));
    return incarnation;
  }

  /** Simulates a reboot by changing the recorded boot id. */
  private void reboot() throws IOException {
    Path file = worker.resolve("incarnation");
    Files.writeString(file, "another " + Files.readString(file));
  }

  @Test
  void noAttemptIsInDoubtWithoutReboot() throws Exception {
    assertThat(begin(7).mayHaveHad(fence(7))).isFalse();
    assertThat(begin(8).mayHaveHad(fence(8))).isFalse();
  }

  @Test
  void attemptAssignedBeforeRebootMayHaveRun() throws Exception {
    begin(7);
    reboot();
    assertThat(begin(8).mayHaveHad(fence(8))).isTrue();
  }

  @Test
  void attemptAssignedAfterRebootIsNotInDoubtAfterServerCrashes() throws Exception {
    begin(7);
    reboot();
    begin(8);
    Incarnation later = begin(9);
    assertThat(later.mayHaveHad(fence(8))).isTrue();
    assertThat(later.mayHaveHad(fence(9))).isFalse();
  }
}
