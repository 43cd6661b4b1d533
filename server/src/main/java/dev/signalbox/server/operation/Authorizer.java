package dev.signalbox.server.operation;

import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.Role;
import dev.signalbox.server.access.AuthErrors;
import dev.signalbox.server.access.Caller;
import java.util.Optional;

/** Checks an identified caller against the permission of an operation. */
final class Authorizer {
  private Authorizer() {}

  /** Runs before the request is read, so it does not know the namespace. */
  static void check(Operation operation, Caller caller) {
    Optional<Role> role = operation.role();
    if (role.isEmpty()) {
      return;
    }
    String resource = operation.rule().getResource();
    if (role.get() == Role.ADMIN
        && !resource.startsWith("namespace/")
        && !resource.startsWith("token/")) {
      caller.require(Role.ADMIN, Grants.EVERY);
    } else if (!caller.grants().allowsSomewhere(role.get()) && !isBlobOfWorker(resource, caller)) {
      throw AuthErrors.lacks(caller, role.get().text());
    }
  }

  private static boolean isBlobOfWorker(String resource, Caller caller) {
    return caller.kind() == Caller.Kind.WORKER && resource.startsWith("blob/");
  }
}
