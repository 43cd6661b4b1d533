package dev.signalbox.cli.rows;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import dev.signalbox.core.text.JsonString;
import dev.signalbox.rows.output.JsonText;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;

/** Rewrites a database's JSON value on one line. Invalid JSON becomes a JSON string. */
final class OneLineJson {
  static final JsonText VALUES = new JsonText(OneLineJson::of);

  private static final JsonFactory FACTORY = new JsonFactory();

  private OneLineJson() {}

  private static String of(String document) {
    StringWriter line = new StringWriter();
    try (JsonParser parser = FACTORY.createParser(document);
        // The buffer preserves the text of numbers, which the generator would parse.
        TokenBuffer whole = new TokenBuffer(parser);
        JsonGenerator generator = FACTORY.createGenerator(line)) {
      if (parser.nextToken() != null) {
        whole.copyCurrentStructure(parser);
        if (parser.nextToken() == null) {
          whole.serialize(generator);
          generator.flush();
          return line.toString();
        }
      }
    } catch (JsonProcessingException e) {
      // Not valid JSON, so it is quoted as a string below.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    StringBuilder text = new StringBuilder();
    JsonString.quote(document, text);
    return text.toString();
  }
}
