package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys that encrypt secrets after a rotation. Generation 0 is the cluster's key, which is not
 * stored here.
 *
 * @param generation the newest key's generation
 * @param envelopes all keys encrypted for each server, by that server's public key
 */
public record SecretKeyRing(int generation, SortedMap<String, String> envelopes)
    implements AuthRecord {
  public static final Kind<SecretKeyRing> KIND =
      new Kind<>(8, SecretKeyRing.class, SecretKeyRing::read);

  public SecretKeyRing {
    envelopes = Collections.unmodifiableSortedMap(new TreeMap<>(envelopes));
  }

  public SecretKeyRing with(String publicKey, String envelope) {
    SortedMap<String, String> more = new TreeMap<>(envelopes);
    more.put(publicKey, envelope);
    return new SecretKeyRing(generation, more);
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public void write(ByteWriter out) {
    out.varint(generation).map(envelopes);
  }

  private static SecretKeyRing read(ByteReader in) {
    return new SecretKeyRing(in.count(Integer.MAX_VALUE), new TreeMap<>(in.map()));
  }
}
