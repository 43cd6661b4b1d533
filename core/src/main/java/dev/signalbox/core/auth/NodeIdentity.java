package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteWriter;

/**
 * A server or worker that has been admitted. Its certificates are valid only with this key.
 *
 * @param publicKey in Base64
 * @param revoked permanent: the id is never admitted again
 */
public record NodeIdentity(
    String id, boolean server, String publicKey, long createdMs, boolean revoked)
    implements AuthRecord {
  public static final Kind<NodeIdentity> KIND =
      new Kind<>(
          3,
          NodeIdentity.class,
          in -> new NodeIdentity(in.string(), in.bool(), in.string(), in.varint(), in.bool()));

  public NodeIdentity revoke() {
    return new NodeIdentity(id, server, publicKey, createdMs, true);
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
    out.string(id).bool(server).string(publicKey).varint(createdMs).bool(revoked);
  }
}
