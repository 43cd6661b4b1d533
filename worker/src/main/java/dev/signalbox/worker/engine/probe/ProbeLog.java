package dev.signalbox.worker.engine.probe;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The output of a polling attempt: a timestamped line whenever the check's result changes. The file
 * is open only during a write, because thousands of attempts may wait.
 */
final class ProbeLog {
  /** Limits the log of a check whose result keeps changing. */
  private static final int BYTES_MAX = 1024 * 1024;

  private final Path file;
  private final boolean timed;
  private long length;
  private String last = "";

  /** Continues the existing file, if one remains from before a restart. */
  ProbeLog(Path file, boolean timed) throws IOException {
    this.timed = timed;
    this.file = file;
    if (Files.exists(file)) {
      ByteReader in = new ByteReader(Files.readAllBytes(file));
      // The last length-prefixed record may be incomplete.
      while (in.remaining() >= 4) {
        int size = in.i32();
        if (size > in.remaining()) {
          break;
        }
        if (FrameCodec.read(in.slice(size)) instanceof Frame.Log log) {
          String line = new String(log.bytes(), StandardCharsets.UTF_8).strip();
          last = line.substring(line.indexOf(' ') + 1);
        }
        length += 4L + size;
      }
    }
  }

  /** Returns the file's length, excluding an incomplete last record. */
  long length() {
    return length;
  }

  /** Returns false for a repeated line or a full log. With {@code end}, syncs the new line. */
  boolean add(String text, boolean end) throws IOException {
    if (text.equals(last)) {
      return false;
    }
    Instant now = Instant.now();
    String line = now.truncatedTo(ChronoUnit.SECONDS) + " " + text + "\n";
    byte[] frame =
        FrameCodec.toBytes(
            new Frame.Log(
                StreamKind.STDOUT,
                line.getBytes(StandardCharsets.UTF_8),
                timed ? now.toEpochMilli() : 0));
    if (length + frame.length > BYTES_MAX) {
      return false;
    }
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap(frame);
      while (bytes.hasRemaining()) {
        channel.write(bytes, length + bytes.position());
      }
      if (end) {
        channel.force(false);
      }
    }
    length += frame.length;
    last = text;
    return true;
  }
}
