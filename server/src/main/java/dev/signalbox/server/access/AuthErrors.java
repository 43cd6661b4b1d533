package dev.signalbox.server.access;

import dev.signalbox.core.state.Decision;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.access.ServiceException.Kind;

/** The errors of authentication and authorization. None of them contains a credential. */
public final class AuthErrors {
  private AuthErrors() {}

  public static ServiceException unauthenticated(String cause) {
    return new ServiceException(Kind.UNAUTHENTICATED, "SB-AUTH-401", cause);
  }

  public static ServiceException forbidden(String cause) {
    return new ServiceException(Kind.FORBIDDEN, "SB-AUTH-403", cause);
  }

  /** The caller lacks a role, given as in "runner in etl". */
  public static ServiceException lacks(Caller caller, String needed) {
    return forbidden(
        "this call needs the role %s, and %s has %s; ask an admin for the role"
            .formatted(needed, Quoting.quote(caller.name()), caller.grants().text()));
  }

  public static ServiceException invalid(String problem) {
    return new ServiceException(Kind.INVALID, "SB-AUTH-400", problem);
  }

  public static ServiceException notFound(String problem) {
    return new ServiceException(Kind.NOT_FOUND, "SB-AUTH-404", problem);
  }

  public static ServiceException conflict(String problem) {
    return new ServiceException(Kind.CONFLICT, "SB-AUTH-409", problem);
  }

  static ServiceException rejected(Decision.Rejected rejected) {
    return rejected.reason() == Decision.Reason.AUTH_CHANGED
        ? conflict("the security settings were changed concurrently; try again")
        : new ServiceException(
            Kind.EXHAUSTED,
            "SB-AUTH-429",
            "the cluster has reached its limit of "
                + rejected.detail()
                + " tokens, nodes or policies; a token counts until 7 days after it has expired or was revoked");
  }
}
