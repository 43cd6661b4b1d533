package dev.signalbox.armada;

import dev.signalbox.core.error.ErrorCode;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles one Armada API call from the cache, or proxies it. Proxied messages and errors pass
 * through unchanged and are not retained.
 */
final class Relay extends ServerCall.Listener<byte[]> {
  /** A call to Armada that has not started, and its headers. */
  record Forward(ClientCall<byte[], byte[]> call, Metadata headers) {}

  private final ServerCall<byte[], byte[]> caller;
  private final Supplier<Forward> armada;
  private final JobsApi jobs;
  private final String method;

  private byte[] request = {};
  private boolean answered;
  private volatile @Nullable ClientCall<byte[], byte[]> call;

  /** Whether reading from Armada is paused until the caller is ready. Guarded by this. */
  private boolean paused;

  Relay(ServerCall<byte[], byte[]> caller, Supplier<Forward> armada, JobsApi jobs) {
    this.caller = caller;
    this.armada = armada;
    this.jobs = jobs;
    this.method = caller.getMethodDescriptor().getFullMethodName();
    caller.request(1);
  }

  @Override
  public void onMessage(byte[] message) {
    if (call == null) {
      request = message;
      Optional<byte[]> known = jobs.answer(method, message);
      if (known.isPresent()) {
        answer(known.get(), new Metadata());
        return;
      }
    }
    begun().sendMessage(message);
    // No flow control is needed, because no Armada method takes more than one request.
    caller.request(1);
  }

  private void answer(byte[] answer, Metadata trailers) {
    answered = true;
    caller.sendHeaders(new Metadata());
    caller.sendMessage(answer);
    caller.close(Status.OK, trailers);
  }

  private ClientCall<byte[], byte[]> begun() {
    ClientCall<byte[], byte[]> begun = call;
    if (begun == null) {
      Forward forward = armada.get();
      begun = forward.call();
      call = begun;
      begun.start(new Answers(begun), forward.headers());
      begun.request(1);
    }
    return begun;
  }

  @Override
  public void onHalfClose() {
    if (!answered) {
      begun().halfClose();
    }
  }

  @Override
  public void onCancel() {
    ClientCall<byte[], byte[]> begun = call;
    if (begun != null) {
      begun.cancel("the client cancelled the call", null);
    }
  }

  @Override
  public synchronized void onReady() {
    ClientCall<byte[], byte[]> begun = call;
    if (paused && begun != null) {
      paused = false;
      begun.request(1);
    }
  }

  private synchronized void next(ClientCall<byte[], byte[]> from) {
    if (caller.isReady()) {
      from.request(1);
    } else {
      paused = true;
    }
  }

  /** Marks a connection error, so that callers do not mistake it for Armada's response. */
  private static Status unreachable(Status status) {
    return status.withDescription(
        ErrorCode.ARMADA_UNAVAILABLE.message(
            "Armada cannot be reached: " + Problem.text(status) + "; try again"));
  }

  private final class Answers extends ClientCall.Listener<byte[]> {
    private final ClientCall<byte[], byte[]> from;
    private boolean begun;
    private boolean learned;

    private Answers(ClientCall<byte[], byte[]> from) {
      this.from = from;
    }

    @Override
    public void onHeaders(Metadata answerHeaders) {
      begun = true;
      caller.sendHeaders(answerHeaders);
    }

    @Override
    public void onMessage(byte[] message) {
      if (!learned) {
        learned = true;
        // Update the cache first, because the caller may query the job immediately.
        jobs.learn(method, request, message);
      }
      caller.sendMessage(message);
      next(from);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      Optional<JobsApi.OldAnswer> old =
          !begun && status.getCode() == Status.Code.UNAVAILABLE
              ? jobs.oldAnswer(method, request)
              : Optional.empty();
      if (old.isPresent()) {
        answer(old.get().answer(), old.get().age());
      } else {
        caller.close(Problem.isConnection(status) ? unreachable(status) : status, trailers);
      }
    }
  }
}
