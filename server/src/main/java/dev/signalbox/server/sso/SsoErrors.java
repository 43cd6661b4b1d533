package dev.signalbox.server.sso;

import dev.signalbox.server.access.ServiceException;
import dev.signalbox.server.access.ServiceException.Kind;

/** The errors of single sign-on. None of them contains a token, a code or a secret. */
final class SsoErrors {
  private static final int SHOWN_CHARS_MAX = 300;

  private SsoErrors() {}

  static ServiceException invalid(String problem) {
    return new ServiceException(Kind.INVALID, "SB-SSO-400", problem);
  }

  static ServiceException failed(String cause) {
    return new ServiceException(Kind.UNAUTHENTICATED, "SB-SSO-401", cause);
  }

  static ServiceException noRole(String cause) {
    return new ServiceException(Kind.FORBIDDEN, "SB-SSO-403", cause);
  }

  static ServiceException notFound(String problem) {
    return new ServiceException(Kind.NOT_FOUND, "SB-SSO-404", problem);
  }

  /** The provider responds, but the settings do not fit it. */
  static ServiceException misconfigured(String problem) {
    return new ServiceException(Kind.CONFLICT, "SB-SSO-409", problem);
  }

  static ServiceException unavailable(String cause) {
    return new ServiceException(Kind.UNAVAILABLE, "SB-SSO-503", cause);
  }

  /** Quotes text from the provider, which may be a long URL or explanation. */
  static String shown(String text) {
    String cut = text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "…";
    return '"' + cut.replaceAll("\\p{Cc}", " ") + '"';
  }
}
