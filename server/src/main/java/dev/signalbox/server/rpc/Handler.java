package dev.signalbox.server.rpc;

import io.grpc.ServerCallHandler;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Handles an RPC with request type A and response type B. */
public sealed interface Handler<A, B> {
  /** A single-response handler. It starts on an event loop, so it must not block. */
  non-sealed interface Unary<A, B> extends Handler<A, B> {
    CompletionStage<B> handle(CallContext call, A request) throws Exception;
  }

  /** Runs on its own thread, and returns after the last response or a client disconnect. */
  non-sealed interface Streaming<A, B> extends Handler<A, B> {
    void handle(CallContext call, A request, Sink<B> out) throws Exception;
  }

  /** A handler that uses the raw gRPC call, such as a proxy. It cannot have a REST route. */
  record Raw<A, B>(Function<Caller, ServerCallHandler<A, B>> grpc) implements Handler<A, B> {}

  /** Sends a stream's responses with backpressure from the client. */
  interface Sink<B> {
    /** Sends a response when the client is ready. Returns false if it has disconnected. */
    boolean put(B response) throws InterruptedException;

    /** Waits until everything has been sent, or the client has disconnected. */
    void awaitReady() throws InterruptedException;
  }
}
