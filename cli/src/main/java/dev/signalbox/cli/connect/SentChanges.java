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
 * Notes the latest call of one try. A change whose response was lost must not be sent again, unless
 * its RPC is declared idempotent: the copy could overwrite a later change by somebody else.
 */
final class SentChanges implements ClientInterceptor {
  private volatile @Nullable MethodDescriptor<?, ?> latest;

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    latest = method;
    return next.newCall(method, options);
  }

  /** Loads the API's descriptors, so it is for failures only. */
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
