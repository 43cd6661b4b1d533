package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteWriter;

/**
 * A server or worker that has joined. Its certificates are valid only with {@code publicKey}.
 *
 * @param publicKey in Base64
 * @param expiresMs when a worker's latest certificate expires; 0 for a server
 */
public record NodeIdentity(
    String id, boolean server, String publicKey, long createdMs, long expiresMs, boolean revoked)
    implements AuthRecord {
  public static final Kind<NodeIdentity> KIND =
      new Kind<>(
          3,
          NodeIdentity.class,
          in ->
              new NodeIdentity(
                  in.string(), in.bool(), in.string(), in.varint(), in.varint(), in.bool()));

  /**
   * How long a worker's identity is kept after its certificate expires. Workers are often
   * temporary, and need a join token after expiry anyway.
   */
  private static final long REMEMBERED_MS = 7L * 24 * 3_600 * 1_000;

  public NodeIdentity(
      String id, boolean server, String publicKey, long createdMs, boolean revoked) {
    this(id, server, publicKey, createdMs, 0, revoked);
  }

  public NodeIdentity revoke() {
    return new NodeIdentity(id, server, publicKey, createdMs, expiresMs, true);
  }

  public NodeIdentity certifiedUntil(long untilMs) {
    return new NodeIdentity(
        id, server, publicKey, createdMs, Math.max(expiresMs, untilMs), revoked);
  }

  @Override
  public long obsoleteMs() {
    return expiresMs > 0 ? expiresMs + REMEMBERED_MS : Long.MAX_VALUE;
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public String key() {
    return id;
  }

  @Override
  public void write(ByteWriter out) {
    out.string(id).bool(server).string(publicKey).varint(createdMs).varint(expiresMs).bool(revoked);
  }
}
