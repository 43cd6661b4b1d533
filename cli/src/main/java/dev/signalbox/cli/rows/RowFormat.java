package dev.signalbox.cli.rows;

import dev.signalbox.api.v1.Column;
import dev.signalbox.rows.output.FrameCodec;
import java.io.IOException;
import java.util.List;

/**
 * Writes consecutive results in one output format. Rows are streamed, so at most one page is
 * buffered.
 */
public interface RowFormat {
  void head(List<Column> columns) throws IOException;

  /**
   * Writes rows of the current result, encoded as {@link FrameCodec#unpackRows} expects.
   *
   * @param rowsMax the maximum number of rows to write
   * @return the number of rows in the batch
   */
  int packed(byte[] rows, long rowsMax) throws IOException;

  void end() throws IOException;

  void flush() throws IOException;
}
