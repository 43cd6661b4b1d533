package dev.signalbox.server.rpc;

import com.google.protobuf.Descriptors;
import dev.signalbox.api.v1.HttpRoute;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What an operation means for the audit log and rate limits. Derived from its declaration. */
public enum CallKind {
  READ,
  CHANGE,
  /** One piece of an upload or of standard input. */
  CHUNK,
  /** Needs no credentials, as the steps of a login do. */
  PUBLIC,
  /** A change whose handler authenticates the sender, and limits its rate. */
  WEBHOOK,
  /** A probe, a file of the web UI, or a call of a server or worker. */
  INTERNAL;

  private static final List<String> READ_VERBS = List.of("Get", "List", "Watch", "Health");

  public static CallKind of(Operation operation) {
    return switch (operation.rule().getPermission()) {
      case PERMISSION_VIEW -> operation.rule().getChangesState() ? CHANGE : READ;
      case PERMISSION_METRICS -> READ;
      case PERMISSION_SERVER, PERMISSION_WORKER -> INTERNAL;
      case PERMISSION_PUBLIC ->
          operation.isProbe() || operation.name().equals(Operation.WEB_UI)
              ? INTERNAL
              : isPublicRead(operation)
                  ? READ
                  : operation.rule().getChangesState() ? WEBHOOK : PUBLIC;
      default -> reads(operation) ? READ : isChunked(operation.rpc()) ? CHUNK : CHANGE;
    };
  }

  /** Whether such a call may change something, so that the audit log may need its response. */
  public boolean mayChange() {
    return this != READ && this != INTERNAL;
  }

  private static boolean reads(Operation operation) {
    List<HttpRoute> routes = operation.rule().getHttpList();
    if (!routes.isEmpty()) {
      return routes.stream().allMatch(HttpRoute::hasGet);
    }
    int method = operation.name().lastIndexOf('/') + 1;
    return READ_VERBS.stream().anyMatch(verb -> operation.name().startsWith(verb, method));
  }

  private static boolean isChunked(Descriptors.@Nullable MethodDescriptor rpc) {
    return rpc != null
        && rpc.getInputType().findFieldByName("offset") != null
        && rpc.getInputType().findFieldByName("data") != null;
  }

  /** The web UI, doctor and token verifiers call these too often for the login rate limit. */
  private static boolean isPublicRead(Operation operation) {
    return operation.name().equals("signalbox.v1.Auth/GetLoginOptions")
        || operation.name().equals("signalbox.v1.Doctor/GetTime")
        || operation.name().startsWith("signalbox.v1.IdentityService/");
  }
}
