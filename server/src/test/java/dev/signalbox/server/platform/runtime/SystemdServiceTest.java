package dev.signalbox.server.platform.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SystemdServiceTest {
  private final List<String> sent = new ArrayList<>();
  private final SystemdService service = new SystemdService(true, sent::add);

  @Test
  void aStartExtendsTheTimeoutUntilItIsReadyAndThenOnlyChangesAreReported() {
    service.status(() -> "Waiting");
    service.report();
    service.report();
    service.status(() -> "Serving");
    service.ready();
    service.report();
    service.status(() -> "No quorum");
    service.report();
    service.stopping("Stopping");
    service.report();
    assertThat(sent)
        .containsExactly(
            "EXTEND_TIMEOUT_USEC=60000000\nSTATUS=Waiting\n",
            "EXTEND_TIMEOUT_USEC=60000000\nSTATUS=Waiting\n",
            "READY=1\nSTATUS=Serving\n",
            "STATUS=No quorum\n",
            "STOPPING=1\nSTATUS=Stopping\n");
  }

  @Test
  void theReasonOfAFailureIsOneLineAndRemainsTheStatus() {
    assertThat(service.failed("SB-CLUSTER-412: removed\nREADY=1", 1)).isEqualTo(78);
    service.stopping("Stopping");
    assertThat(sent).containsExactly("STATUS=SB-CLUSTER-412: removed READY=1\n");
  }

  @Test
  void transientFailureKeepsItsExitCode() {
    assertThat(service.failed("SB-CLUSTER-503: no member is responding", 1)).isEqualTo(1);
  }

  @Test
  void withoutSystemdNothingIsSentAndExitCodesStay() {
    var plain = new SystemdService(false, sent::add);
    plain.ready();
    assertThat(plain.failed("SB-CLUSTER-412: removed", 1)).isEqualTo(1);
    assertThat(sent).isEmpty();
  }
}
