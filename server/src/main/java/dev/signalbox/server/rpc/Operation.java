package dev.signalbox.server.rpc;

import com.google.protobuf.Descriptors;
import dev.signalbox.api.v1.OperationProto;
import dev.signalbox.api.v1.OperationRule;
import dev.signalbox.api.v1.Permission;
import dev.signalbox.core.auth.NarrowRole;
import dev.signalbox.core.auth.Role;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What an API call does, as its RPC declares it.
 *
 * @param name the full gRPC method name, or the method and path of a route that has no RPC
 * @param rpc null if none of our .proto files has it
 * @param optimistic whether its handler is an {@link OptimisticWrite}
 */
public record Operation(
    String name,
    OperationRule rule,
    Descriptors.@Nullable MethodDescriptor rpc,
    boolean optimistic) {
  /** The name of the operation that serves the pages and files of the web UI. */
  public static final String WEB_UI = "/ui";

  public Operation(String name, OperationRule rule, Descriptors.@Nullable MethodDescriptor rpc) {
    this(name, rule, rpc, false);
  }

  Operation asOptimistic() {
    return new Operation(name, rule, rpc, true);
  }

  /** Reads the operation from the RPC's options in its .proto file. */
  public static Operation of(Descriptors.MethodDescriptor rpc) {
    return new Operation(
        rpc.getService().getFullName() + "/" + rpc.getName(),
        rpc.getOptions().hasExtension(OperationProto.operation)
            ? rpc.getOptions().getExtension(OperationProto.operation)
            : rpc.getService().getOptions().getExtension(OperationProto.operations),
        rpc);
  }

  /** An operation on the whole cluster that has no RPC of ours, such as a health check. */
  public static Operation of(String name, Permission permission) {
    var rule = OperationRule.newBuilder().setPermission(permission).setResource("cluster");
    return new Operation(name, rule.build(), null);
  }

  /** A cluster operation that reveals no namespace's data, so any viewer may call it. */
  public static Operation forAnyViewer(String name) {
    OperationRule rule = of(name, Permission.PERMISSION_VIEW).rule();
    return new Operation(name, rule.toBuilder().setAnyNamespace(true).build(), null);
  }

  /** Whether users call it, unlike probes and the cluster's own servers and workers. */
  public boolean isForUsers() {
    return switch (rule.getPermission()) {
      case PERMISSION_USER,
          PERMISSION_VIEW,
          PERMISSION_RUN,
          PERMISSION_EDIT,
          PERMISSION_ADMIN,
          PERMISSION_BACKUP,
          PERMISSION_METRICS ->
          true;
      case PERMISSION_PUBLIC -> rpc != null; // Public RPCs are logins and webhooks.
      default -> false;
    };
  }

  /** Whether it is a health check, which load balancers and orchestrators make without TLS. */
  public boolean isProbe() {
    return rule.getPermission() == Permission.PERMISSION_PUBLIC
        && (name.startsWith("grpc.health.") || name.equals("/healthz") || name.equals("/readyz"));
  }

  /** Whether a call must wait until this server's state is up to date. */
  boolean needsBarrier(BooleanSupplier checksCredentials) {
    Permission permission = rule.getPermission();
    if (!isForUsers() && permission != Permission.PERMISSION_JOIN) {
      return false;
    }
    return (rpc != null && !rule.getIgnoresState())
        || (permission != Permission.PERMISSION_PUBLIC && checksCredentials.getAsBoolean());
  }

  /** The role that a caller needs; empty if the permission is not a role. */
  public Optional<Role> role() {
    return switch (rule.getPermission()) {
      case PERMISSION_VIEW -> Optional.of(Role.VIEWER);
      case PERMISSION_RUN -> Optional.of(Role.RUNNER);
      case PERMISSION_EDIT -> Optional.of(Role.EDITOR);
      case PERMISSION_ADMIN -> Optional.of(Role.ADMIN);
      default -> Optional.empty();
    };
  }

  /** The special-purpose role that a caller needs; empty if the permission has none. */
  public Optional<NarrowRole> narrowRole() {
    return switch (rule.getPermission()) {
      case PERMISSION_BACKUP -> Optional.of(NarrowRole.BACKUP);
      case PERMISSION_METRICS -> Optional.of(NarrowRole.METRICS);
      default -> Optional.empty();
    };
  }

  /**
   * Whether the call may be aborted when its credentials become invalid. Streams and reads may;
   * unary writes run to the end, so that their outcome is known.
   */
  boolean isInterruptible() {
    return rpc == null
        || rpc.isServerStreaming()
        || (rule.getPermission() == Permission.PERMISSION_VIEW && !rule.getChangesState());
  }
}
