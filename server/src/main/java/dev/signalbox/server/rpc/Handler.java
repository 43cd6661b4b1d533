package dev.signalbox.server.rpc;

import io.grpc.ServerCallHandler;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Carries out an RPC with the request A and the response B. */
public sealed interface Handler<A, B> {
  /** Has one response. Starts on an event loop, so it must not block. */
  non-sealed interface Unary<A, B> extends Handler<A, B> {
    CompletionStage<B> handle(CallContext call, A request) throws Exception;
  }

  /** Runs on its own thread, and returns after the last response or when the client has left. */
  non-sealed interface Streaming<A, B> extends Handler<A, B> {
    void handle(CallContext call, A request, Sink<B> out) throws Exception;
  }

  /** Works on gRPC's own call, as a relay does. It cannot have a REST route. */
  record Raw<A, B>(Function<Caller, ServerCallHandler<A, B>> grpc) implements Handler<A, B> {}

  /** Sends a stream's responses with backpressure from the client. */
  interface Sink<B> {
    /** Sends when the client is ready. Returns false if it has left. */
    boolean put(B response) throws InterruptedException;

    /** Waits until everything has been sent, or the client has left. */
    void awaitReady() throws InterruptedException;
  }
}
