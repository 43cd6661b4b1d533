package dev.signalbox.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import dev.signalbox.core.text.ListEnvelope;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.spi.net.CallFailure;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A JSON response, whose numbers keep all their digits. */
record JsonBody(JsonNode root, int bytes) {
  static final int BYTES_MAX = 32 << 20;
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .enable(
              DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS,
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

  static JsonBody read(HttpResponse<InputStream> response) throws IOException {
    return read(Api.decoded(response.body(), response), response);
  }

  /** Reads and closes the stream, which has the response's body. */
  static JsonBody read(InputStream body, HttpResponse<?> response) throws IOException {
    try (body) {
      byte[] bytes = body.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new IOException(
            "the response has more than 32 MiB; ask for smaller pages, or only save it, and load the file");
      }
      return new JsonBody(tree(bytes, response), bytes.length);
    } catch (JsonProcessingException e) {
      throw notJson(e);
    }
  }

  /** Some services declare Latin-1 for UTF-8, so the declaration counts only if UTF-8 fails. */
  private static JsonNode tree(byte[] bytes, HttpResponse<?> response) throws IOException {
    try {
      return JSON.readTree(bytes);
    } catch (JsonProcessingException e) {
      if (e.getOriginalMessage().startsWith("Unexpected end-of-input")) {
        throw new CallFailure.Unavailable("the response is not JSON, or was cut off");
      }
      if (!response
          .headers()
          .firstValue("Content-Type")
          .orElse("")
          .matches("(?i).*(8859-1|1252)\"?")) {
        throw e;
      }
      return JSON.readTree(new String(bytes, Charset.forName("windows-1252")));
    }
  }

  static JsonBody parse(String text) throws IOException {
    try {
      return new JsonBody(JSON.readTree(text.replaceFirst("^\uFEFF", "")), text.length());
    } catch (JsonProcessingException e) {
      throw notJson(e);
    }
  }

  private static IOException notJson(JsonProcessingException cause) {
    return new IOException("the response is not JSON: " + cause.getOriginalMessage(), null);
  }

  /** Whether a setting says that its field may be missing. */
  static boolean isOptional(String setting) {
    return setting.endsWith("?");
  }

  static String path(String setting) {
    return setting.replaceFirst("\\?$", "");
  }

  /**
   * The value at a path such as {@code data.0.id}. A negative index counts from the end. Everything
   * below a null is null.
   */
  JsonNode at(String path) {
    return at(root, dotted(path), true);
  }

  /** Nothing exists below a null. */
  boolean has(String path) {
    return !at(root, dotted(path), false).isMissingNode();
  }

  private static JsonNode at(JsonNode node, String path, boolean belowNull) {
    // A name can contain dots, as @odata.nextLink does.
    if (path.isEmpty() || (belowNull && node.isNull()) || node.has(path)) {
      return node.has(path) ? node.get(path) : node;
    }
    String[] parts = path.split("\\.", 2);
    JsonNode child =
        node.isArray() && parts[0].matches("-?\\d{1,9}")
            ? node.path(Integer.parseInt(parts[0]) + (parts[0].startsWith("-") ? node.size() : 0))
            : node.path(parts[0]);
    return parts.length == 1 ? child : at(child, parts[1], belowNull);
  }

  static String dotted(String path) {
    return path.replaceAll("\\[(-?\\d+)]", ".$1").replaceFirst("^\\$?(\\.|$)", "");
  }

  IOException lacks(String path) {
    return new IOException("the response has no field " + Quoting.quote(path) + "; " + shape());
  }

  /** The fields around the list at this path. */
  ListEnvelope envelope(String items) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (String path : Stream.concat(paths(), Stream.of(ListEnvelope.FIRST_ERROR)).toList()) {
      JsonNode value = at(path);
      if (value.isBoolean()) {
        fields.put(path, value.booleanValue());
      } else if (value.isIntegralNumber()) {
        fields.put(path, value.longValue());
      } else if (isLinkList(value) && !path.equals(items)) {
        fields.put(path + ".next", nextLinkIn(value));
      } else if (value.isValueNode() ? !value.isNull() : !value.isEmpty()) {
        fields.put(path, value.isValueNode() ? value.asText() : ListEnvelope.LIST);
      }
    }
    return new ListEnvelope(items, fields);
  }

  /** Whether it is a list of links with their relations, as in FHIR and the OGC's APIs. */
  static boolean isLinkList(JsonNode value) {
    return !relationOf(value.path(0)).isEmpty();
  }

  /** Empty on the last page. */
  static String nextLinkIn(JsonNode links) {
    return links
        .valueStream()
        .filter(link -> relationOf(link).equals("next"))
        .map(link -> link.path(link.has("href") ? "href" : "url").asText())
        .findFirst()
        .orElse("");
  }

  private static String relationOf(JsonNode link) {
    return link.path(link.has("rel") ? "rel" : "relation").asText();
  }

  /** The paths of all fields outside lists. */
  Stream<String> paths() {
    return paths(root);
  }

  /**
   * A list of objects that the response has in place of a missing one, and that is not about it.
   */
  Optional<String> listMeantBy(String path) {
    return paths()
        .filter(each -> at(each).path(0).isObject())
        .filter(each -> !each.matches("(?i).*(links?|warnings|errors|headers|columns|fields)"))
        .findFirst()
        .filter(_ -> !has(path));
  }

  private static Stream<String> paths(JsonNode node) {
    return node.properties().stream()
        .flatMap(
            field ->
                field.getValue().isObject()
                    ? paths(field.getValue()).map(inner -> field.getKey() + "." + inner)
                    : Stream.of(field.getKey()));
  }

  /**
   * A field with a value that a missing path may have meant: a similar one, or one for a next page.
   */
  Optional<String> meantBy(String path) {
    List<String> filled =
        paths(root)
            .filter(
                each ->
                    (at(each).isTextual() || at(each).isNumber()) && !at(each).asText().isEmpty())
            .toList();
    return filled.stream()
        .filter(each -> Nearest.distance(path, each) <= 2 || ListEnvelope.namesNextPage(each))
        .findFirst();
  }

  String shape() {
    return root.isObject()
        ? "its fields are " + paths(root).limit(30).toList()
        : "it is not an object";
  }
}
