package dev.signalbox.server.transport.grpc;

import io.grpc.ServerCall;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Starts a call once its request has arrived, or once it is clear that none will. */
final class RequestFirst<A> extends ServerCall.Listener<A> {
  private final Function<Optional<A>, ServerCall.Listener<A>> start;
  private ServerCall.@Nullable Listener<A> started;

  RequestFirst(ServerCall<A, ?> call, Function<Optional<A>, ServerCall.Listener<A>> start) {
    this.start = start;
    call.request(1);
  }

  private ServerCall.Listener<A> started(@Nullable A request) {
    if (started == null) {
      started = start.apply(Optional.ofNullable(request));
    }
    return started;
  }

  @Override
  public void onMessage(A message) {
    started(message).onMessage(message);
  }

  @Override
  public void onHalfClose() {
    started(null).onHalfClose();
  }

  @Override
  public void onCancel() {
    started(null).onCancel();
  }

  @Override
  public void onComplete() {
    started(null).onComplete();
  }

  @Override
  public void onReady() {
    if (started != null) {
      started.onReady();
    }
  }
}
