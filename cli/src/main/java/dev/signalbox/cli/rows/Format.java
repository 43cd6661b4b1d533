package dev.signalbox.cli.rows;

import dev.signalbox.arrow.ArrowStream;
import java.io.OutputStream;

/** The output formats for results. */
public enum Format {
  /** A human-readable table, fitted to the terminal. */
  TABLE,
  CSV,
  /** CSV in which no cell is a formula. */
  SPREADSHEET,
  JSON,
  JSONL,
  ARROW;

  /** Whether the format is machine-readable, so that nothing else may be written to its stream. */
  public boolean isMachineReadable() {
    return this != TABLE;
  }

  public RowFormat writer(OutputStream out, ArrowStream.Typing typing) {
    return switch (this) {
      case CSV -> new CsvFormat(out, false);
      case SPREADSHEET -> new CsvFormat(out, true);
      case JSON -> JsonFormat.arrays(out);
      case JSONL -> JsonFormat.lines(out);
      case ARROW -> new ArrowFormat(out, typing);
      case TABLE -> throw new IllegalStateException("tables are for people");
    };
  }
}
