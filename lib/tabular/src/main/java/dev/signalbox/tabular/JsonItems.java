package dev.signalbox.tabular;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.signalbox.core.text.Quoting;
import java.io.IOException;
import java.io.PushbackReader;
import java.io.Reader;
import java.io.StringWriter;
import org.jspecify.annotations.Nullable;

/**
 * Reads a JSON array, or objects in a row, one item at a time. Each becomes a line with its JSON.
 */
final class JsonItems implements Lines {
  private static final JsonFactory JSON = new JsonFactory();

  private final JsonParser in;
  private final String path;
  private boolean inArray;
  private long count;

  /** The name of a list of objects inside the last item; empty if it has none. */
  private String innerList = "";

  /** {@code path} leads through objects to the array, and is empty for the whole file. */
  JsonItems(Reader text, String path) throws IOException {
    this.in = JSON.createParser(withoutMark(text));
    this.path = path;
  }

  /** Skips a byte order mark. */
  static Reader withoutMark(Reader text) throws IOException {
    PushbackReader unmarked = new PushbackReader(text);
    int first = unmarked.read();
    if (first >= 0 && first != '\ufeff') {
      unmarked.unread(first);
    }
    return unmarked;
  }

  @Override
  public @Nullable Line next() throws IOException {
    try {
      JsonToken token = count++ == 0 ? first() : in.nextToken();
      if (token == null || token == JsonToken.END_ARRAY) {
        end();
        return null;
      }
      long line = in.currentTokenLocation().getLineNr();
      return new Line(line, new String[] {item()}, new Line.Form[] {Line.Form.PLAIN});
    } catch (JsonProcessingException e) {
      throw new TableFileException(
          "line "
              + in.currentLocation().getLineNr()
              + " is not valid JSON: "
              + e.getOriginalMessage().replaceFirst("(?s)(: enable `| \\(start marker).*", ""));
    }
  }

  private @Nullable JsonToken first() throws IOException {
    if (in.nextToken() == null) {
      throw new TableFileException("the file is empty, but needs at least []");
    }
    for (String name : path.isEmpty() ? new String[0] : path.split("\\.", -1)) {
      String field = in.isExpectedStartObjectToken() ? in.nextFieldName() : null;
      for (; field != null && !field.equals(name); field = in.nextFieldName()) {
        in.nextToken();
        in.skipChildren();
      }
      if (field == null) {
        throw new TableFileException("the file has no field " + Quoting.quote(path));
      }
      in.nextToken();
    }
    inArray = in.isExpectedStartArrayToken();
    if (!inArray && !path.isEmpty()) {
      throw new TableFileException("the field " + Quoting.quote(path) + " is not a list");
    }
    return inArray ? in.nextToken() : in.currentToken();
  }

  private void end() throws IOException {
    if (!inArray && count == 2 && !innerList.isEmpty()) {
      throw new TableFileException(
          "the file is one object, not a list of rows. To load its list, set \"items: "
              + innerList
              + "\"; to load it as one row, use a .jsonl file");
    }
    while (!in.getParsingContext().inRoot()) {
      in.nextToken();
    }
    if (in.nextToken() != null) {
      throw new TableFileException(
          "line " + in.currentLocation().getLineNr() + " has text after the list");
    }
  }

  /** Copies the current value with all digits of its numbers. */
  private String item() throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(text)) {
      String list = "";
      do {
        JsonToken token = in.currentToken();
        if (innerList.isEmpty()
            && (token == JsonToken.START_OBJECT || token == JsonToken.END_ARRAY)) {
          innerList = list;
        }
        list =
            token == JsonToken.START_ARRAY && count == 1
                ? in.getParsingContext()
                    .pathAsPointer()
                    .toString()
                    .replaceFirst("/", "")
                    .replace('/', '.')
                : "";
        if (token.isNumeric()) {
          out.writeNumber(in.getText());
        } else {
          out.copyCurrentEvent(in);
        }
      } while (!out.getOutputContext().inRoot() && in.nextToken() != null);
    }
    return text.toString();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
