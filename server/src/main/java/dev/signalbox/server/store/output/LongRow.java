package dev.signalbox.server.store.output;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.server.platform.disk.ReadableFile;
import dev.signalbox.server.store.output.OutputSource.Located;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Reassembles an oversized row that is stored in several pieces in an output file. */
final class LongRow {
  /** The size of a frame header plus two varints: the piece's offset and the row's size. */
  private static final int BEGINNING_BYTES = FrameCodec.HEADER_BYTES + 2 * 5;

  private final ReadableFile file;
  private final long size;
  private byte[] packed = {};
  private int filled;

  private LongRow(ReadableFile file) throws IOException {
    this.file = file;
    this.size = file.size();
  }

  /** Reads from the first piece. Empty while incomplete; throws if the pieces form no row. */
  static Optional<Located> read(ReadableFile file, long offset) throws IOException {
    return new LongRow(file).join(offset);
  }

  private Optional<Located> join(long offset) throws IOException {
    long at = offset;
    long next = offset;
    do {
      ByteReader beginning = new ByteReader(file.read(at, BEGINNING_BYTES));
      long end =
          beginning.remaining() < FrameCodec.HEADER_BYTES ? size + 1 : at + 4 + beginning.i32();
      if (end > size) {
        return Optional.empty();
      }
      boolean isPiece = beginning.u8() == FrameCodec.KIND_ROW_PIECE;
      if (isPiece && !take(beginning, at, end)) {
        return Optional.empty();
      }
      // Do not advance past other output between the row's pieces: the caller must still read it.
      next = isPiece && next == at ? end : next;
      at = end;
    } while (filled < packed.length);
    return Optional.of(new Located(FrameCodec.rows(packed), next));
  }

  /** Appends one piece. Returns false if the file does not contain the whole row yet. */
  private boolean take(ByteReader beginning, long at, long end) throws IOException {
    int place = beginning.count(FrameCodec.ROW_BYTES_MAX);
    int total = beginning.count(FrameCodec.ROW_BYTES_MAX);
    if (place == 0 && filled == 0) {
      if (size - at < total) {
        return false;
      }
      packed = new byte[total];
    }
    int count = (int) (end - at - beginning.position());
    if (place != filled || total != packed.length || count < 1 || count > total - filled) {
      throw new MalformedException("a piece of another row");
    }
    ByteBuffer into = ByteBuffer.wrap(packed, filled, count);
    file.fill(at + beginning.position(), into);
    filled += count;
    return !into.hasRemaining();
  }
}
