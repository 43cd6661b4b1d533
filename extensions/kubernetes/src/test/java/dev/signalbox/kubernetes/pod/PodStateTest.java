package dev.signalbox.kubernetes.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.run.AttemptState;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Problems of a node or a registry are not failures of the task. */
final class PodStateTest {
  private static PodState state(String status) {
    String pod = "metadata: {name: p}\nspec: {containers: [{name: main}]}\nstatus: " + status;
    return PodState.of(Serialization.unmarshal(pod, Pod.class));
  }

  private static PodState container(String state) {
    return state("{containerStatuses: [{name: main, state: {%s}}]}".formatted(state));
  }

  private static PodState waiting(String reason, String message) {
    return container("waiting: {reason: %s, message: '%s'}".formatted(reason, message));
  }

  @ParameterizedTest
  @CsvSource({"ContainerStatusUnknown,137,LOST", "Unknown,255,LOST", "Error,137,FAILED"})
  void anExitCodeThatTheNodeMadeUpIsLost(String reason, int code, AttemptState expected) {
    PodState ended = container("terminated: {reason: %s, exitCode: %d}".formatted(reason, code));
    assertThat(ended.outcome().orElseThrow().state()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"OutOfcpu,LOST", "UnexpectedAdmissionError,LOST", "DeadlineExceeded,FAILED"})
  void aPodThatItsNodeRejectsIsLost(String reason, AttemptState expected) {
    PodState ended = state("{phase: Failed, reason: %s}".formatted(reason));
    assertThat(ended.outcome().orElseThrow().state()).isEqualTo(expected);
  }

  @Test
  void aRateLimitIsWaitedForLongerThanAMissingImage() throws Exception {
    PodState backOff = waiting("ImagePullBackOff", "Back-off pulling image");
    StartDeadline limited = new StartDeadline();
    limited.check(waiting("ErrImagePull", "pull QPS exceeded"), Duration.ofSeconds(1));
    assertThatCode(() -> limited.check(backOff, Duration.ofMinutes(10))).doesNotThrowAnyException();
    assertThatThrownBy(() -> limited.check(backOff, Duration.ofMinutes(16)))
        .hasMessageStartingWith("SB-CONTAINER-404");

    StartDeadline missing = new StartDeadline();
    missing.check(waiting("ErrImagePull", "not found"), Duration.ofSeconds(1));
    assertThatThrownBy(() -> missing.check(backOff, Duration.ofSeconds(61)))
        .hasMessageStartingWith("SB-CONTAINER-404");
  }
}
