package dev.signalbox.server.operation;

import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.signalbox.api.v1.Permission;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.server.access.Caller;
import dev.signalbox.server.access.Gate;
import dev.signalbox.server.access.ServiceException;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Every call passes here, whatever its protocol. The dispatcher identifies the caller, checks the
 * operation's permission, and reports the call when it has ended.
 */
public final class Dispatcher {
  private final Gate gate;
  private final Supplier<Authenticator> authenticator;
  private final Consumer<Call> ended;
  private final Map<Call, Consumer<ServiceException>> open = new ConcurrentHashMap<>();

  /**
   * @param authenticator may wait until the server is wired
   * @param ended receives each call once, on the thread that ends it; must not block
   */
  public Dispatcher(Gate gate, Supplier<Authenticator> authenticator, Consumer<Call> ended) {
    this.gate = gate;
    this.authenticator = authenticator;
    this.ended = ended;
  }

  public Gate gate() {
    return gate;
  }

  /** Starts a call. The transport then admits it, and ends it in any case. */
  public Call begin(Operation operation, Arrival arrival) {
    return new Call(operation, arrival);
  }

  /** Ends the streams and waiting reads whose credentials have expired or been revoked. */
  public void endLapsed() {
    for (Call call : List.copyOf(open.keySet())) {
      Optional<ServiceException> reason = authenticator.get().lapsed(call.caller());
      Consumer<ServiceException> interrupt = reason.isPresent() ? open.remove(call) : null;
      if (interrupt != null) {
        interrupt.accept(reason.orElseThrow());
      }
    }
  }

  /** One call, from its headers to its outcome. */
  public final class Call {
    private final Operation operation;
    private final Arrival arrival;
    private final long startNs = System.nanoTime();
    private final AtomicBoolean over = new AtomicBoolean();
    private volatile Caller caller = Caller.NOBODY;
    private volatile @Nullable Object request;
    private Status.Code outcome = Status.Code.UNKNOWN;
    private long durationNs;

    private Call(Operation operation, Arrival arrival) {
      this.operation = operation;
      this.arrival = arrival;
    }

    /**
     * Checks the caller, before the request is read.
     *
     * @param mayBlock false on an event loop
     * @return false if it must be called again on a thread that may block
     * @throws ServiceException if the call is rejected
     */
    public boolean admit(boolean mayBlock) {
      Permission permission = operation.rule().getPermission();
      if (permission == Permission.PERMISSION_UNSPECIFIED
          || permission == Permission.UNRECOGNIZED) {
        throw new IllegalStateException(operation.name() + " declares no permission");
      }
      if (operation.isProbe()) {
        return true;
      }
      if (operation.isForUsers()) {
        gate.enter();
      }
      Optional<Caller> identified = authenticator.get().identify(operation, arrival, mayBlock);
      if (identified.isPresent()) {
        caller = identified.get();
        Authorizer.check(operation, caller);
      }
      return identified.isPresent();
    }

    /** Sets how the transport ends an admitted call whose credentials lapse. It must not block. */
    public void onLapse(Consumer<ServiceException> interrupt) {
      if (operation.isInterruptible()
          && operation.rule().getPermission() != Permission.PERMISSION_PUBLIC) {
        open.put(this, interrupt);
        if (over.get()) {
          open.remove(this);
        }
      }
    }

    /**
     * Records the request, which names the resource.
     *
     * @param message a protobuf message, or the bytes of one that is relayed unread
     */
    public void received(Object message) {
      request = message;
    }

    /** Ends the call. Only the first outcome counts. */
    public void end(Status.Code code) {
      if (over.compareAndSet(false, true)) {
        open.remove(this);
        outcome = code;
        durationNs = System.nanoTime() - startNs;
        ended.accept(this);
      }
    }

    public Operation operation() {
      return operation;
    }

    public Arrival arrival() {
      return arrival;
    }

    public Caller caller() {
      return caller;
    }

    /** Never contains a token, because a token is a credential. Computed on each use. */
    public Resource resource() {
      Resource named = Resource.of(operation.rule().getResource(), message());
      return new Resource(named.kind(), named.names().stream().map(this::withoutToken).toList());
    }

    private String withoutToken(String name) {
      if (Credential.looksLike(name)) {
        return Credential.parse(name).map(Credential::id).orElse("(invalid token)");
      }
      return TokenCodec.looksLikeToken(name)
          ? authenticator.get().runOf(name).map(RunId::toString).orElse("(invalid token)")
          : name;
    }

    private @Nullable Message message() {
      Descriptors.MethodDescriptor rpc = operation.rpc();
      if (request instanceof byte[] bytes && rpc != null) {
        try {
          return DynamicMessage.parseFrom(rpc.getInputType(), bytes);
        } catch (InvalidProtocolBufferException e) {
          return null; // The receiver rejects it.
        }
      }
      return request instanceof Message message ? message : null;
    }

    /** In gRPC's terms, for REST too. Valid once the call has ended. */
    public Status.Code outcome() {
      return outcome;
    }

    /** Valid once the call has ended. */
    public long durationNs() {
      return durationNs;
    }
  }
}
