package dev.signalbox.armada.server;

import dev.signalbox.armada.ArmadaCaller;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.AuthErrors;
import dev.signalbox.server.rpc.Caller;
import io.grpc.Metadata;
import io.grpc.Status;

/** Checks for the role that a call needs. An Armada queue counts as the namespace of its name. */
record QueueAccess(Caller caller, Role role) implements ArmadaCaller {
  /** The namespace that controls access to the queue; all namespaces if the name is invalid. */
  private static String namespace(String queue) {
    return Bounds.isName(queue) ? queue : Grants.EVERY;
  }

  void require(String queue) {
    caller.require(role, namespace(queue));
  }

  @Override
  public boolean allowedIn(String queue) {
    return caller.grants().allowsEverywhere(role) || caller.grants().allows(role, namespace(queue));
  }

  @Override
  public Status denied(String queue) {
    return status(Grants.text(role, namespace(queue)));
  }

  @Override
  public Status deniedJob(String id) {
    return status(role.text() + " in the queue of job " + Quoting.quote(id));
  }

  private Status status(String needed) {
    return Status.PERMISSION_DENIED.withDescription(AuthErrors.lacks(caller, needed).getMessage());
  }

  @Override
  public Metadata forwarded(Metadata headers) {
    return ForwardedHeaders.of(headers, authenticated());
  }

  @Override
  public boolean authenticated() {
    return caller.kind() == Caller.Kind.USER;
  }
}
