package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The cluster as an OpenID Connect issuer of tokens for its tasks.
 *
 * @param url the claim {@code iss}, without a final slash
 * @param rotateEveryMs 0 if only a user rotates the keys
 */
public record IdentityIssuer(String url, long lifetimeMs, long rotateEveryMs, Keys keys)
    implements AuthRecord {
  public static final Kind<IdentityIssuer> KIND =
      new Kind<>(39, IdentityIssuer.class, IdentityIssuer::read);
  public static final long LIFETIME_MS_MAX = 12 * 3_600_000L;

  /** Retired keys are still published, and verifiers read only a limited number of keys. */
  public static final int RETIRED_KEYS_MAX = 20;

  /**
   * An RSA key pair.
   *
   * @param publicKey as a JSON Web Key
   * @param sealedPrivateKey encrypted with the key for secrets; empty once it is retired
   * @param retiredMs when the key stopped signing; 0 until then
   */
  public record Key(String id, String publicKey, String sealedPrivateKey, long retiredMs) {
    private void write(ByteWriter out) {
      out.string(id).string(publicKey).string(sealedPrivateKey).varint(retiredMs);
    }

    private static Key read(ByteReader in) {
      return new Key(in.string(), in.string(), in.string(), in.varint());
    }
  }

  /**
   * The issuer's signing keys. The next key is published a whole rotation before it signs, so that
   * verifiers with a cached or exported key set already know it.
   *
   * @param rotatedMs when the current key started to sign
   */
  public record Keys(Key current, Key next, List<Key> retired, long rotatedMs) {
    public Keys {
      retired = List.copyOf(retired);
    }

    /** The retired keys whose tokens may still be valid. */
    public List<Key> retiredAt(long nowMs) {
      return retired.stream().filter(key -> nowMs <= key.retiredMs() + LIFETIME_MS_MAX).toList();
    }

    public List<Key> published(long nowMs) {
      return Stream.concat(Stream.of(current, next), retiredAt(nowMs).stream()).toList();
    }

    public Keys rotated(Key fresh, long nowMs) {
      List<Key> old = new ArrayList<>(retiredAt(nowMs));
      old.addFirst(new Key(current.id(), current.publicKey(), "", nowMs));
      return new Keys(next, fresh, old, nowMs);
    }
  }

  public IdentityIssuer with(Keys others) {
    return new IdentityIssuer(url, lifetimeMs, rotateEveryMs, others);
  }

  public boolean isRotationDue(long nowMs) {
    return rotateEveryMs > 0 && nowMs - keys.rotatedMs() >= rotateEveryMs;
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public void write(ByteWriter out) {
    out.uses(Feature.IDENTITY).string(url).varint(lifetimeMs).varint(rotateEveryMs);
    out.list(keys.retired(), Key::write);
    keys.current().write(out);
    keys.next().write(out);
    out.varint(keys.rotatedMs());
  }

  private static IdentityIssuer read(ByteReader in) {
    return new IdentityIssuer(in.string(), in.varint(), in.varint(), readKeys(in));
  }

  private static Keys readKeys(ByteReader in) {
    List<Key> retired = in.list(Key::read);
    return new Keys(Key.read(in), Key.read(in), retired, in.varint());
  }
}
