package dev.signalbox.copy.file;

import dev.signalbox.rows.output.JsonText;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.tabular.TableFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes CSV for {@link TableFile}: text is always quoted, and NULL is an empty field. */
public final class CsvWriter implements Closeable {
  private final Writer out;

  public CsvWriter(Path file, List<String> names) throws IOException {
    this(file, names, false);
  }

  /** Writes the header. With {@code asRelease04}, any name that is not one ASCII word is quoted. */
  public CsvWriter(Path file, List<String> names, boolean asRelease04) throws IOException {
    out = Files.newBufferedWriter(file);
    // Quote header names only where needed. Our CSV reader treats quoted fields as text, but not in
    // a file in which every field is quoted.
    line(
        names.stream()
            .map(
                name ->
                    name.matches(asRelease04 ? "\\w+" : "[^,;|\"\\t\\r\\n]+")
                        ? name
                        : quoted(name)));
  }

  public void add(List<Value> row) throws IOException {
    line(row.stream().map(CsvWriter::field));
  }

  private void line(Stream<String> fields) throws IOException {
    out.write(fields.collect(Collectors.joining(",", "", "\n")));
  }

  private static String field(Value value) {
    return switch (value) {
      case Value.Null _ -> "";
      case Value.Bool truth -> Boolean.toString(truth.value());
      case Value.Int number -> Long.toString(number.value());
      case Value.Real number -> Double.toString(number.value());
      case Value.Text text when text.kind() == Kind.DECIMAL -> text.value();
      case Value.Text text -> quoted(text.value());
      case Value.Bytes bytes -> quoted(Base64.getEncoder().encodeToString(bytes.value()));
      case Value.Array array -> quoted(JsonText.TRUSTING.of(array));
    };
  }

  private static String quoted(String text) {
    return '"' + text.replace("\"", "\"\"") + '"';
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
