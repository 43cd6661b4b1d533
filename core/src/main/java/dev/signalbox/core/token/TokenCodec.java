package dev.signalbox.core.token;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.run.RunId;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes tokens. The text is {@code sb1_} and base64url of the version, the fields and
 * the first 16 bytes of their HMAC-SHA256. Thread-safe.
 *
 * <p>All invalid texts (forged, from another cluster, truncated, too long) give the same result, so
 * an attacker learns nothing.
 */
public final class TokenCodec {
  /** The maximum token length. A typical token has about 60 characters. */
  public static final int CHARS_MAX = 6 * 1024;

  public static final int KEY_BYTES_MIN = 16;

  private static final String PREFIX = "sb1_";
  private static final int VERSION = 1;
  private static final int MAC_BYTES = 16;
  private static final TaggedFields.Schema FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field CREATED = FIELDS.field(1, Feature.DATED_TOKENS);

  private static final TaggedFields.Field DELIVERED = FIELDS.field(2, Feature.DATED_TOKENS);

  private final byte[] key;

  /** Keyed once; each use takes a copy, which is much cheaper than keying a new one. */
  private volatile @Nullable Mac keyed;

  public TokenCodec(byte[] key) {
    if (key.length < KEY_BYTES_MIN) {
      throw new IllegalArgumentException("a token key has " + KEY_BYTES_MIN + " bytes or more");
    }
    this.key = key.clone();
  }

  /** Initialized lazily, because a process's first Mac loads much of the JDK's cryptography. */
  private Mac keyed() {
    Mac mac = keyed;
    if (mac == null) {
      mac = Hashes.hmac(key);
      // The prefix separates this use of the key from all others.
      mac.update("signalbox token\0".getBytes(StandardCharsets.US_ASCII));
      keyed = mac;
    }
    return mac;
  }

  /** Distinguishes tokens from run ids by their prefix. Does not validate the token. */
  public static boolean looksLikeToken(String text) {
    return text.startsWith(PREFIX);
  }

  public String encode(Token token) {
    ByteWriter out = new ByteWriter(64);
    Cursor cursor = token.cursor();
    if (token.createdMs() != 0) {
      TaggedFields fields =
          new TaggedFields().put(CREATED, value -> value.varint(token.createdMs()));
      if (!cursor.delivered().isEmpty()) {
        fields.put(DELIVERED, value -> cursor.delivered().forEach(each -> write(each, value)));
      }
      fields.write(out);
    }
    out.u8(VERSION).varint(token.run().value()).varint(token.index());
    out.varint(cursor.changes()).varint(cursor.turn()).varint(cursor.positions().size());
    cursor.positions().forEach(position -> write(position, out));
    byte[] mac = mac(out.array(), out.size());
    out.raw(mac, 0, MAC_BYTES);
    return text(out.toByteArray());
  }

  /** Signs arbitrary text. The signature is never valid for a token. */
  public String sign(String text) {
    byte[] mac =
        Hashes.hmac(key).doFinal(("signalbox signature\0" + text).getBytes(StandardCharsets.UTF_8));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(mac, MAC_BYTES));
  }

  /** Decodes untrusted text. Empty unless it is a token signed with this key. */
  public Optional<Token> decode(String text) {
    if (text.length() > CHARS_MAX || !looksLikeToken(text)) {
      return Optional.empty();
    }
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text.substring(PREFIX.length()));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    int size = bytes.length - MAC_BYTES;
    if (size < 1) {
      return Optional.empty();
    }
    byte[] given = Arrays.copyOfRange(bytes, size, bytes.length);
    byte[] expected = Arrays.copyOf(mac(bytes, size), MAC_BYTES);
    // Base64 has up to four unused bits, so accept only the canonical encoding.
    if (!MessageDigest.isEqual(expected, given) || !text(bytes).equals(text)) {
      return Optional.empty();
    }
    return read(new ByteReader(bytes, 0, size));
  }

  private static void write(Cursor.Position position, ByteWriter out) {
    long flags = (position.stdoutOpen() ? 1 : 0) | (position.stderrOpen() ? 2 : 0);
    out.varint(position.ordinal())
        .varint(position.offset())
        .varint((long) position.given() << 2 | flags);
  }

  private static void write(Cursor.Delivered delivered, ByteWriter out) {
    out.varint(delivered.task());
    for (Cursor.Count count : List.of(delivered.results(), delivered.lines())) {
      out.varint(count.total()).varint(count.repeated());
    }
    out.varint(delivered.firstLine());
  }

  private static List<Cursor.Delivered> readDelivered(ByteReader in) {
    List<Cursor.Delivered> all = new ArrayList<>();
    while (in.remaining() > 0) {
      all.add(
          new Cursor.Delivered(
              in.count(Integer.MAX_VALUE),
              new Cursor.Count(in.varint(), in.varint()),
              new Cursor.Count(in.varint(), in.varint()),
              in.count(Integer.MAX_VALUE)));
    }
    return all;
  }

  private static Optional<Token> read(ByteReader in) {
    try {
      TaggedFields fields = TaggedFields.read(in, FIELDS);
      long createdMs = fields.get(CREATED).map(ByteReader::varint).orElse(0L);
      List<Cursor.Delivered> delivered =
          fields.get(DELIVERED).map(TokenCodec::readDelivered).orElse(List.of());
      if (in.u8() != VERSION) {
        return Optional.empty();
      }
      RunId run = new RunId(in.varint());
      long index = in.varint();
      int changes = in.count(Integer.MAX_VALUE);
      int turn = in.count(Integer.MAX_VALUE);
      int count = in.count(Cursor.POSITIONS_MAX);
      List<Cursor.Position> positions = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        positions.add(readPosition(in));
      }
      return in.remaining() == 0
          ? Optional.of(
              new Token(run, index, new Cursor(changes, turn, positions, delivered), createdMs))
          : Optional.empty();
    } catch (MalformedException | IllegalArgumentException e) {
      // The signature is valid, so a newer version wrote this token in an unknown format.
      return Optional.empty();
    }
  }

  private static Cursor.Position readPosition(ByteReader in) {
    int ordinal = in.count(Integer.MAX_VALUE);
    long offset = in.varint();
    long givenAndFlags = in.varint();
    return new Cursor.Position(
        ordinal,
        offset,
        (int) (givenAndFlags >>> 2),
        (givenAndFlags & 1) != 0,
        (givenAndFlags & 2) != 0);
  }

  private byte[] mac(byte[] bytes, int size) {
    try {
      Mac mac = (Mac) keyed().clone();
      mac.update(bytes, 0, size);
      return mac.doFinal();
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("the JDK's HMAC can be copied", e);
    }
  }

  private static String text(byte[] bytes) {
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
