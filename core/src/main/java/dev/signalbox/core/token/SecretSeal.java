package dev.signalbox.core.token;

import dev.signalbox.core.codec.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts a short secret for storage that others may read, such as the log. The format is {@code
 * sealed:LABEL:}, then base64url of the nonce and the AES-256-GCM ciphertext. After a rotation, the
 * key's generation and a dot precede the base64url. Thread-safe.
 *
 * <p>Encryption is deterministic, so that a repeated submission is identical: the nonce is an HMAC
 * of the secret. This reveals only whether two secrets are equal.
 */
public final class SecretSeal {
  private static final String PREFIX = "sealed:";
  private static final Pattern GENERATION = Pattern.compile("sealed:[^:]*:(\\d{1,9})\\.");
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  /** The keys of a cluster, by generation. Generation 0 is the cluster's own key. */
  public interface Keys {
    /** The generation that encrypts. The others only decrypt. */
    int newest();

    Optional<byte[]> of(int generation);
  }

  private record Derived(Keys keys, String use) implements Keys {
    @Override
    public int newest() {
      return keys.newest();
    }

    @Override
    public Optional<byte[]> of(int generation) {
      return keys.of(generation).map(key -> mac(key, use));
    }
  }

  private static final class Fixed implements Keys {
    private final byte[] key;

    private Fixed(byte[] key) {
      this.key = key.clone();
    }

    @Override
    public int newest() {
      return 0;
    }

    @Override
    public Optional<byte[]> of(int generation) {
      return generation == 0 ? Optional.of(key) : Optional.empty();
    }
  }

  private final Keys keys;

  public SecretSeal(Keys keys) {
    this.keys = keys;
  }

  /** Derives its keys from this cluster key, which is never rotated. */
  public SecretSeal(byte[] key) {
    this(new Fixed(key));
  }

  /** Returns an instance with separate keys derived for this use. */
  public SecretSeal forUse(String use) {
    return new SecretSeal(new Derived(keys, use));
  }

  public static int generation(String sealed) {
    Matcher found = GENERATION.matcher(sealed);
    return found.lookingAt() ? Integer.parseInt(found.group(1)) : 0;
  }

  public static boolean isSealed(String text) {
    return text.startsWith(PREFIX);
  }

  /** The plaintext label of an encrypted text. */
  public static String label(String sealed) {
    int colon = sealed.indexOf(':', PREFIX.length());
    return colon < 0 ? "" : sealed.substring(PREFIX.length(), colon);
  }

  /** The label is authenticated but not encrypted, and must not contain a colon. */
  public String seal(String label, String secret) {
    int generation = keys.newest();
    byte[] key = keys.of(generation).orElseThrow();
    byte[] plain = secret.getBytes(StandardCharsets.UTF_8);
    byte[] nonceKey = mac(key, "signalbox seal nonce\0");
    byte[] nonce = Arrays.copyOf(mac(nonceKey, label + ":" + secret), NONCE_BYTES);
    try {
      byte[] encrypted = cipher(key, Cipher.ENCRYPT_MODE, nonce, label).doFinal(plain);
      byte[] all = Arrays.copyOf(nonce, NONCE_BYTES + encrypted.length);
      System.arraycopy(encrypted, 0, all, NONCE_BYTES, encrypted.length);
      return head(label, generation) + Base64.getUrlEncoder().withoutPadding().encodeToString(all);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES/GCM", e);
    }
  }

  /** Decrypts a secret. Empty if the key does not match or the text was modified. */
  public Optional<String> open(String sealed) {
    String label = label(sealed);
    int generation = generation(sealed);
    Optional<byte[]> key = keys.of(generation);
    if (key.isEmpty()) {
      return Optional.empty();
    }
    try {
      byte[] all =
          Base64.getUrlDecoder().decode(sealed.substring(head(label, generation).length()));
      byte[] nonce = Arrays.copyOf(all, NONCE_BYTES);
      Cipher cipher = cipher(key.get(), Cipher.DECRYPT_MODE, nonce, label);
      byte[] plain = cipher.doFinal(all, NONCE_BYTES, all.length - NONCE_BYTES);
      return Optional.of(new String(plain, StandardCharsets.UTF_8));
    } catch (GeneralSecurityException | IllegalArgumentException | IndexOutOfBoundsException e) {
      return Optional.empty();
    }
  }

  private static String head(String label, int generation) {
    return PREFIX + label + ":" + (generation == 0 ? "" : generation + ".");
  }

  private static Cipher cipher(byte[] key, int mode, byte[] nonce, String label)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    SecretKeySpec own = new SecretKeySpec(mac(key, "signalbox seal\0"), "AES");
    cipher.init(mode, own, new GCMParameterSpec(TAG_BITS, nonce));
    cipher.updateAAD(label.getBytes(StandardCharsets.UTF_8));
    return cipher;
  }

  private static byte[] mac(byte[] key, String text) {
    return Hashes.hmac(key).doFinal(text.getBytes(StandardCharsets.UTF_8));
  }

  /** The form shown to clients. An encrypted text is reduced to its label. */
  public static String shown(String stored) {
    return isSealed(stored) ? label(stored) + ":…" : stored;
  }
}
