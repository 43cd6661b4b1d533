package dev.signalbox.worker.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.worker.supervisor.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the lease renewals that are sent to supervisors of different versions. */
final class RenewalsTest {
  private static final Message EXPIRED = new Message.Renew(1, 1);
  private static final Message ENDLESS = new Message.Renew(0, 0);

  private static List<Object> afterALateRenewal(int version) {
    List<Object> sent = new ArrayList<>();
    Renewals renewals = new Renewals();
    renewals.renew(1, () -> sent.add("lose all"));
    renewals.connected(version, sent::add);
    renewals.renew(Long.MAX_VALUE, () -> sent.add("lose all"));
    return sent;
  }

  @Test
  void stopsAttemptsOfExpiredLeaseOnOlderSupervisor() {
    assertThat(afterALateRenewal(4)).containsExactly(EXPIRED, "lose all", ENDLESS);
    assertThat(afterALateRenewal(Message.VERSION)).containsExactly(EXPIRED, ENDLESS);
  }

  @Test
  void aSupervisorWithoutLeasesGetsNoRenewal() {
    assertThat(afterALateRenewal(2)).containsExactly("lose all");
  }
}
