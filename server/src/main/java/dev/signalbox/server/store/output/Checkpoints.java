package dev.signalbox.server.store.output;

import com.google.common.primitives.Bytes;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.platform.disk.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The index of an output: saved states of a {@link LineSplitter}, in the order of their offsets.
 * Number 0 is the start of the output.
 *
 * <p>The file {@code .index} has a record of fixed size for each checkpoint, and {@code .open} has
 * the lines that were unfinished there. Neither is synced. Checksums detect torn writes and a
 * changed output, and the index is then rebuilt. One thread writes the files. A reader adds the
 * checkpoints that they lack in memory, so it never waits for that thread, and works on a full
 * disk.
 */
final class Checkpoints implements AutoCloseable {
  static final String INDEX_SUFFIX = ".index";
  static final String TEXT_SUFFIX = ".open";

  private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
  private static final int TEXT_OFFSET_AT = LineSplitter.COUNTER_BYTES;
  private static final int STDOUT_BYTES_AT = TEXT_OFFSET_AT + Long.BYTES;
  private static final int STDERR_BYTES_AT = STDOUT_BYTES_AT + Integer.BYTES;
  private static final int CONTENT_CHECKSUM_AT = STDERR_BYTES_AT + Integer.BYTES;
  private static final int RECORD_CHECKSUM_AT = CONTENT_CHECKSUM_AT + Integer.BYTES;
  private static final int RECORD_BYTES = RECORD_CHECKSUM_AT + Integer.BYTES;

  /** The number of output bytes before a checkpoint that its checksum covers. */
  private static final int SAMPLE_BYTES = 64;

  /** The index does not match its checksums or its output. */
  static final class StaleException extends IOException {
    private static final long serialVersionUID = 1L;

    StaleException(int number) {
      super("checkpoint " + number + " of the output's index is invalid");
    }
  }

  interface Sink {
    /** Saves a checkpoint's unfinished lines, and returns their offset in the text file. */
    long addText(byte[] text) throws IOException;

    void addRecord(ByteBuffer record) throws IOException;
  }

  private record Unsaved(ByteBuffer record, Slice text) {}

  private final ReadableFile frames;
  private final List<Unsaved> unsaved = new ArrayList<>();
  private ReadableFile index = ReadableFile.empty();
  private ReadableFile texts = ReadableFile.empty();
  private int saved;
  private @Nullable Sink sink;

  Checkpoints(ReadableFile frames) {
    this.frames = frames;
  }

  /** Uses the index files at this path (without suffix), if they can be opened. */
  void openForReading(Path base) {
    try {
      texts = ReadableFile.of(FileChannel.open(Path.of(base + TEXT_SUFFIX)));
      use(ReadableFile.of(FileChannel.open(Path.of(base + INDEX_SUFFIX))), texts);
    } catch (IOException e) {
      LOG.debug("event=output-index-not-opened path={} reason=\"{}\"", base, e.toString());
    }
  }

  /** Uses the index files, creates them if necessary, and saves new checkpoints in them. */
  void openForWriting(Path base) throws IOException {
    Files.createDirectories(base.getParent());
    FileChannel textFile = open(Path.of(base + TEXT_SUFFIX));
    texts = ReadableFile.of(textFile);
    FileChannel indexFile = open(Path.of(base + INDEX_SUFFIX));
    use(ReadableFile.of(indexFile), texts);
    saveTo(
        new Sink() {
          @Override
          public long addText(byte[] text) throws IOException {
            return Disk.append(textFile, text, 0) - text.length;
          }

          @Override
          public void addRecord(ByteBuffer record) throws IOException {
            while (record.hasRemaining()) {
              indexFile.write(record, (long) saved * RECORD_BYTES + record.position());
            }
          }
        });
  }

  void use(ReadableFile index, ReadableFile texts) throws IOException {
    this.index = index;
    this.texts = texts;
    saved = Math.toIntExact(index.size() / RECORD_BYTES);
  }

