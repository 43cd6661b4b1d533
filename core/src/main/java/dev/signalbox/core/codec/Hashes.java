package dev.signalbox.core.codec;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.NoSuchProviderException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** SHA-256 and its HMAC. Each call returns a new instance, for one thread at a time. */
public final class Hashes {
  private static final String HMAC = "HmacSHA256";

  private Hashes() {}

  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  public static String sha256Hex(byte[] bytes) {
    return HexFormat.of().formatHex(sha256().digest(bytes));
  }

  public static Mac hmac(byte[] key) {
    try {
      Mac mac = newMac();
      mac.init(new SecretKeySpec(key, HMAC));
      return mac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + HMAC, e);
    }
  }

  /** Asks for SunJCE by name, because a search would initialize all providers listed before it. */
  private static Mac newMac() throws GeneralSecurityException {
    try {
      return Mac.getInstance(HMAC, "SunJCE");
    } catch (NoSuchProviderException e) {
      return Mac.getInstance(HMAC);
    }
  }
}
