package dev.signalbox.server.store.output;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.server.platform.bucket.Bucket;
import dev.signalbox.server.platform.disk.ReadableFile;
import dev.signalbox.server.store.archive.ArchivedObjects;
import dev.signalbox.server.store.archive.ObjectKeys;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * An attempt's output in the archive bucket. The object starts with the output file's content
 * ("frames"). For a large output, the two files of its {@link Checkpoints} index follow (texts,
 * then records), and then the size of the records as eight bytes. From 16 MiB, the object ends with
 * copies of the tails of the texts and frames, so that one request reads the end of any log.
 */
record ArchivedOutput(ArchivedObjects objects, Bucket.Item item) {
  /** A larger output stays on the servers, because its index would take too much memory. */
  static final long BYTES_MAX = 64L << 30;

  // These three sizes are part of the stored format.
  private static final int TAILS_FROM_BYTES = 16 << 20;
  private static final int FRAME_TAIL_BYTES = 256 * 1024;
  private static final int TEXT_TAIL_BYTES = 8 * 1024;

  /** Large enough to read the ends of the output and of both index files in one request. */
  private static final int BLOCK_BYTES = FRAME_TAIL_BYTES + 2 * TEXT_TAIL_BYTES;

  /** A LOST attempt's output stays on its server, because no copy is known to be complete. */
  static boolean mayMove(Attempt attempt) {
    return attempt.state().terminal() && attempt.state() != AttemptState.LOST && !attempt.silent();
  }

  /**
   * Writes the output, followed by its index if it is large. The index is rebuilt on the fly,
   * because the one on disk may be incomplete, and the disk may be too full to complete it.
   */
  static void write(ReadableFile frames, OutputStream out) throws IOException {
    if (frames.copyTo(out) < LocalOutputs.INDEXED_BYTES_MIN) {
      return;
    }
    ByteArrayOutputStream records = new ByteArrayOutputStream();
    byte[] textTail = new byte[TEXT_TAIL_BYTES];
    try (Checkpoints checkpoints = new Checkpoints(frames)) {
      checkpoints.saveTo(
          new Checkpoints.Sink() {
            private long textBytes;

            @Override
            public long addText(byte[] text) throws IOException {
              out.write(text);
              System.arraycopy(
                  Bytes.concat(textTail, text), text.length, textTail, 0, textTail.length);
              textBytes += text.length;
              return textBytes - text.length;
            }

            @Override
            public void addRecord(ByteBuffer record) {
              byte[] bytes = new byte[record.remaining()];
              record.get(bytes);
              records.writeBytes(bytes);
            }
          });
      var _ = new IndexedOutput(frames, checkpoints, Long.MAX_VALUE);
    }
    records.writeTo(out);
    out.write(Longs.toByteArray(records.size()));
    if (frames.size() >= TAILS_FROM_BYTES) {
      out.write(textTail);
      out.write(frames.read(frames.size() - FRAME_TAIL_BYTES, FRAME_TAIL_BYTES));
    }
  }

  ReadableFile frames() {
    return section(0, frameBytes(), item.bytes(), copied(FRAME_TAIL_BYTES));
  }

  void openIndex(Checkpoints checkpoints) throws IOException {
    long textCopyEnd = item.bytes() - copied(FRAME_TAIL_BYTES);
    long end = textCopyEnd - copied(TEXT_TAIL_BYTES) - Long.BYTES;
    long size = end < frameBytes() ? -1 : Longs.fromByteArray(whole().read(end, Long.BYTES));
    if (size < 0 || size > end - frameBytes()) {
      throw new Checkpoints.StaleException(1);
    }
    checkpoints.use(
        section(end - size, end, end, 0),
        section(frameBytes(), end - size, textCopyEnd, copied(TEXT_TAIL_BYTES)));
  }

  private long frameBytes() {
    return ObjectKeys.version(item.key());
  }

  private int copied(int tailBytes) {
    return frameBytes() < TAILS_FROM_BYTES ? 0 : tailBytes;
  }

  private ReadableFile whole() {
    return objects.open(item, 0, item.bytes(), BLOCK_BYTES);
  }

  /** A range whose last {@code copyBytes} are read from a copy that ends at {@code copyEnd}. */
  private ReadableFile section(long start, long end, long copyEnd, int copyBytes) {
    ReadableFile whole = whole();
    return ReadableFile.of(
        end - start,
        (offset, count) -> {
          long rest = end - start - offset;
          byte[] data = whole.read((rest <= copyBytes ? copyEnd : end) - rest, count);
          if (data.length < count) {
            throw new EOFException(item.key() + " is shorter than its key says");
          }
          return ByteBuffer.wrap(data);
        });
  }
}
