package dev.signalbox.server.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.function.BooleanSupplier;

/** Says in an answer's headers that it may be old, while this server cannot know better. */
final class StaleMark implements ServerInterceptor {
  static final Metadata.Key<String> STALE =
      Metadata.Key.of("signalbox-stale", Metadata.ASCII_STRING_MARSHALLER);

  private final BooleanSupplier stale;

  StaleMark(BooleanSupplier stale) {
    this.stale = stale;
  }

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    ServerCall<A, B> marking =
        new SimpleForwardingServerCall<>(call) {
          private boolean headersSent;

          @Override
          public void sendHeaders(Metadata answer) {
            if (stale.getAsBoolean()) {
              answer.put(STALE, "true");
            }
            headersSent = true;
            super.sendHeaders(answer);
          }

          // An error usually has no headers, but "not found" can be out of date too.
          @Override
          public void close(Status status, Metadata trailers) {
            if (!headersSent && status.getCode() == Status.Code.NOT_FOUND && stale.getAsBoolean()) {
              sendHeaders(new Metadata());
            }
            super.close(status, trailers);
          }
        };
    return next.startCall(marking, headers);
  }
}
