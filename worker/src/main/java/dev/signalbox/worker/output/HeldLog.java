package dev.signalbox.worker.output;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;

/**
 * The output of an attempt whose secrets are known only at its end. Until then, it goes to a file
 * that no reader knows.
 */
public final class HeldLog {
  public static final String SUFFIX = ".held";

  private static final byte[] NO_ROWS =
      "The rows are not shown, because the task has secret outputs.\n"
          .getBytes(StandardCharsets.UTF_8);

  private HeldLog() {}

  public static Path of(Path output) {
    return output.resolveSibling(output.getFileName() + SUFFIX);
  }

  /** Writes the masked output, and returns its length. It can be repeated after a crash. */
  public static long release(Path output, Collection<String> secrets) throws IOException {
    if (!Files.exists(of(output))) {
      return 0;
    }
    Mask stdout = new Mask(secrets);
    Mask stderr = new Mask(secrets);
    try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(of(output))));
        var file = new FileOutputStream(output.toFile());
        var out = new BufferedOutputStream(file)) {
      long timeMs = 0;
      while (in.available() >= Integer.BYTES) {
        int size = Math.clamp(in.readInt(), 1, FrameCodec.FRAME_BYTES_MAX);
        byte[] bytes = in.readNBytes(size);
        if (bytes.length < size) {
          break;
        }
        switch (FrameCodec.read(new ByteReader(bytes))) {
          case Frame.Log log -> {
            timeMs = log.timeMs();
            write(
                log.stream(),
                (log.stream() == StreamKind.STDOUT ? stdout : stderr).pass(log.bytes()),
                timeMs,
                out);
          }
          case Frame.Head _ -> write(StreamKind.STDERR, NO_ROWS, timeMs, out);
          case Frame.Rows _, Frame.RowPiece _ -> {}
          case Frame.StatementEnd end ->
              out.write(
                  FrameCodec.toBytes(
                      new Frame.StatementEnd(
                          end.statement(),
                          end.rows(),
                          end.durationNs(),
                          Mask.hide(end.error(), secrets),
                          end.sqlState())));
          case Frame.Notice notice -> out.write(FrameCodec.toBytes(notice));
        }
      }
      write(StreamKind.STDOUT, stdout.rest(), timeMs, out);
      write(StreamKind.STDERR, stderr.rest(), timeMs, out);
      out.flush();
      file.getFD().sync();
    }
    return Files.size(output);
  }

  private static void write(StreamKind stream, byte[] bytes, long timeMs, OutputStream out)
      throws IOException {
    for (int at = 0; at < bytes.length; at += FrameCodec.LOG_BYTES_MAX) {
      byte[] part =
          Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + FrameCodec.LOG_BYTES_MAX));
      out.write(FrameCodec.toBytes(new Frame.Log(stream, part, timeMs)));
    }
  }
}
