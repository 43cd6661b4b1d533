package dev.signalbox.server.rpc;

import com.google.common.base.Suppliers;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Every RPC that this server serves, with its handler. Filled once, before the ports use it. */
public final class OperationTable {
  /** The operation is read on first use, because descriptors would slow the server's start. */
  public record Entry<A, B>(
      MethodDescriptor<A, B> method, Supplier<Operation> operation, Handler<A, B> handler) {}

  /** A handler that runs on its own thread. */
  public interface Blocking<A, B> {
    B handle(Caller caller, A request) throws Exception;
  }

  /** A handler that only computes. See {@link ReadPool#run}. */
  public interface Pooled<A, B> {
    B handle(Caller caller, A request, Runnable checkpoint);
  }

  private final ReadPool reads = new ReadPool();
  private final List<Entry<?, ?>> entries = new ArrayList<>();
  private Function<String, Optional<Entry<?, ?>>> fallback = name -> Optional.empty();

  /** Adds a handler that may block, which is the usual kind. */
  public <A, B> void blocking(MethodDescriptor<A, B> method, Blocking<A, B> handler) {
    nonBlocking(
        method, (call, request) -> call.offload(() -> handler.handle(call.caller(), request)));
  }

  /** Adds a read whose work grows with the state. */
  public <A, B> void pooled(MethodDescriptor<A, B> method, Pooled<A, B> handler) {
    nonBlocking(
        method,
        (call, request) ->
            call.offload(
                () ->
                    reads.run(
                        call.client(),
                        checkpoint -> handler.handle(call.caller(), request, checkpoint))));
  }

  /** For a handler of which only a part belongs in the pool. */
  public ReadPool reads() {
    return reads;
  }

  /** Adds a handler that may block, and whose response follows later, such as after a commit. */
  public <A, B> void deferred(
      MethodDescriptor<A, B> method, Blocking<A, CompletionStage<B>> handler) {
    nonBlocking(
        method,
        (call, request) ->
            call.offload(() -> handler.handle(call.caller(), request)).thenCompose(stage -> stage));
  }

  /** Adds a handler that starts on the event loop, or that needs the full call context. */
  public <A, B> void nonBlocking(MethodDescriptor<A, B> method, Handler.Unary<A, B> handler) {
    add(method, handler);
  }

  /** Adds a frequent write as an {@link OptimisticWrite}, which usually skips the read barrier. */
  public <A, B> void optimistic(MethodDescriptor<A, B> method, OptimisticWrite.Work<A, B> work) {
    Handler.Unary<A, B> handler = (call, request) -> OptimisticWrite.handle(work, call, request);
    entries.add(
        new Entry<>(method, Suppliers.memoize(() -> declared(method).asOptimistic()), handler));
  }

  /** Adds a server-streaming handler. A REST route for it needs its own response encoding. */
  public <A, B> void streaming(MethodDescriptor<A, B> method, Handler.Streaming<A, B> handler) {
    add(method, handler);
  }

  public <A, B> void add(MethodDescriptor<A, B> method, Handler<A, B> handler) {
    entries.add(new Entry<>(method, Suppliers.memoize(() -> declared(method)), handler));
  }

  /** Adds a method that has no operation option in a .proto file. */
  public void add(Entry<?, ?> entry) {
    entries.add(entry);
  }

  /** Adds a generated gRPC service that handles its calls itself. */
  public void raw(ServerServiceDefinition service) {
    raw(service, OperationTable::declared);
  }

  /** Adds a raw gRPC service whose methods have no operation option in a .proto file. */
  public void raw(
      ServerServiceDefinition service, Function<MethodDescriptor<?, ?>, Operation> declare) {
    service.getMethods().forEach(method -> entries.add(entry(method, declare)));
  }

  /** Sets the lookup for methods that are not in the table. */
  public void fallback(Function<String, Optional<Entry<?, ?>>> byFullName) {
    fallback = byFullName;
  }

  private static <A, B> Entry<A, B> entry(
      ServerMethodDefinition<A, B> found, Function<MethodDescriptor<?, ?>, Operation> declare) {
    MethodDescriptor<A, B> method = found.getMethodDescriptor();
    return new Entry<>(
        method,
        Suppliers.memoize(() -> declare.apply(method)),
        new Handler.Raw<>(caller -> found.getServerCallHandler()));
  }

  public boolean has(MethodDescriptor<?, ?> method) {
    return entries().stream().anyMatch(entry -> entry.method().equals(method));
  }

  private static Operation declared(MethodDescriptor<?, ?> method) {
    var schema =
        (ProtoMethodDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor());
    return Operation.of(schema.getMethodDescriptor());
  }

  public List<Entry<?, ?>> entries() {
    return List.copyOf(entries);
  }

  public Optional<Entry<?, ?>> findFallback(String fullMethodName) {
    return fallback.apply(fullMethodName);
  }
}
