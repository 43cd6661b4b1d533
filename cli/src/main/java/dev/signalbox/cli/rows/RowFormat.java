package dev.signalbox.cli.rows;

import dev.signalbox.api.v1.Column;
import dev.signalbox.rows.output.FrameCodec;
import java.io.IOException;
import java.util.List;

/** Streams consecutive results in one output format, buffering at most one page. */
public interface RowFormat {
  void head(List<Column> columns) throws IOException;

  /**
   * Writes at most {@code rowsMax} rows of a batch from {@link FrameCodec#packRows}, and returns
   * the number of rows in the batch.
   */
  int packed(byte[] rows, long rowsMax) throws IOException;

  void end() throws IOException;

  void flush() throws IOException;
}
