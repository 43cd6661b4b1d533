package dev.signalbox.server.rpc;

import dev.signalbox.core.error.Coded;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import io.grpc.Status;

/** A failed call. Its message may be sent to the client as it is. */
public final class ServiceException extends RuntimeException implements Coded {
  private static final long serialVersionUID = 1L;

  /** gRPC sends the text in a header, and limits all headers to 8 KiB. */
  private static final int TEXT_CHARS_MAX = 2_000;

  private final ErrorCode.Status status;
  private final ErrorCode code;
  private final String text;
  private boolean hidesDenial;
  private long retryAfterMs;
  private String tokenId = "";
  private String tokenHolder = "";

  public ServiceException(ErrorCode code, String text) {
    this(code, code.status(), text);
  }

  /** Overrides the error code's usual status, for compatibility with earlier releases. */
  public ServiceException(ErrorCode code, ErrorCode.Status status, String text) {
    // No stack trace, because it is an expected response.
    super(code.message(Bounds.cut(text, TEXT_CHARS_MAX)), null, false, false);
    this.status = status;
    this.code = code;
    this.text = Bounds.cut(text, TEXT_CHARS_MAX);
  }

  /** Parses an error message with its code, as stored in the state or sent by another server. */
  public static ServiceException of(String message) {
    ErrorCode code = ErrorCode.parse(message).orElse(ErrorCode.SERVER_UNAVAILABLE);
    return new ServiceException(code, code.textOf(message));
  }

  /** Throws the error in a field of another server's response, unless the field is empty. */
  public static void throwIfSet(String message) {
    if (!message.isEmpty()) {
      throw of(message);
    }
  }

  /** Like {@link #of(String)}, for a call that has one status for all codes. */
  public static ServiceException of(ErrorCode.Status status, String message) {
    return of(message).withStatus(status);
  }

  public ServiceException withStatus(ErrorCode.Status other) {
    return new ServiceException(code, other, text);
  }

  public static Status.Code grpc(ErrorCode.Status status) {
    return switch (status) {
      case INVALID, UNSUPPORTED_MEDIA_TYPE -> Status.Code.INVALID_ARGUMENT;
      case UNAUTHENTICATED -> Status.Code.UNAUTHENTICATED;
      case FORBIDDEN -> Status.Code.PERMISSION_DENIED;
      case NOT_FOUND, METHOD_NOT_ALLOWED -> Status.Code.NOT_FOUND;
      case CONFLICT -> Status.Code.ALREADY_EXISTS;
      case TOO_LARGE, EXHAUSTED, DISK_FULL -> Status.Code.RESOURCE_EXHAUSTED;
      case UNAVAILABLE -> Status.Code.UNAVAILABLE;
      // Not UNAVAILABLE: clients retry that automatically, and the call may have taken effect.
      case OUTCOME_UNKNOWN -> Status.Code.UNKNOWN;
      case INTERNAL, NONE -> Status.Code.INTERNAL;
    };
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
        || status == ErrorCode.Status.UNAUTHENTICATED
        || status == ErrorCode.Status.FORBIDDEN;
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

  /** Names a rejected token for the audit log. The holder is empty unless its secret matched. */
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

  public ErrorCode.Status status() {
    return status;
  }

  @Override
  public ErrorCode code() {
    return code;
  }

  /** The message without the code. */
  public String text() {
    return text;
  }
}
