package dev.signalbox.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.server.cluster.StateCheck.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateCheckTest {
  @Test
  void serverThatDiffersFromTheQuorumMustStop() {
    assertThat(StateCheck.verdict(7, List.of(8L, 8L))).isEqualTo(Verdict.DIFFERS);
    assertThat(StateCheck.verdict(8, List.of(7L, 8L))).isEqualTo(Verdict.AGREES);
  }

  @Test
  void noServerStopsUntilAQuorumHasReported() {
    assertThat(StateCheck.verdict(7, List.of(8L, 0L))).isEqualTo(Verdict.OPEN);
    assertThat(StateCheck.verdict(7, List.of(0L, 0L))).isEqualTo(Verdict.OPEN);
    assertThat(StateCheck.verdict(7, List.of(8L))).isEqualTo(Verdict.OPEN);
  }

  @Test
  void twoAgreeingServersDoNotWaitForTheThird() {
    assertThat(StateCheck.verdict(8, List.of(8L, 0L))).isEqualTo(Verdict.AGREES);
  }
}
