package dev.signalbox.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class DiskGateTest {
  private static final long MIB = 1 << 20;

  private long usable = 100_000 * MIB;
  private long total = 200_000 * MIB;
  private boolean broken;
  private long nowNs;
  private int looks;

  private DiskGate gate() throws IOException {
    DiskGate.SpaceProbe probe =
        new DiskGate.SpaceProbe() {
          @Override
          public long usableBytes() throws IOException {
            looks++;
            if (broken) {
              throw new IOException("gone");
            }
            return usable;
          }

          @Override
          public long totalBytes() {
            return total;
          }
        };
    return new DiskGate(Path.of("/data"), probe, DiskGate.Limits.DEFAULT, MIB, () -> nowNs);
  }

  private void later() {
    nowNs += 10_000_000;
  }

  @Test
  void rejectsClientWritesBelowTheSoftLimitAndAllBelowTheHardLimit() throws IOException {
    DiskGate gate = gate();
    assertThresholds(gate, 64 * MIB, 9 * MIB);
    assertThat(gate.rejection()).isEmpty();
    assertThat(gate.fits(4 * MIB)).isTrue();

    usable = 64 * MIB - 1;
    later();
    assertThat(gate.rejection()).get().asString().startsWith("SB-DISK-507: the disk of /data has ");
    assertThat(gate.fits(4 * MIB)).isTrue();

    usable = 13 * MIB - 1;
    later();
    assertThat(gate.fits(4 * MIB)).isFalse();
    assertThat(gate.fits(3 * MIB)).isTrue();
  }

  @Test
  void thresholdsShrinkOnASmallDisk() throws IOException {
    total = 64 * MIB;
    DiskGate gate = gate();
    assertThresholds(gate, total / 10, total / 50 + MIB);
  }

  /**
   * Asserts that client writes are rejected below {@code clientFreeMin} free bytes, and that no
   * write may go below {@code hardFreeMin}. Leaves the free space at {@code clientFreeMin}.
   */
  private void assertThresholds(DiskGate gate, long clientFreeMin, long hardFreeMin) {
    usable = clientFreeMin - 1;
    later();
    assertThat(gate.rejection()).isPresent();
    usable = clientFreeMin;
    later();
    assertThat(gate.rejection()).isEmpty();
    assertThat(gate.fits(usable - hardFreeMin)).isTrue();
    assertThat(gate.fits(usable - hardFreeMin + 1)).isFalse();
  }

  @Test
  void rejectsWritesIfFreeSpaceIsUnknown() throws IOException {
    DiskGate gate = gate();
    broken = true;
    later();
    assertThat(gate.fits(0)).isFalse();
    assertThat(gate.rejection()).isPresent();
  }

  @Test
  void freeSpaceIsCachedBriefly() throws IOException {
    DiskGate gate = gate();
    int before = looks;
    for (int i = 0; i < 100; i++) {
      assertThat(gate.fits(1)).isTrue();
    }
    assertThat(looks).isEqualTo(before);
    later();
    assertThat(gate.fits(1)).isTrue();
    assertThat(looks).isEqualTo(before + 1);
  }
}
