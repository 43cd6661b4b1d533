package dev.signalbox.server.access;

import io.grpc.Status;

/**
 * A call that failed, in words that may go to the client as they are. The code is one of
 * docs/reference/errors.md.
 */
public final class ServiceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The category of a failure, with its status in each protocol. */
  public enum Kind {
    INVALID(Status.Code.INVALID_ARGUMENT, 400),
    UNAUTHENTICATED(Status.Code.UNAUTHENTICATED, 401),
    FORBIDDEN(Status.Code.PERMISSION_DENIED, 403),
    NOT_FOUND(Status.Code.NOT_FOUND, 404),
    CONFLICT(Status.Code.ALREADY_EXISTS, 409),
    TOO_LARGE(Status.Code.RESOURCE_EXHAUSTED, 413),
    EXHAUSTED(Status.Code.RESOURCE_EXHAUSTED, 429),
    UNAVAILABLE(Status.Code.UNAVAILABLE, 503),
    // Not UNAVAILABLE: clients retry that automatically, and the call may have taken effect.
    OUTCOME_UNKNOWN(Status.Code.UNKNOWN, 504),
    DISK_FULL(Status.Code.RESOURCE_EXHAUSTED, 507),
    INTERNAL(Status.Code.INTERNAL, 500);

    private final Status.Code grpc;
    private final int http;

    Kind(Status.Code grpc, int http) {
      this.grpc = grpc;
      this.http = http;
    }

    public Status.Code grpc() {
      return grpc;
    }

    public int http() {
      return http;
    }
  }

  /** It travels in a header of gRPC, which has 8 KiB for all of them. */
  private static final int TEXT_CHARS_MAX = 2_000;

  private final Kind kind;
  private final String code;
  private final String text;
  private boolean hidesDenial;
  private long retryAfterMs;
  private String tokenId = "";
  private String tokenHolder = "";

  public ServiceException(Kind kind, String code, String text) {
    // No stack trace: it is an answer.
    super(code + ": " + cut(text), null, false, false);
    this.kind = kind;
    this.code = code;
    this.text = cut(text);
  }

  /** From a message that begins with its own code. */
  public static ServiceException of(Kind kind, String codeAndText) {
    int colon = codeAndText.indexOf(": ");
    return codeAndText.startsWith("SB-") && colon > 0
        ? new ServiceException(
            kind, codeAndText.substring(0, colon), codeAndText.substring(colon + 2))
        : new ServiceException(kind, "SB-NODE-503", codeAndText);
  }

  private static String cut(String text) {
    return text.length() <= TEXT_CHARS_MAX ? text : text.substring(0, TEXT_CHARS_MAX - 1) + "…";
  }

  /** Marks an error, such as "not found", that conceals a denial from the caller. */
  public ServiceException asDenial() {
    hidesDenial = true;
    return this;
  }

  /** Whether the audit log records it as a denial. */
  public boolean isDenial() {
    return hidesDenial
        || retryAfterMs > 0
        || kind == Kind.UNAUTHENTICATED
        || kind == Kind.FORBIDDEN;
  }

  /** Marks a rejection by a rate limit. */
  public ServiceException withRetryAfter(long ms) {
    retryAfterMs = ms;
    return this;
  }

  /** 0 unless a rate limit has rejected the call. */
  public long retryAfterMs() {
    return retryAfterMs;
  }

  /** The value of the header Retry-After. */
  public String retryAfterSeconds() {
    return Long.toString(Math.ceilDiv(retryAfterMs, 1_000));
  }

  /**
   * Names a rejected token for the audit log.
   *
   * @param holder empty unless the caller has shown the token's secret
   */
  public ServiceException withToken(String id, String holder) {
    tokenId = id;
    tokenHolder = holder;
    return this;
  }

  public String tokenId() {
    return tokenId;
  }

  public String tokenHolder() {
    return tokenHolder;
  }

  public Kind kind() {
    return kind;
  }

  /** As in {@code SB-RUN-404}. */
  public String code() {
    return code;
  }

  /** What, which value, what to do; without the code. */
  public String text() {
    return text;
  }
}
