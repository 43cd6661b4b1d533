package dev.signalbox.armada;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.armada.JobErrorsResponse;
import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.armada.JobStatusResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CallScopeTest {
  @Test
  void aJobThatAppearedAfterTheCheckIsNotShown() throws Exception {
    CallScope scope = new CallScope(List.of(), List.of("checked", "late"));
    byte[] states =
        JobStatusResponse.newBuilder()
            .putJobStates("checked", JobState.FAILED)
            .putJobStates("late", JobState.FAILED)
            .build()
            .toByteArray();
    byte[] errors =
        JobErrorsResponse.newBuilder()
            .putJobErrors("checked", "a")
            .putJobErrors("late", "b")
            .build()
            .toByteArray();

    assertThat(
            JobStatusResponse.parseFrom(scope.restrict(JobsApi.STATUS, states, Set.of("checked")))
                .getJobStatesMap())
        .isEqualTo(Map.of("checked", JobState.FAILED, "late", JobState.UNKNOWN));
    assertThat(
            JobErrorsResponse.parseFrom(scope.restrict(JobsApi.ERRORS, errors, Set.of("checked")))
                .getJobErrorsMap())
        .containsOnlyKeys("checked");
  }
}
