package dev.signalbox.sso;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.rpc.ServiceException;

/** The errors of single sign-on. None of them contains a token, a code or a secret. */
final class SsoErrors {
  private static final int SHOWN_CHARS_MAX = 300;

  private SsoErrors() {}

  static ServiceException invalid(String problem) {
    return new ServiceException(ErrorCode.SSO_INVALID, problem);
  }

  static ServiceException failed(String cause) {
    return new ServiceException(ErrorCode.SSO_LOGIN_FAILED, cause);
  }

  static ServiceException noRole(String cause) {
    return new ServiceException(ErrorCode.SSO_NO_ROLE, cause);
  }

  static ServiceException notFound(String problem) {
    return new ServiceException(ErrorCode.SSO_NOT_CONFIGURED, problem);
  }

  /** The provider responds, but the settings do not fit it. */
  static ServiceException misconfigured(String problem) {
    return new ServiceException(ErrorCode.SSO_MISCONFIGURED, problem);
  }

  static ServiceException unavailable(String cause) {
    return new ServiceException(ErrorCode.SSO_UNAVAILABLE, cause);
  }

  /** Quotes text from the provider, which may be a long URL or explanation. */
  static String shown(String text) {
    String cut = text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "…";
    return '"' + cut.replaceAll("\\p{Cc}", " ") + '"';
  }
}
