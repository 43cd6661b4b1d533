package dev.signalbox.server.store.output;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.server.platform.disk.ReadableFile;
import dev.signalbox.server.store.output.OutputCopies.Output;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Finds the column header of the SQL result that contains a file offset. It skips row data and
 * caches its position, so paging through a file scans each part once.
 */
final class ResultHeads {
  private static final int FILES_REMEMBERED_MAX = 1_000;
  private static final int WINDOW_BYTES = 8 * 1024;
  private static final long NONE = -1;

  private final Map<Output, Mark> marks =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Output, Mark> eldest) {
          return size() > FILES_REMEMBERED_MAX;
        }
      };

  /** How far a file has been scanned, and the offset of the current result's header or NONE. */
  private record Mark(long at, long head) {
    static final Mark START = new Mark(0, NONE);
  }

  /** The offset of the header of the result that is in progress at the given offset. */
  OptionalLong before(Output output, ReadableFile file, long offset) throws IOException {
    Mark from;
    synchronized (marks) {
      from = marks.getOrDefault(output, Mark.START);
    }
    Mark found = walk(file, from.at() <= offset ? from : Mark.START, offset);
    synchronized (marks) {
      marks.put(output, found);
    }
    return found.head() == NONE ? OptionalLong.empty() : OptionalLong.of(found.head());
  }

  private static Mark walk(ReadableFile file, Mark from, long offset) throws IOException {
    long at = from.at();
    long head = from.head();
    ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES).limit(0);
    long windowAt = at;

    while (at < offset) {
      if (at + FrameCodec.HEADER_BYTES > windowAt + window.limit()) {
        windowAt = at;
        file.fill(at, window.clear());
        window.flip();
      }
      int place = (int) (at - windowAt);
      if (place + FrameCodec.HEADER_BYTES > window.limit()) {
        break;
      }
      ByteReader header = new ByteReader(window.array(), place, FrameCodec.HEADER_BYTES);
      int length = header.i32();
      if (length < 1 || length > FrameCodec.FRAME_BYTES_MAX) {
        break; // Damaged: nothing can be read from here on.
      }
      head =
          switch (header.u8()) {
            case FrameCodec.KIND_HEAD -> at;
            case FrameCodec.KIND_STATEMENT_END -> NONE;
            default -> head;
          };
      at += FrameCodec.HEADER_BYTES - 1 + length;
    }

    return new Mark(at, head);
  }
}
