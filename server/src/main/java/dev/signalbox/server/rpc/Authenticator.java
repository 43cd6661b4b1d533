package dev.signalbox.server.rpc;

import dev.signalbox.core.run.RunId;
import java.util.Optional;

/** Establishes who makes a call. */
public interface Authenticator {
  /**
   * Identifies the caller of an operation.
   *
   * @param mayBlock false on an event loop
   * @return empty only if it would have to block
   * @throws ServiceException if the credentials are missing or invalid
   */
  Optional<Caller> identify(Operation operation, Arrival arrival, boolean mayBlock);

  /** Whether a user's call may carry credentials that the state decides on. Does not block. */
  default boolean checksCredentials() {
    return false;
  }

  /** Why a caller's open call must end now, if it must. Does not block. */
  Optional<ServiceException> lapsed(Caller caller);

  /** The run of a valid run token. */
  Optional<RunId> runOf(String token);
}
