package dev.signalbox.server.rpc;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.text.Quoting;

/** The errors of authentication and authorization. None of them contains a credential. */
public final class AuthErrors {
  private AuthErrors() {}

  public static ServiceException unauthenticated(String cause) {
    return new ServiceException(ErrorCode.UNAUTHENTICATED, cause);
  }

  public static ServiceException forbidden(String cause) {
    return new ServiceException(ErrorCode.FORBIDDEN, cause);
  }

  /** The error for a missing role. {@code needed} has the form "runner in etl". */
  public static ServiceException lacks(Caller caller, String needed) {
    return forbidden(
        "this call needs the role %s, and %s has %s; ask an admin for the role"
            .formatted(needed, Quoting.quote(caller.name()), caller.grants().text()));
  }

  public static ServiceException invalid(String problem) {
    return new ServiceException(ErrorCode.AUTH_INVALID, problem);
  }

  public static ServiceException notFound(String problem) {
    return new ServiceException(ErrorCode.AUTH_NOT_FOUND, problem);
  }

  public static ServiceException conflict(String problem) {
    return new ServiceException(ErrorCode.AUTH_CONFLICT, problem);
  }

  static ServiceException rejected(Decision.Rejected rejected) {
    return rejected.reason() == Decision.Reason.AUTH_CHANGED
        ? conflict("the security settings were changed concurrently; try again")
        : new ServiceException(
            ErrorCode.AUTH_LIMIT,
            "the cluster has reached its limit of "
                + rejected.detail()
                + " tokens, nodes or policies; a token counts until 7 days after it has expired or was revoked");
  }
}
