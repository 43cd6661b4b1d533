package dev.signalbox.server.rpc;

import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.run.RunId;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Sends calls directly to a dispatcher, without gRPC or HTTP. */
public final class FakeCalls implements Authenticator {
  public final Dispatcher dispatcher =
      new Dispatcher(new Gate(ServiceLimits.DEFAULT).open(), () -> this, _ -> {});

  /** Returns or throws the result of authentication. */
  public Supplier<Caller> caller =
      () -> new Caller(Caller.Kind.USER, "etl-user", "0123456789", Grants.ALL);

  public boolean secured;
  public String peer = "192.0.2.1";

  public static Arrival arrival(String peer, Map<String, String> headers) {
    var address = new InetSocketAddress(InetAddress.ofLiteral(peer), 1);
    return new Arrival(
        "grpc",
        new PeerConnection(address, address, null),
        name -> Optional.ofNullable(headers.get(name)));
  }

  /** Admits a call, or ends it and throws. */
  public Dispatcher.Call admit(MethodDescriptor<?, ?> method) {
    var schema =
        (ProtoMethodDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor());
    Dispatcher.Call call =
        dispatcher.begin(Operation.of(schema.getMethodDescriptor()), arrival(peer, Map.of()));
    try {
      call.admit(true);
    } catch (ServiceException e) {
      call.end(ServiceException.grpc(e.status()).toStatus().withCause(e));
      throw e;
    }
    return call;
  }

  /** Simulates a successful call. */
  public <A, B> void call(MethodDescriptor<A, B> method, A request, B response) {
    Dispatcher.Call call = admit(method);
    call.received(request);
    call.responded(response);
    call.end(io.grpc.Status.OK);
  }

  @Override
  public boolean checksCredentials() {
    return secured;
  }

  @Override
  public Optional<Caller> identify(Operation operation, Arrival arrival, boolean mayBlock) {
    return Optional.of(CallKind.of(operation) == CallKind.PUBLIC ? Caller.NOBODY : caller.get());
  }

  @Override
  public Optional<ServiceException> lapsed(Caller lapsing) {
    return Optional.empty();
  }

  @Override
  public Optional<RunId> runOf(String token) {
    return Optional.empty();
  }
}
