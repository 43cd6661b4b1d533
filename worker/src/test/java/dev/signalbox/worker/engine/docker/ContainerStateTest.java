package dev.signalbox.worker.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerStateTest {
  /** Docker reports the year 1 as the start time of a container that has never run. */
  @ParameterizedTest
  @CsvSource({
    "created, 0001-01-01T00:00:00Z, false, false",
    "exited, 2026-01-31T09:30:00.123456789Z, true, false",
    "removing, 2026-01-31T09:30:00Z, true, true",
    "dead, 2026-01-31T10:30:00+01:00, true, true"
  })
  void theInspectedStatusSaysWhetherItHasRunAndIsBeingRemoved(
      String status, String startedAt, boolean started, boolean removed) throws IOException {
    String json =
        "{\"State\": {\"Status\": \"%s\", \"StartedAt\": \"%s\"}}".formatted(status, startedAt);
    ContainerState state = ContainerState.of(new ObjectMapper().readTree(json));

    assertThat(state.started()).isEqualTo(started);
    assertThat(state.removed()).isEqualTo(removed);
  }
}
