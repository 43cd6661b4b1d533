package dev.signalbox.core.codec;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/**
 * Decompresses gzip, and fails if the header of a later member is cut or damaged. The JDK takes
 * such a header for the end of the data. Other bytes after the last member, such as padding, are
 * ignored.
 */
public final class StrictGzip extends GZIPInputStream {
  private static final int TRAILER_BYTES = 8;

  private final Source source;

  public StrictGzip(InputStream packed) throws IOException {
    Source own = new Source(packed);
    super(own, 1 << 16);
    source = own;
  }

  @Override
  protected void fill() throws IOException {
    super.fill();
    source.count = 0;
  }

  @Override
  public int read(byte[] to, int at, int length) throws IOException {
    int count = super.read(to, at, length);
    if (count < 0 && byteAfterTrailer() == (GZIP_MAGIC & 0xff)) {
      throw new EOFException("the header of a gzip member is damaged or incomplete");
    }
    return count;
  }

  /** The trailer starts in the rest of the buffer, and continues in the source. */
  private int byteAfterTrailer() {
    int buffered = inf.getRemaining();
    if (buffered > TRAILER_BYTES) {
      return buf[len - buffered + TRAILER_BYTES];
    }
    return buffered + source.count > TRAILER_BYTES ? source.singles[TRAILER_BYTES - buffered] : -1;
  }

  /** Keeps the first bytes that are read one by one, as those of a trailer and a header are. */
  private static final class Source extends InputStream {
    private final InputStream in;
    private final int[] singles = new int[TRAILER_BYTES + 1];
    private int count;

    Source(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      int value = in.read();
      if (count < singles.length) {
        singles[count++] = value;
      }
      return value;
    }

    @Override
    public int read(byte[] to, int at, int length) throws IOException {
      return in.read(to, at, length);
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
