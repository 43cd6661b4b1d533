package dev.signalbox.server.service.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.SendEventRequest;
import dev.signalbox.api.v1.SendEventResponse.Started;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.Services;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class EventServiceTest {
  private static final Caller CALLER = Caller.ANONYMOUS;

  private final Services runs =
      new FakeReplica().service(ServiceLimits.DEFAULT, Thread::startVirtualThread);

  private void keep(String name, String text) {
    ApplyJobsRequest request =
        ApplyJobsRequest.newBuilder()
            .addDocuments(JobDocument.newBuilder().setName(name).setText(text))
            .build();
    runs.jobs().apply(CALLER, request).toCompletableFuture().join();
  }

  private List<Started> send(String event, String id, Map<String, String> fields) {
    SendEventRequest request =
        SendEventRequest.newBuilder().setEvent(event).setId(id).putAllFields(fields).build();
    return runs.events().send(CALLER, request).getStartedList();
  }

  @Test
  void anEventStartsTheJobsThatWaitForItAndWhoseConditionHolds() {
    keep("any", "on: arrived\nscript: x");
    keep("orders", "on: {event: arrived, if: params.kind == \"orders\"}\nscript: x");
    keep("other", "on: left\nscript: x");
    keep("none", "script: x");
    assertThat(send("arrived", "", Map.of("kind", "orders")))
        .extracting(Started::getJob)
        .containsExactly("any", "orders");
    assertThat(send("arrived", "", Map.of())).extracting(Started::getJob).containsExactly("any");
    assertThat(send("unheard-of", "", Map.of())).isEmpty();
  }

  @Test
  void anEventThatIsSentAgainStartsNothingTwice() {
    keep("any", "on: arrived\nscript: x");
    Started first = send("arrived", "17", Map.of()).getFirst();
    Started again = send("arrived", "17", Map.of()).getFirst();
    assertThat(again.getRun()).isEqualTo(first.getRun()).isNotEmpty();
    assertThat(again.getExisting()).isTrue();
    assertThat(send("arrived", "18", Map.of()).getFirst().getRun()).isNotEqualTo(first.getRun());
  }

  @Test
  void invalidNameIsRejected() {
    assertThatThrownBy(() -> send("not a name", "", Map.of()))
        .isInstanceOf(ServiceException.class)
        .hasMessageContaining("not a name");
  }
}
