package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteWriter;

/**
 * The cluster's certificate authority (CA).
 *
 * @param certificate in PEM form
 * @param sealedKey its private key, encrypted with the cluster's key
 * @param enforced false while clients and nodes without credentials are still admitted
 */
public record Authority(String certificate, String sealedKey, boolean enforced)
    implements AuthRecord {
  public static final Kind<Authority> KIND =
      new Kind<>(1, Authority.class, in -> new Authority(in.string(), in.string(), in.bool()));

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public void write(ByteWriter out) {
    out.string(certificate).string(sealedKey).bool(enforced);
  }
}
