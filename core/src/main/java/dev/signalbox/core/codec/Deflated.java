package dev.signalbox.core.codec;

import dev.signalbox.core.codec.ByteReader.MalformedException;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/** Writes and reads byte blocks, compressing the large ones. */
public final class Deflated {
  /** Blocks up to this size are stored uncompressed. */
  private static final int PLAIN_BYTES_MAX = 64 * 1024;

  private Deflated() {}

  public static void write(ByteWriter from, ByteWriter out) {
    from.newestFeature().ifPresent(out::uses);
    if (from.size() <= PLAIN_BYTES_MAX) {
      out.varint(0).varint(from.size()).raw(from.array(), 0, from.size());
      return;
    }
    Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    try {
      deflater.setInput(from.array(), 0, from.size());
      deflater.finish();
      ByteWriter packed = new ByteWriter(from.size() / 4);
      byte[] part = new byte[PLAIN_BYTES_MAX];
      while (!deflater.finished()) {
        packed.raw(part, 0, deflater.deflate(part));
      }
      out.varint(from.size()).varint(packed.size()).raw(packed.array(), 0, packed.size());
    } finally {
      deflater.end();
    }
  }

  /** Throws a {@link MalformedException} if the block is invalid or inflates past the limit. */
  public static ByteReader read(ByteReader in, int bytesMax) {
    int size = in.count(bytesMax);
    byte[] packed = in.bytes();
    if (size == 0) {
      return new ByteReader(packed);
    }
    Inflater inflater = new Inflater();
    try {
      inflater.setInput(packed);
      byte[] bytes = new byte[size];
      int read = 0;
      for (int more = 1; more > 0 && read < size; read += more) {
        more = inflater.inflate(bytes, read, size - read);
      }
      if (read < size) {
        throw new MalformedException("compressed bytes that end too early");
      }
      return new ByteReader(bytes);
    } catch (DataFormatException e) {
      throw new MalformedException("bytes that are not compressed as they should be", e);
    } finally {
      inflater.end();
    }
  }
}
