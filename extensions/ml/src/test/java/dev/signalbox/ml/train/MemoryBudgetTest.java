package dev.signalbox.ml.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.ml.train.MemoryBudget.Need;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private static final long MIB = 1 << 20;

  @Test
  void aContainersLimitCountsWhatTheProcessUsesAlready() {
    MemoryBudget budget = new MemoryBudget(512 * MIB, 600 * MIB, 512 * MIB, () -> 300 * MIB);
    Need need = new Need(200 * MIB, 0);
    assertThatThrownBy(() -> budget.check(need, 0, () -> "the rows"))
        .hasMessageContainingAll("SB-MODEL-413", "about 200 MiB", "148 of its 512 MiB left");
    assertThatCode(() -> budget.check(need, 100 * MIB, () -> "")).doesNotThrowAnyException();
  }

  @Test
  void theHeapHasItsOwnLimit() {
    MemoryBudget budget = new MemoryBudget(8192 * MIB, 600 * MIB, 16384 * MIB, () -> 0);
    assertThatThrownBy(() -> budget.check(new Need(700 * MIB, 700 * MIB), 0, () -> ""))
        .hasMessageContaining("Java heap");
    assertThatCode(() -> budget.check(new Need(7000 * MIB, 0), 0, () -> ""))
        .doesNotThrowAnyException();
  }

  @Test
  void theProcessKnowsItsResidentMemory() {
    MemoryBudget budget = MemoryBudget.ofProcess();
    assertThat(budget.residentBytes().getAsLong()).isBetween(MIB, budget.totalBytes());
  }
}
