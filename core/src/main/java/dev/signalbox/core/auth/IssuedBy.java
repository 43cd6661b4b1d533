package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;

/**
 * Records that a token, a node or a server's bootstrap files (its CA and join secrets) use a new
 * CA. It is written only while a former CA is still trusted.
 *
 * @param key the id of a token or node, or the result of {@link #bootstrapOf}
 * @param ca the hash of the CA's public key, as in {@link Credential#cluster}
 */
public record IssuedBy(String key, String ca, long obsoleteMs) implements AuthRecord {
  public static final Kind<IssuedBy> KIND =
      new Kind<>(38, IssuedBy.class, in -> new IssuedBy(in.string(), in.string(), in.varint()));

  /** The record key for the CA in a server's {@code --bootstrap} directory. */
  public static String bootstrapOf(String server) {
    return server + "/bootstrap";
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public void write(ByteWriter out) {
    out.uses(Feature.CA_ROTATION).string(key).string(ca).varint(obsoleteMs);
  }
}
