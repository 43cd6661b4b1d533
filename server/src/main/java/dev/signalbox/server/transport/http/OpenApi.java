package dev.signalbox.server.transport.http;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.signalbox.api.v1.Error;
import dev.signalbox.core.job.FullName;
import dev.signalbox.server.rpc.ApiComments;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes the OpenAPI 3.1 document from the routes, their messages and the .proto comments. */
final class OpenApi {
  private final SchemaBounds bounds;
  private final ApiComments comments = new ApiComments();
  private final Map<String, Object> schemas = new TreeMap<>();

  OpenApi(SchemaBounds bounds) {
    this.bounds = bounds;
  }

  byte[] document(List<Route> routes) {
    try {
      return new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsBytes(root(routes));
    } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
      throw new IllegalStateException("maps and lists can be written", e);
    }
  }

  private Map<String, Object> root(List<Route> routes) {
    Map<String, Map<String, Object>> paths = new LinkedHashMap<>();
    for (Route route : routes) {
      paths
          .computeIfAbsent(route.path(), path -> new LinkedHashMap<>())
          .put(route.method().toLowerCase(Locale.ROOT), operation(route));
    }
    schema(Error.getDescriptor());
    return ordered(
        "openapi",
        "3.1.0",
        "info",
        ordered(
            "title",
            "Signalbox",
            "version",
            "v1",
            "description",
            "Submit a run, get a token, and fetch status, logs and results with it. The same API is"
                + " served over gRPC. Requests may also use the field names of the .proto files."
                + " Unknown fields are rejected."),
        "paths",
        paths,
        "components",
        ordered(
            "schemas",
            schemas,
            "securitySchemes",
            ordered("token", ordered("type", "http", "scheme", "bearer"))),
        "security",
        List.of(ordered("token", List.of()), Map.of()));
  }

  private Map<String, Object> operation(Route route) {
    var rpc = route.operation().rpc();
    String description =
        route.rule().getSummary().isEmpty() && rpc != null
            ? comments.of(rpc)
            : route.rule().getSummary();
    Map<String, Object> operation =
        ordered(
            "operationId",
            route.rule().getId(),
            "summary",
            description.split("(?<=\\.) ", 2)[0],
            "description",
            description);
    List<Object> parameters = parameters(route);
    if (!parameters.isEmpty()) {
      operation.put("parameters", parameters);
    }
    if (route.isWebhook()) {
      operation.put(
          "requestBody", ordered("required", true, "content", Map.of(Answers.JSON, Map.of())));
    } else if (route.takesJson()) {
      operation.put(
          "requestBody",
          ordered(
              "required",
              route.requiresJson(),
              "content",
              content("application/json", route.prototype().getDescriptorForType())));
    }
    Map<String, Object> responses =
        ordered(
            route.isBrowserLogin() ? "303" : "200",
            route.isBrowserLogin() ? ordered("description", "A redirect.") : done(route.answer()),
            "default",
            ordered(
                "description",
                "An error. The codes are in docs/reference/errors.md",
                "content",
                content("application/json", Error.getDescriptor())));
    if (route.answer().mediaType().equals(EventStream.MEDIA_TYPE)) {
      responses.put("204", ordered("description", "No event follows Last-Event-ID."));
    }
    if (ArrowPages.MEDIA_TYPE.equals(route.answer().other())) {
      responses.put(
          "204", ordered("description", ArrowPages.EMPTY, "headers", headers(ArrowPages.HEADERS)));
    }
    operation.put("responses", responses);
    return operation;
  }

  private List<Object> parameters(Route route) {
    List<Object> parameters = new ArrayList<>();
    String variable = route.variable();
    if (!variable.isEmpty()) {
      boolean ofRun = variable.equals("run");
      Map<String, Object> parameter = ordered("name", variable, "in", "path", "required", true);
      parameter.put(
          "description",
          ofRun ? "A run id, such as r42." : "The name or id. Write a slash as %2F.");
      parameter.put(
          "schema",
          ordered("type", "string", "pattern", ofRun ? SchemaBounds.RUN_ID : FullName.PATTERN));
      parameters.add(parameter);
    }
    for (String name : route.query()) {
      Map<String, Object> schema =
          route.queryField(name).map(this::queryField).orElse(ordered("type", "string"));
      Object description = Objects.requireNonNullElse(schema.remove("description"), "");
      parameters.add(
          ordered("name", name, "in", "query", "description", description, "schema", schema));
    }
    return parameters;
  }

  private Map<String, Object> queryField(FieldDescriptor field) {
    Map<String, Object> schema = field(field);
    schema.computeIfPresent("enum", (key, values) -> RequestReader.words(field));
    return schema;
  }

  private Map<String, Object> done(Route.Answer answer) {
    Map<String, Object> done = ordered("description", "Success.", "content", contents(answer));
    if (ArrowPages.MEDIA_TYPE.equals(answer.other())) {
      Map<String, Object> headers = headers(ArrowPages.HEADERS);
      headers.putAll(headers(ArrowPages.HEADERS_OF_ROWS));
      done.put("headers", headers);
    }
    return done;
  }

  private static Map<String, Object> headers(Map<String, String> descriptions) {
    Map<String, Object> headers = new TreeMap<>();
    descriptions.forEach(
        (name, description) ->
            headers.put(
                name, ordered("description", description, "schema", ordered("type", "string"))));
    return headers;
  }

  private Map<String, Object> contents(Route.Answer answer) {
    Map<String, Object> contents = content(answer.mediaType(), answer.message());
    String other = answer.other();
    if (other != null) {
      contents.putAll(content(other, null));
    }
    return contents;
  }

  private Map<String, Object> content(String mediaType, @Nullable Descriptor message) {
    if (mediaType.equals(ArrowPages.MEDIA_TYPE) || mediaType.equals(Route.Answer.BYTES)) {
      return ordered(mediaType, ordered()); // JSON Schema cannot describe raw bytes.
    }
    Object schema =
        message != null
            ? schema(message)
            : ordered("type", mediaType.endsWith("json") ? "object" : "string");
    return ordered(mediaType, ordered("schema", schema));
  }

  /** Returns a reference to the message's schema, and generates it with its dependencies. */
  private Map<String, Object> schema(Descriptor message) {
    return switch (message.getFullName()) {
      case "google.protobuf.Duration" ->
          ordered("type", "string", "pattern", "^-?[0-9]+(\\.[0-9]+)?s$", "example", "1.5s");
      case "google.protobuf.Timestamp" -> ordered("type", "string", "format", "date-time");
      default -> reference(message);
    };
  }

  private Map<String, Object> reference(Descriptor message) {
    String name = message.getFullName().replace("signalbox.v1.", "");
    if (!schemas.containsKey(name)) {
      // Register the schema before visiting its fields, because messages can be recursive.
      Map<String, Object> properties = new LinkedHashMap<>();
      Map<String, Object> object =
          ordered("type", "object", "additionalProperties", false, "properties", properties);
      object.putAll(bounds.of(message));
      describe(object, message);
      schemas.put(name, object);
      message.getFields().forEach(field -> properties.put(field.getJsonName(), field(field)));
    }
    return ordered("$ref", "#/components/schemas/" + name);
  }

  private Map<String, Object> field(FieldDescriptor field) {
    Map<String, Object> schema = unbounded(field);
    schema.putAll(new TreeMap<>(bounds.of(field)));
    describe(schema, field);
    return schema;
  }

  private void describe(Map<String, Object> schema, Descriptors.GenericDescriptor declaration) {
    String comment = comments.of(declaration);
    if (!comment.isEmpty()) {
      schema.merge("description", comment, (range, text) -> text + " Range: " + range + ".");
    }
  }

  private Map<String, Object> unbounded(FieldDescriptor field) {
    if (field.isMapField()) {
      FieldDescriptor value = field.getMessageType().findFieldByName("value");
      return ordered("type", "object", "additionalProperties", single(value));
    }
    return field.isRepeated() ? ordered("type", "array", "items", single(field)) : single(field);
  }

  private Map<String, Object> single(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case INT -> ordered("type", "integer", "format", "int32");
      case LONG -> ordered("type", "string", "format", "int64");
      case FLOAT, DOUBLE -> ordered("type", "number");
      case BOOLEAN -> ordered("type", "boolean");
      case STRING -> ordered("type", "string");
      case BYTE_STRING -> ordered("type", "string", "contentEncoding", "base64");
      case ENUM ->
          ordered(
              "type",
              "string",
              "enum",
              field.getEnumType().getValues().stream().map(EnumValueDescriptor::getName).toList());
      case MESSAGE -> schema(field.getMessageType());
    };
  }

  /** A map in the order of its arguments: name, value, name, value. */
  static Map<String, Object> ordered(Object... namesAndValues) {
    Map<String, Object> map = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      map.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return map;
  }
}
