package dev.signalbox.cli.rows;

import dev.signalbox.api.v1.Column;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.wire.CsvRows;
import java.io.OutputStream;
import java.util.List;

/** Results as CSV, see {@link CsvRows}. */
final class CsvFormat implements RowFormat {
  private final CsvRows csv;

  CsvFormat(OutputStream out, boolean forSpreadsheets) {
    CsvRows.Dialect dialect = forSpreadsheets ? CsvRows.Dialect.SPREADSHEET : CsvRows.Dialect.PLAIN;
    this.csv = new CsvRows(out, dialect, OneLineJson.VALUES);
  }

  @Override
  public void head(List<Column> columns) {
    csv.header(columns.stream().map(Column::getName).toList());
  }

  @Override
  public int packed(byte[] rows, long rowsMax) {
    return FrameCodec.visitRows(rows, rowsMax, csv);
  }

  @Override
  public void end() {
    // Nothing to write: the next header marks the end of this result.
  }

  @Override
  public void flush() {
    csv.flush();
  }
}
