package dev.signalbox.cli.rows;

import dev.signalbox.api.v1.Column;
import dev.signalbox.arrow.ArrowStream;
import dev.signalbox.arrow.UnfitValueException;
import dev.signalbox.cli.terminal.CliException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes consecutive Arrow IPC streams, one for each result. */
final class ArrowFormat implements RowFormat {
  private final OutputStream out;
  private final ArrowStream.Typing typing;
  private @Nullable ArrowStream stream;

  ArrowFormat(OutputStream out, ArrowStream.Typing typing) {
    this.out = new Unclosed(out);
    this.typing = typing;
  }

  @Override
  public void head(List<Column> columns) throws IOException {
    stream = new ArrowStream(out, columns, typing);
  }

  @Override
  public int packed(byte[] rows, long rowsMax) throws IOException {
    if (stream == null) {
      throw new IllegalStateException("a row before its head");
    }
    try {
      return stream.packed(rows, rowsMax);
    } catch (UnfitValueException e) {
      throw CliException.usage(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void end() throws IOException {
    if (stream != null) {
      stream.close();
    }
  }

  @Override
  public void flush() throws IOException {
    if (stream != null) {
      stream.flush();
    }
  }

  /** Keeps standard output open when an Arrow stream is closed. */
  private static final class Unclosed extends FilterOutputStream {
    Unclosed(OutputStream out) {
      super(out);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
    }

    @Override
    public void close() throws IOException {
      flush();
    }
  }
}
