package dev.signalbox.cli.connect;

import com.google.protobuf.Descriptors;
import dev.signalbox.api.v1.HttpRoute;
import dev.signalbox.api.v1.OperationProto;
import dev.signalbox.api.v1.OperationRule;
import dev.signalbox.api.v1.Permission;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the RPC last sent, to decide whether to retry. A write whose response was lost is resent
 * only if it is declared idempotent, because the duplicate could overwrite another client's later
 * change.
 */
final class SentChanges implements ClientInterceptor {
  private volatile @Nullable MethodDescriptor<?, ?> latest;

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    latest = method;
    return next.newCall(method, options);
  }

  /** Call this only after a failure, because it loads the API's descriptors. */
  boolean mayRepeat() {
    MethodDescriptor<?, ?> method = latest;
    return method == null
        || method.isIdempotent()
        || (method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
            && reads(schema.getMethodDescriptor()));
  }

  private static boolean reads(Descriptors.MethodDescriptor rpc) {
    OperationRule rule = rpc.getOptions().getExtension(OperationProto.operation);
    return (rule.getPermission() == Permission.PERMISSION_VIEW && !rule.getChangesState())
        || rpc.getName().startsWith("Get")
        || rule.getHttpList().stream().anyMatch(HttpRoute::hasGet);
  }
}
