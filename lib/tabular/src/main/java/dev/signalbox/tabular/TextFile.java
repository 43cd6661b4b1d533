package dev.signalbox.tabular;

import dev.signalbox.core.codec.StrictGzip;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.text.Quoting;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/** Reads a possibly gzipped file as text, detecting its encoding. */
public final class TextFile {
  /** The delimiter, the header and the number formats are decided from this much text. */
  static final int SAMPLE_BYTES = 256 * 1024;

  private static final String NAME_THE_ENCODING =
      "Set \"encoding\" in \"load\", such as windows-1252 for a file from Excel";

  /** Opens the file's bytes from their start. */
  @FunctionalInterface
  public interface Bytes {
    InputStream open() throws IOException;
  }

  private final Bytes bytes;
  private final FileFormat format;
  private final Charset charset;
  private final String sample;
  private final boolean complete;

  TextFile(Bytes bytes, FileFormat format) throws IOException {
    this.bytes = bytes;
    this.format = format;
    byte[] start;
    try (InputStream in = uncompressed(bytes.open())) {
      start = in.readNBytes(SAMPLE_BYTES);
    }
    if (startsWith(start, "504b0304") || startsWith(start, "d0cf11e0")) {
      throw new TableFileException("the file is a workbook or a ZIP archive, and not text");
    }
    complete = start.length < SAMPLE_BYTES;
    charset = charset(start);
    sample = decode(start, charset).orElseThrow(() -> notEncoded("the file"));
    if (sample.indexOf('\0') >= 0 && sample.lines().findFirst().orElse("").indexOf('\0') >= 0) {
      throw notEncoded("the file");
    }
  }

  /** Whether the file has only white space. One that cannot be decoded is left to its reader. */
  public static boolean isBlank(Bytes bytes, FileFormat format) throws IOException {
    try {
      TextFile text = new TextFile(bytes, format);
      return text.complete && text.sample.replace('\ufeff', ' ').isBlank();
    } catch (TableFileException e) {
      return false;
    }
  }

  /** Detects gzip by content: browsers and servers decompress files without renaming them. */
  public static InputStream uncompressed(InputStream raw) throws IOException {
    InputStream in = new BufferedInputStream(raw, 1 << 16);
    try {
      in.mark(2);
      boolean gzip = startsWith(in.readNBytes(2), "1f8b");
      in.reset();
      return gzip ? new StrictGzip(in) : in;
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  private static boolean startsWith(byte[] start, String hex) {
    return HexFormat.of().formatHex(start, 0, Math.min(start.length, hex.length() / 2)).equals(hex);
  }

  private Charset charset(byte[] start) {
    if (startsWith(start, "efbbbf")) {
      return StandardCharsets.UTF_8;
    }
    if (startsWith(start, "fffe") || startsWith(start, "feff")) {
      return StandardCharsets.UTF_16;
    }
    // UTF-16 without a byte order mark nearly always starts with ASCII, which has one zero byte.
    if (start.length > 1 && (start[0] == 0) != (start[1] == 0)) {
      return start[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
    }
    if (format.encoding().isEmpty()) {
      return StandardCharsets.UTF_8;
    }
    if (!Charset.isSupported(format.encoding())) {
      throw new TableFileException(
          "the encoding " + Quoting.quote(format.encoding()) + " is unknown");
    }
    Charset named = Charset.forName(format.encoding());
    // Accented text in a single-byte encoding is almost never valid UTF-8.
    if (named.canEncode()
        && named.newEncoder().maxBytesPerChar() == 1
        && decode(start, StandardCharsets.UTF_8)
            .filter(text -> text.chars().anyMatch(c -> c > 0x7f))
            .isPresent()) {
      throw new TableFileException(
          "the file is UTF-8 text, and not " + format.encoding(),
          "Remove \"encoding\" from \"load\"",
          null);
    }
    return named;
  }

  private Optional<String> decode(byte[] start, Charset as) {
    CharBuffer text = CharBuffer.allocate(start.length + 1);
    return as.newDecoder().decode(ByteBuffer.wrap(start), text, complete).isError()
        ? Optional.empty()
        : Optional.of(text.flip().toString());
  }

  TableFileException notEncoded(String subject) {
    return new TableFileException(
        subject + " is not " + charset.name() + " text",
        NAME_THE_ENCODING,
        format.encoding().isEmpty() ? format.withEncoding("Windows-1252") : null);
  }

  String sample() {
    return sample;
  }

  /** Whether the sample is the whole file. */
  boolean isComplete() {
    return complete;
  }

  /** Opens a reader that throws {@link CharacterCodingException} for undecodable bytes. */
  Reader open() throws IOException {
    return new InputStreamReader(uncompressed(bytes.open()), charset.newDecoder());
  }
}