  void saveTo(Sink sink) {
    this.sink = sink;
  }

  /** Like the output, the files are readable only by their owner. */
  private static FileChannel open(Path file) throws IOException {
    return FileChannel.open(
        file,
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }

  static void delete(Path base) throws IOException {
    Files.deleteIfExists(Path.of(base + INDEX_SUFFIX));
    Files.deleteIfExists(Path.of(base + TEXT_SUFFIX));
  }

  int count() {
    return 1 + saved + unsaved.size();
  }

  /** A checkpoint's counters without its unfinished lines, which is enough to compare positions. */
  LineSplitter counters(int number) throws IOException {
    return number == 0 ? new LineSplitter() : new LineSplitter(record(number));
  }

  /** Restores the splitter at a checkpoint, including its unfinished lines. */
  LineSplitter resume(int number) throws IOException {
    if (number == 0) {
      return new LineSplitter();
    }
    ByteBuffer record = record(number);
    LineSplitter state = new LineSplitter(record);
    int stdoutBytes = record.getInt(STDOUT_BYTES_AT);
    int textBytes = stdoutBytes + record.getInt(STDERR_BYTES_AT);
    Slice text =
        number > saved
            ? unsaved.get(number - saved - 1).text()
            : Slice.of(texts.read(record.getLong(TEXT_OFFSET_AT), textBytes));
    if (number <= saved
        && contentChecksum(state.offset(), text) != record.getInt(CONTENT_CHECKSUM_AT)) {
      throw new StaleException(number);
    }
    state.appendOpenText(Track.STDOUT, text.range(0, stdoutBytes));
    state.appendOpenText(Track.STDERR, text.range(stdoutBytes, textBytes));
    return state;
  }

  private ByteBuffer record(int number) throws IOException {
    if (number > saved) {
      return unsaved.get(number - saved - 1).record().duplicate().clear();
    }
    long at = (number - 1L) * RECORD_BYTES;
    ByteBuffer record = ByteBuffer.wrap(index.read(at, RECORD_BYTES));
    if (record.limit() < RECORD_BYTES
        || record.getInt(RECORD_CHECKSUM_AT) != recordChecksum(record)) {
      throw new StaleException(number);
    }
    return record;
  }

  void add(LineSplitter state) throws IOException {
    Slice stdout = state.openText(Track.STDOUT);
    Slice stderr = state.openText(Track.STDERR);
    Slice text = Slice.of(Bytes.concat(stdout.copy(), stderr.copy()));
    ByteBuffer record = ByteBuffer.allocate(RECORD_BYTES);
    state.writeCounters(record);
    record.putInt(STDOUT_BYTES_AT, stdout.length()).putInt(STDERR_BYTES_AT, stderr.length());
    if (sink != null) {
      save(sink, record.putInt(CONTENT_CHECKSUM_AT, contentChecksum(state.offset(), text)), text);
    } else {
      unsaved.add(new Unsaved(record, text));
    }
  }

  private void save(Sink to, ByteBuffer record, Slice text) throws IOException {
    if (text.length() > 0) {
      record.putLong(TEXT_OFFSET_AT, to.addText(text.bytes()));
    }
    to.addRecord(record.putInt(RECORD_CHECKSUM_AT, recordChecksum(record)).clear());
    saved++;
  }

  private static int recordChecksum(ByteBuffer record) {
    CRC32C checksum = new CRC32C();
    checksum.update(record.slice(0, RECORD_CHECKSUM_AT));
    return (int) checksum.getValue();
  }

  private int contentChecksum(long offset, Slice text) throws IOException {
    CRC32C checksum = new CRC32C();
    checksum.update(frames.read(Math.max(0, offset - SAMPLE_BYTES), SAMPLE_BYTES));
    checksum.update(text.bytes(), text.from(), text.length());
    return (int) checksum.getValue();
  }

  @Override
  public void close() throws IOException {
    try (ReadableFile _ = index;
        ReadableFile _ = texts) {
      unsaved.clear();
    }
  }
}
