package dev.signalbox.armada;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.signalbox.core.error.ErrorCode;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Relays a restricted caller's call only after checking that it uses only permitted queues. */
final class QueueGuard extends ServerCall.Listener<byte[]> {
  private final ServerCall<byte[], byte[]> call;
  private final ArmadaCaller caller;
  private final JobQueues queues;
  private final Function<ServerCall<byte[], byte[]>, ServerCall.Listener<byte[]>> relays;
  private final String method;
  private byte[] request = {};
  private int requests;
  private volatile ServerCall.@Nullable Listener<byte[]> relay;
  private volatile boolean cancelled;

  QueueGuard(
      ServerCall<byte[], byte[]> call,
      ArmadaCaller caller,
      JobQueues queues,
      Function<ServerCall<byte[], byte[]>, ServerCall.Listener<byte[]>> relays) {
    this.call = call;
    this.caller = caller;
    this.queues = queues;
    this.relays = relays;
    this.method = call.getMethodDescriptor().getFullMethodName();
    call.request(2);
  }

  @Override
  public void onMessage(byte[] message) {
    request = message;
    if (++requests == 2) {
      rejectMalformed();
    }
  }

  @Override
  public void onHalfClose() {
    try {
      if (requests == 1) {
        check(CallScope.of(method, request));
      } else if (requests == 0) {
        rejectMalformed();
      }
    } catch (InvalidProtocolBufferException e) {
      rejectMalformed();
    }
  }

  private void rejectMalformed() {
    close(
        Status.INVALID_ARGUMENT.withDescription(
            ErrorCode.ARMADA_INVALID_CALL.message(
                "the call must have one valid request of this method's type")));
  }

  private void check(CallScope scope) {
    for (String queue : scope.queues()) {
      if (!caller.allowedIn(queue)) {
        close(caller.denied(queue));
        return;
      }
    }
    Map<String, String> found = queues.cached(scope.jobs());
    List<String> missing = scope.jobs().stream().filter(job -> !found.containsKey(job)).toList();
    if (missing.isEmpty()) {
      decide(scope, found);
    } else {
      Thread.startVirtualThread(Context.current().wrap(() -> askArmada(scope, found, missing)));
    }
  }

  private void askArmada(CallScope scope, Map<String, String> found, List<String> missing) {
    try {
      found.putAll(queues.ask(missing));
    } catch (StatusRuntimeException e) {
      close(
          e.getStatus()
              .withDescription(
                  ErrorCode.ARMADA_UNAVAILABLE.message(
                      "the server could not ask Armada for the jobs' queues: "
                          + Problem.text(e.getStatus()))));
      return;
    }
    decide(scope, found);
  }

  private void decide(CallScope scope, Map<String, String> found) {
    for (Map.Entry<String, String> job : found.entrySet()) {
      if (!caller.allowedIn(job.getValue())) {
        close(caller.deniedJob(job.getKey()));
        return;
      }
    }
    boolean complete = found.keySet().containsAll(scope.jobs());
    ServerCall.Listener<byte[]> started =
        relays.apply(complete ? call : restricted(scope, found.keySet()));
    relay = started;
    started.onMessage(request);
    started.onHalfClose();
    if (cancelled) {
      started.onCancel();
    }
  }

  private ServerCall<byte[], byte[]> restricted(CallScope scope, Set<String> checked) {
    return new SimpleForwardingServerCall<>(call) {
      @Override
      public void sendMessage(byte[] response) {
        try {
          super.sendMessage(scope.restrict(method, response, checked));
        } catch (InvalidProtocolBufferException e) {
          // An unparsable response cannot be filtered, so it must not be sent. Throwing cancels the
          // call to Armada, which then ends the client's call.
          throw new UncheckedIOException(e);
        }
      }
    };
  }

  private void close(Status status) {
    call.close(status, new Metadata());
  }

  @Override
  public void onCancel() {
    cancelled = true;
    ServerCall.Listener<byte[]> started = relay;
    if (started != null) {
      started.onCancel();
    }
  }

  @Override
  public void onReady() {
    ServerCall.Listener<byte[]> started = relay;
    if (started != null) {
      started.onReady();
    }
  }
}
