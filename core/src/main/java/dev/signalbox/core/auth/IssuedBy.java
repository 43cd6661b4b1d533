package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;

/**
 * Records that a token, node or bootstrap directory uses a new CA. It is written only while a
 * former CA is still trusted.
 * @param key the id of a token or node, or the result of {@link #bootstrapOf}
 * @param ca see {@link Credential#cluster}
 */
public record IssuedBy(String key, String ca, long obsoleteMs) implements AuthRecord {
  public static final Kind<IssuedBy> KIND =
      new Kind<>(38, IssuedBy.class, in -> new IssuedBy(in.string(), in.string(), in.varint()));

  /** The key for a server's bootstrap directory. */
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
