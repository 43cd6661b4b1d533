package dev.signalbox.cli.rows;

import dev.signalbox.api.v1.Column;
import dev.signalbox.core.text.JsonString;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.JsonText;
import dev.signalbox.rows.output.RowVisitor;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.wire.BatchedOutput;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Writes each row as a JSON object on its own line, optionally with an array around each result.
 * Duplicate column names get the suffixes {@code _2}, {@code _3}, and so on.
 */
final class JsonFormat implements RowFormat, RowVisitor {
  private final BatchedOutput out;
  private final boolean arrays;
  private List<String> keys = List.of();
  private boolean firstRow = true;
  private int column;

  private JsonFormat(OutputStream out, boolean arrays) {
    this.out = new BatchedOutput(out);
    this.arrays = arrays;
  }

  static JsonFormat arrays(OutputStream out) {
    return new JsonFormat(out, true);
  }

  static JsonFormat lines(OutputStream out) {
    return new JsonFormat(out, false);
  }

  @Override
  public void head(List<Column> columns) {
    keys = unique(columns).stream().map(JsonFormat::key).toList();
    firstRow = true;
    if (arrays) {
      out.put('[');
    }
  }

  @Override
  public int packed(byte[] rows, long rowsMax) {
    return FrameCodec.visitRows(rows, rowsMax, this);
  }

  @Override
  public void end() {
    if (arrays) {
      out.text("\n]\n");
    }
  }

  @Override
  public void flush() {
    out.flush();
  }

  // ---- values --------------------------------------------------------------------------------

  @Override
  public void row() {
    if (arrays) {
      out.text(firstRow ? "\n" : ",\n");
      firstRow = false;
    }
    out.put('{');
    column = 0;
  }

  @Override
  public void rowEnd() {
    out.text(arrays ? "}" : "}\n");
  }

  @Override
  public void nothing() {
    value("null");
  }

  @Override
  public void bool(boolean value) {
    value(String.valueOf(value));
  }

  @Override
  public void number(long value) {
    value(Long.toString(value));
  }

  @Override
  public void real(double value) {
    value(JsonText.TRUSTING.of(new Value.Real(value)));
  }

  @Override
  public void bytes(byte[] from, int offset, int count) {
    value("\"");
    out.slices(
        offset,
        count,
        (at, length, into) -> {
          byte[] base64 = Base64.getEncoder().encode(Arrays.copyOfRange(from, at, at + length));
          into.raw(base64, 0, base64.length);
        });
    out.put('"');
  }

  @Override
  public void text(Kind kind, byte[] utf8, int offset, int count) {
    if (kind == Kind.DECIMAL || kind == Kind.JSON) {
      String text = new String(utf8, offset, count, StandardCharsets.UTF_8);
      value(OneLineJson.VALUES.of(new Value.Text(kind, text)));
      return;
    }
    value("\"");
    out.slices(offset, count, (at, length, into) -> JsonString.escape(utf8, at, length, into));
    out.put('"');
  }

  @Override
  public void array(Value.Array value) {
    value(OneLineJson.VALUES.of(value));
  }

  /** Writes the next column's key, followed by its value or the start of it. */
  private void value(String json) {
    if (column > 0) {
      out.put(',');
    }
    out.text(column < keys.size() ? keys.get(column) : key("column " + (column + 1)));
    out.text(json);
    column++;
  }

  private static String key(String name) {
    StringBuilder key = new StringBuilder();
    JsonString.quote(name, key);
    return key.append(':').toString();
  }

  private static List<String> unique(List<Column> columns) {
    List<String> names = new ArrayList<>(columns.size());
    Set<String> used = new HashSet<>();
    columns.forEach(column -> used.add(column.getName()));
    Set<String> given = new HashSet<>();
    for (Column column : columns) {
      String name = column.getName();
      for (int n = 2; !given.add(name); n++) {
        String next = column.getName() + "_" + n;
        name = used.contains(next) ? column.getName() + "_" + n + "_" : next;
      }
      names.add(name);
    }
    return names;
  }
}
