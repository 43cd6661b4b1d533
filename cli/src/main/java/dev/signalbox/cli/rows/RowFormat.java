package dev.signalbox.cli.rows;

import dev.signalbox.api.v1.Column;
import dev.signalbox.rows.output.FrameCodec;
import java.io.IOException;
import java.util.List;

/**
 * Writes results as one of the forms, one result after another. Nothing but a page is held: rows
 * are written as they come.
 */
public interface RowFormat {
  /** A result begins. */
  void head(List<Column> columns) throws IOException;

  /**
   * Rows of the result that has begun, as {@link FrameCodec#unpackRows} reads them.
   *
   * @param rowsMax no more of them
   * @return how many there are
   */
  int packed(byte[] rows, long rowsMax) throws IOException;

  /** The result has ended. */
  void end() throws IOException;

  /** Writes what is gathered. */
  void flush() throws IOException;
}
