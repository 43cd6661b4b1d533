package dev.signalbox.server.transport.grpc;

import dev.signalbox.server.rpc.InboundBytes;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.output.PageShare;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;

/**
 * Counts a call as active until its response is sent. Also counts its inbound bytes, which gRPC
 * buffers until the message is complete.
 */
final class CallTracer extends ServerStreamTracer {
  private final InboundBytes inbound;
  private volatile InboundBytes.Request request;
  private final PageShare.Call call;

  private CallTracer(InboundBytes inbound, PageShare.Call call) {
    this.inbound = inbound;
    this.request = inbound.begin();
    this.call = call;
  }

  static ServerStreamTracer.Factory factory(InboundBytes inbound, PageShare pages) {
    return new ServerStreamTracer.Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new CallTracer(inbound, pages.open());
      }
    };
  }

  /** For a streaming call, count only the current message against the inbound byte limit. */
  @Override
  public void inboundMessage(int number) {
    if (number > 0) {
      request.close();
      request = inbound.begin();
    }
  }

  /** An exception from this method ends the call, as an oversized message does. */
  @Override
  public void inboundWireSize(long bytes) {
    try {
      request.received(bytes);
    } catch (ServiceException e) {
      throw Statuses.of(e).asRuntimeException();
    }
  }

  @Override
  public void streamClosed(Status status) {
    request.close();
    call.close();
  }
}
