package dev.signalbox.server.store.history;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Stores a run's body as a format byte followed by the data. Small bodies are not worth
 * compressing, but a long program deflates to a third or less.
 */
final class BodyCodec {
  private static final int RAW = 0;
  private static final int DEFLATED = 1;
  private static final int DEFLATE_BYTES_MIN = 2_048;

  private BodyCodec() {}

  static byte[] pack(byte[] body) {
    if (body.length >= DEFLATE_BYTES_MIN) {
      byte[] packed = deflate(body);
      if (packed.length < body.length) {
        return packed;
      }
    }
    byte[] raw = new byte[body.length + 1];
    raw[0] = RAW;
    System.arraycopy(body, 0, raw, 1, body.length);
    return raw;
  }

  static byte[] unpack(byte[] packed) {
    ByteReader in = new ByteReader(packed);
    int how = in.u8();
    return switch (how) {
      case RAW -> in.rest();
      case DEFLATED -> inflate(in.rest(), packed.length);
      default -> throw new ByteReader.MalformedException("a body of kind " + how);
    };
  }

  private static byte[] deflate(byte[] body) {
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED, true)) {
      deflater.setInput(body);
      deflater.finish();
      ByteWriter out = new ByteWriter(body.length / 2);
      out.u8(DEFLATED).i32(body.length);
      byte[] chunk = new byte[8_192];
      while (!deflater.finished()) {
        out.raw(chunk, 0, deflater.deflate(chunk));
      }
      return out.toByteArray();
    }
  }

  private static byte[] inflate(byte[] lengthAndBytes, int packedBytes) {
    ByteReader in = new ByteReader(lengthAndBytes);
    int length = in.i32();
    // Deflate's ratio is at most about 1000:1. Reject a corrupt length before allocating it.
    if (length < 0 || length / 1_100 > packedBytes) {
      throw new ByteReader.MalformedException("a body of " + length + " bytes");
    }
    try (Inflater inflater = new Inflater(true)) {
      inflater.setInput(lengthAndBytes, 4, lengthAndBytes.length - 4);
      byte[] body = new byte[length];
      if (inflater.inflate(body) != length) {
        throw new ByteReader.MalformedException("a body that ends too early");
      }
      return body;
    } catch (DataFormatException e) {
      throw new ByteReader.MalformedException("a body that cannot be inflated");
    }
  }
}
