package dev.signalbox.server.transport.http;

import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import dev.signalbox.api.v1.Changes;
import dev.signalbox.api.v1.Error;
import dev.signalbox.api.v1.WatchChangesRequest;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.CallContext;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Sends one change stream as server-sent events. The id of an event is its log index. */
final class ChangeEvents implements Handler.Sink<Changes> {
  static final String ROUTE = "watchChanges";

  private final Exchange exchange;
  private final Answers answers;

  /** Opened with the first event, so that an earlier error is an ordinary response. */
  private @Nullable OutputStream out;

  private ChangeEvents(Exchange exchange, Answers answers) {
    this.exchange = exchange;
    this.answers = answers;
  }

  // The cast is safe, because only ChangeService.Watch has this route.
  @SuppressWarnings("unchecked")
  static Route.Work work(OperationTable.Entry<?, ?> entry, Answers answers) {
    var handler = (Handler.Streaming<WatchChangesRequest, Changes>) entry.handler();
    return (exchange, call, request) ->
        new ChangeEvents(exchange, answers).send(handler, call, request);
  }

  private void send(
      Handler.Streaming<WatchChangesRequest, Changes> handler, CallContext call, Message request)
      throws Exception {
    WatchChangesRequest.Builder from = ((WatchChangesRequest) request).toBuilder();
    exchange.header("Last-Event-ID").map(ChangeEvents::index).ifPresent(from::setAfter);
    try {
      handler.handle(call, from.build(), this);
      exchange.checkInterrupted();
    } catch (ServiceException e) {
      if (out == null) {
        throw e;
      }
      exchange.interrupt(null);
      write("event: error", Error.newBuilder().setCode(e.code().id()).setMessage(e.text()));
    }
    if (out == null) {
      throw new Exchange.Aborted("the client has left");
    }
    out.close();
  }

  private static long index(String lastEventId) {
    if (!lastEventId.matches("[0-9]{1,18}")) {
      throw ApiErrors.badRequest("Last-Event-ID must be the id of an earlier event");
    }
    return Long.parseLong(lastEventId);
  }

  @Override
  public boolean put(Changes changes) {
    write("event: change\nid: " + changes.getIndex(), changes);
    return true;
  }

  @Override
  public void awaitReady() {}

  private void write(String head, MessageOrBuilder data) {
    exchange.checkInterrupted();
    if (out == null) {
      answers.guard(exchange);
      exchange.setHeader("Content-Type", EventStream.MEDIA_TYPE);
      out = exchange.stream();
    }
    try {
      out.write((head + "\ndata: " + answers.json(data) + "\n\n").getBytes(StandardCharsets.UTF_8));
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
