package dev.signalbox.rows.output;

import java.util.Arrays;
import java.util.List;

/** One unit of an attempt's output: log bytes, a part of a SQL result, or a notice. */
public sealed interface Frame {
  /**
   * The bytes that a process wrote to stdout or stderr, as received and not split into lines.
   *
   * @param timeMs when the worker received them; 0 if that was not recorded
   */
  record Log(StreamKind stream, byte[] bytes, long timeMs) implements Frame {
    public Log(StreamKind stream, byte[] bytes) {
      this(stream, bytes, 0);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Log log
          && log.stream == stream
          && log.timeMs == timeMs
          && Arrays.equals(log.bytes, bytes);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }
  }

  /** The columns of a statement's result. Statements are numbered from 1. */
  record Head(int statement, List<Column> columns) implements Frame {
    public Head {
      columns = List.copyOf(columns);
    }
  }

  /**
   * Rows of the result that the latest {@link Head} describes. They stay encoded until a caller
   * needs their values, because most frames are only forwarded.
   */
  final class Rows implements Frame {
    private final byte[] packed;

    public Rows(List<List<Value>> rows) {
      this(FrameCodec.packRows(rows));
    }

    /** Wraps already validated rows in the encoding of {@link FrameCodec}. */
    Rows(byte[] packed) {
      this.packed = packed;
    }

    public List<List<Value>> rows() {
      return FrameCodec.unpackRows(packed);
    }

    /** The encoded rows, for {@link FrameCodec#unpackRows}. Callers must not modify the array. */
    public byte[] packed() {
      return packed;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Rows rows && Arrays.equals(rows.packed, packed);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(packed);
    }

    @Override
    public String toString() {
      return "Rows" + rows();
    }
  }

  /**
   * A piece of a row that is too large for one frame. The row belongs to the latest {@link Head}.
   * Concatenated, its pieces form the body of a {@link Rows} frame with that one row. Log frames
   * may appear between the pieces.
   *
   * @param at the offset of this piece in the body, in bytes
   * @param total the size of the whole body, in bytes
   */
  record RowPiece(int at, int total, byte[] bytes) implements Frame {
    public boolean first() {
      return at == 0;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof RowPiece piece
          && piece.at == at
          && piece.total == total
          && Arrays.equals(piece.bytes, bytes);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }
  }

  /**
   * The end of a statement. Statements are numbered from 1.
   *
   * @param rows the number of rows returned or changed; -1 if unknown
   * @param error the database's message; empty if the statement succeeded
   * @param sqlState the SQLSTATE of the error; empty if there is none
   */
  record StatementEnd(int statement, long rows, long durationNs, String error, String sqlState)
      implements Frame {}

  /** A message that Signalbox inserts into the output, such as where a limit dropped bytes. */
  record Notice(String text, long droppedBytes) implements Frame {}

  /**
   * A column of a result.
   *
   * @param type the database's own name of its type
   * @param logical the text of its {@link ColumnType}; empty in results of earlier releases
   */
  record Column(String name, String type, String logical) {
    public Column(String name, String type) {
      this(name, type, "");
    }

    /** Parses the logical type, or the database's type name if no logical type was recorded. */
    public ColumnType logicalType() {
      return ColumnType.parse(logical.isEmpty() ? type : logical);
    }
  }
}
