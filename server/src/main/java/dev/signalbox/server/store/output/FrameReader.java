package dev.signalbox.server.store.output;

import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.server.platform.bucket.BucketException;
import dev.signalbox.server.platform.disk.ReadableFile;
import dev.signalbox.server.store.output.OutputCopies.Output;
import dev.signalbox.server.store.output.OutputSource.Located;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads an output sequentially, wherever it is stored. See {@link OutputSource} for details. */
final class FrameReader {
  /** Opens an output at least up to an offset. Empty if it does not exist. */
  @FunctionalInterface
  interface Opener {
    Optional<ReadableFile> open(Output output, long until) throws IOException;
  }

  private interface Reading<T> {
    Optional<T> from(ReadableFile file) throws IOException;
  }

  private final Opener opener;
  private final ResultHeads heads = new ResultHeads();

  FrameReader(Opener opener) {
    this.opener = opener;
  }

  /** Empty if the output does not exist. */
  Optional<List<Located>> read(Output output, long offset, int bytesMax) {
    return with(
        output, offset + bytesMax, file -> Optional.of(OutputStore.page(file, offset, bytesMax)));
  }

  Optional<Located> joinedRow(Output output, long offset) {
    long end = offset + FrameCodec.ROW_BYTES_MAX + FrameCodec.FRAME_BYTES_MAX;
    return with(
        output,
        end,
        file -> {
          try {
            return LongRow.read(file, offset);
          } catch (MalformedException e) {
            // Replace only the first piece: readers ignore pieces that do not start a row.
            long next = OutputStore.page(file, offset, 1).getFirst().next();
            String damage =
                ErrorCode.OUTPUT_LOST.message("a row is damaged and lost: " + e.getMessage());
            return Optional.of(new Located(new Frame.Notice(damage, next - offset), next));
          }
        });
  }

  Optional<Frame.Head> head(Output output, long offset) {
    return with(
        output,
        offset,
        file -> {
          OptionalLong at = heads.before(output, file, offset);
          if (at.isPresent()
              && OutputStore.page(file, at.getAsLong(), 1).getFirst().frame()
                  instanceof Frame.Head head) {
            return Optional.of(head);
          }
          return Optional.empty();
        });
  }

  private <T> Optional<T> with(Output output, long until, Reading<T> reading) {
    try (ReadableFile file = opener.open(output, until).orElse(null)) {
      return file == null ? Optional.empty() : reading.from(file);
    } catch (BucketException e) {
      throw KnownAttempts.bucketUnavailable(output.run(), e);
    } catch (IOException e) {
      throw new UncheckedIOException(
          ErrorCode.OUTPUT_UNREADABLE.message("the output of " + output.run() + " cannot be read"),
          e);
    }
  }
}
