package dev.signalbox.server.transport.grpc;

import dev.signalbox.server.rpc.Arrival;
import dev.signalbox.server.rpc.CallContext;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Dispatcher;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.Operation;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.OperationTable.Entry;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.RequestTokens;
import dev.signalbox.server.rpc.Sizing;
import dev.signalbox.server.rpc.TraceHeader;
import io.grpc.Context;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Serves all registered RPCs over gRPC. Every call passes through the dispatcher. */
record GrpcBinding(Dispatcher dispatcher, Executor blocking) {
  /** The table's entries, grouped by service as reflection needs them. */
  List<ServerServiceDefinition> services(OperationTable table) {
    Map<String, List<ServerMethodDefinition<?, ?>>> byService = new LinkedHashMap<>();
    for (Entry<?, ?> entry : table.entries()) {
      byService
          .computeIfAbsent(entry.method().getServiceName(), name -> new ArrayList<>())
          .add(bind(entry));
    }
    List<ServerServiceDefinition> services = new ArrayList<>();
    byService.forEach(
        (name, methods) -> {
          // A generated method's schema also describes its service.
          var descriptor =
              ServiceDescriptor.newBuilder(name)
                  .setSchemaDescriptor(
                      methods.getFirst().getMethodDescriptor().getSchemaDescriptor());
          methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
          var service = ServerServiceDefinition.builder(descriptor.build());
          methods.forEach(service::addMethod);
          services.add(service.build());
        });
    return services;
  }

  HandlerRegistry fallback(OperationTable table) {
    return new HandlerRegistry() {
      @Override
      public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
          String name, @Nullable String authority) {
        return table.findFallback(name).map(entry -> bind(entry)).orElse(null);
      }
    };
  }

  private <A, B> ServerMethodDefinition<A, B> bind(Entry<A, B> entry) {
    MethodDescriptor<A, B> method = entry.method();
    var lenient = new DispatchedCall.NullIfMalformed<>(method.getRequestMarshaller());
    return ServerMethodDefinition.create(
        method.toBuilder().setRequestMarshaller(lenient).build(),
        (call, headers) -> {
          if (dispatcher.gate().isOpen() || !entry.operation().get().rule().getWaitsForStart()) {
            return start(entry, call, headers);
          }
          HeldCall<A> held = new HeldCall<>();
          dispatcher.gate().opened().thenRun(() -> held.begin(() -> start(entry, call, headers)));
          return held;
        });
  }

  private <A, B> ServerCall.Listener<A> start(
      Entry<A, B> entry, ServerCall<A, B> grpc, Metadata headers) {
    return RequestTokens.usedBy(entry.operation().get())
        ? new RequestFirst<>(
            grpc, request -> start(entry, grpc, headers, request.flatMap(RequestTokens::of)))
        : start(entry, grpc, headers, Optional.empty());
  }

  private <A, B> ServerCall.Listener<A> start(
      Entry<A, B> entry, ServerCall<A, B> grpc, Metadata headers, Optional<String> requestToken) {
    Operation operation = entry.operation().get();
    Arrival arrival =
        new Arrival(
            "grpc",
            Objects.requireNonNull(grpc.getAttributes().get(PeerFilter.CONNECTION)),
            name -> name.equals(RequestTokens.HEADER) ? requestToken : header(headers, name));
    Dispatcher.Call call = dispatcher.begin(operation, arrival);
    var dispatched = new DispatchedCall<>(grpc, call);
    return admit(entry, dispatched, headers, false);
  }

  private <A, B> ServerCall.Listener<A> admit(
      Entry<A, B> entry, DispatchedCall<A, B> dispatched, Metadata headers, boolean mayBlock) {
    Dispatcher.Call call = dispatched.call();
    try {
      if (!call.admit(mayBlock)) {
        HeldCall<A> held = new HeldCall<>();
        Context context = Context.current();
        call.resume(
            blocking,
            blocks ->
                context.run(() -> held.begin(() -> admit(entry, dispatched, headers, blocks))));
        return held;
      }
      call.onLapse(dispatched::interrupt);
      return dispatched.listener(
          handler(entry.handler(), call, headers).startCall(dispatched, headers));
    } catch (RuntimeException e) {
      dispatched.close(Statuses.of(e), new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }

  private <A, B> ServerCallHandler<A, B> handler(
      Handler<A, B> handler, Dispatcher.Call call, Metadata headers) {
    Caller caller = call.caller();
    return switch (handler) {
      case Handler.Raw<A, B> raw -> raw.grpc().apply(caller);
      case Handler.Unary<A, B> unary ->
          ServerCalls.asyncUnaryCall(
              (request, out) ->
                  unary(
                      unary, call, TraceHeader.addTo(request, name -> header(headers, name)), out));
      case Handler.Streaming<A, B> streaming ->
          ServerCalls.asyncServerStreamingCall(
              (request, out) -> stream(streaming, caller, request, out));
    };
  }

  private <A, B> void unary(
      Handler.Unary<A, B> handler, Dispatcher.Call dispatched, A request, StreamObserver<B> out) {
    Presence client = new Presence();
    var call = (ServerCallStreamObserver<B>) out;
    call.setOnCancelHandler(client::leave);
    call.setOnCloseHandler(client::served);
    boolean outlivesClient = dispatched.awaitHandler();
    BiConsumer<@Nullable B, @Nullable Throwable> done =
        (response, failure) -> {
          if (!outlivesClient && call.isCancelled()) {
            return;
          }
          Status status = failure == null ? Status.OK : Statuses.of(failure);
          dispatched.handled(response, status);
          if (failure == null && !call.isCancelled()) {
            out.onNext(response);
          }
          finish(out, failure == null ? null : status.asException());
        };
    try {
      handler
          .handle(dispatched.context(client, Sizing.PROTOBUF, blocking), request)
          .whenComplete(done);
    } catch (Exception | Error e) {
      done.accept(null, e);
    }
  }

  private static Optional<String> header(Metadata headers, String name) {
    var key = Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    return name.equals(Arrival.FORWARDED_FOR)
        ? Optional.ofNullable(headers.getAll(key)).map(all -> String.join(",", all))
        : Optional.ofNullable(headers.get(key));
  }

  private <A, B> void stream(
      Handler.Streaming<A, B> handler, Caller caller, A request, StreamObserver<B> out) {
    StreamWriter<B> sink = new StreamWriter<>(out);
    CallContext call = new CallContext(caller, sink.client(), Sizing.PROTOBUF, blocking);
    call.offload(
            () -> {
              handler.handle(call, request, sink);
              return true;
            })
        .whenComplete((done, failure) -> finish(out, failure));
  }

  private static void finish(StreamObserver<?> out, @Nullable Throwable failure) {
    if (((ServerCallStreamObserver<?>) out).isCancelled()) {
      return;
    }
    if (failure == null) {
      out.onCompleted();
    } else {
      out.onError(Statuses.of(failure).asRuntimeException());
    }
  }
}
