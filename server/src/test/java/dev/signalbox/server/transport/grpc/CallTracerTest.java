package dev.signalbox.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.server.rpc.InboundBytes;
import dev.signalbox.server.service.output.PageShare;
import io.grpc.Metadata;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

final class CallTracerTest {
  @Test
  void streamCountsOnlyItsCurrentMessage() {
    InboundBytes inbound = new InboundBytes(100_000);
    var tracer =
        CallTracer.factory(inbound, PageShare.ofHeap())
            .newServerStreamTracer("s/m", new Metadata());
    for (int message = 0; message < 10; message++) {
      tracer.inboundMessage(message);
      tracer.inboundWireSize(50_000);
      assertThat(inbound.held()).isBetween(1L, 50_000L);
    }
    tracer.streamClosed(Status.OK);
    assertThat(inbound.held()).isZero();
  }
}
