package dev.signalbox.tabular;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.text.ListEnvelope;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** What a JSON file has around the list that {@code items} selects, and that list's length. */
public final class JsonPage {
  private static final int FIELDS_MAX = 1_000;
  private static final JsonFactory JSON = new JsonFactory();

  private final String items;
  private final Map<String, Object> fields = new LinkedHashMap<>();
  private long count;

  private JsonPage(String items) {
    this.items = items;
  }

  /** Empty for a malformed file, which is left to its reader. */
  public static Optional<JsonPage> read(TextFile.Bytes bytes, FileFormat format)
      throws IOException {
    try (Reader text = new TextFile(bytes, format).open();
        JsonParser in = JSON.createParser(JsonItems.withoutMark(text))) {
      JsonPage page = new JsonPage(format.sheet());
      in.nextToken();
      page.add(in, "");
      return Optional.of(page);
    } catch (TableFileException | CharacterCodingException | JsonProcessingException _) {
      return Optional.empty();
    }
  }

  public ListEnvelope envelope() {
    return new ListEnvelope(items, fields);
  }

  public long count() {
    return count;
  }

  private void add(JsonParser in, String path) throws IOException {
    JsonToken token = in.currentToken();
    if (token == JsonToken.START_OBJECT) {
      for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
        in.nextToken();
        add(in, path.isEmpty() ? name : path + "." + name);
      }
    } else if (token == JsonToken.START_ARRAY) {
      long length = 0;
      while (in.nextToken() != JsonToken.END_ARRAY) {
        if (length++ == 0 && path.equals("errors")) {
          add(in, "errors.0");
        }
        in.skipChildren();
      }
      count = path.equals(items) ? length : count;
      if (length > 0) {
        put(path, ListEnvelope.LIST);
      }
    } else if (token != null && token.isBoolean()) {
      put(path, in.getBooleanValue());
    } else if (token == JsonToken.VALUE_NUMBER_INT && in.getTextLength() < 19) {
      put(path, in.getLongValue());
    } else if (token != null && token != JsonToken.VALUE_NULL) {
      put(path, in.getText());
    }
  }

  /** A file can have large objects beside its list, such as a table of users by their ids. */
  private void put(String path, Object value) {
    if (fields.size() < FIELDS_MAX || (fields.size() < 2 * FIELDS_MAX && !path.contains("."))) {
      fields.put(path, value);
    }
  }
}
