package dev.signalbox.server.transport.http;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.DeliverWebhookRequest;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.TraceHeader;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.List;
import java.util.Locale;
import org.eclipse.jetty.util.Fields;

/** Builds the request message of a route from its path, query and body. */
record RequestReader(Bodies bodies, WebhookBodies webhooks) {
  Message read(Route route, Exchange exchange) throws IOException {
    Message.Builder request = route.prototype().newBuilderForType();
    readQuery(route, exchange.query(), request);
    String named = decoded(route.match(exchange.path()).orElseThrow());
    // A request without fields takes no options, and must not ignore one such as "dryRun".
    boolean takesNothing =
        route.rule().hasPost() && request.getDescriptorForType().getFields().isEmpty();
    if (route.isWebhook()) {
      ((DeliverWebhookRequest.Builder) request)
          .putAllHeaders(exchange.headers())
          .setBody(webhooks.read(exchange));
    } else if (route.takesJobFile()) {
      ((ApplyJobsRequest.Builder) request).addDocumentsBuilder().setText(bodies.document(exchange));
    } else if (route.requiresJson()
        || ((route.takesJson() || takesNothing) && exchange.hasBody())) {
      bodies.read(exchange, request);
    } else {
      exchange.skipBody();
    }
    route
        .pathField()
        .ifPresent(
            field -> {
              if (route.variable().equals("run")) {
                checkRun(named, (String) request.getField(field));
              }
              request.setField(field, named);
            });
    route
        .fixedField()
        .ifPresent(
            field ->
                request.setField(field, value(field, route.rule().getFixed().split("=", 2)[1])));
    return TraceHeader.addTo(request.build(), exchange::header);
  }

  /** Decodes a path variable. A slash in a job's name arrives as {@code %2F}. */
  private static String decoded(String named) {
    try {
      return URLDecoder.decode(named.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw bad(Quoting.quote(named) + " is not correctly percent-encoded");
    }
  }

  private static void checkRun(String inPath, String inBody) {
    if (!inBody.isEmpty() && !inBody.equals(inPath)) {
      throw bad("the run in the body differs from the run in the path; omit it from the body");
    }
    // A run token is sensitive, and URLs end up in logs and browser histories.
    if (TokenCodec.looksLikeToken(inPath)) {
      throw bad("a token does not belong in a URL; use the run's id, or POST /v1/fetch");
    }
  }

  private static void readQuery(Route route, Fields query, Message.Builder request) {
    for (Fields.Field parameter : query) {
      String name = parameter.getName();
      if (!route.query().contains(name)) {
        if (route.isBrowserLogin()) {
          continue; // Identity providers add parameters of their own.
        }
        throw bad(
            "unknown parameter " + Quoting.quote(name) + "." + Nearest.hint(name, route.query()));
      }
      FieldDescriptor field = route.queryField(name).orElse(null);
      if (field != null && field.isRepeated()) {
        parameter.getValues().forEach(text -> request.addRepeatedField(field, value(field, text)));
      } else if (parameter.getValues().size() > 1) {
        throw bad("parameter " + name + " is given more than once");
      } else if (field != null) {
        request.setField(field, value(field, parameter.getValue()));
      }
    }
  }

  private static Object value(FieldDescriptor field, String text) {
    try {
      return switch (field.getJavaType()) {
        case STRING -> text;
        case INT -> Integer.valueOf(text);
        case LONG -> Long.valueOf(text);
        case BOOLEAN ->
            switch (text) {
              case "true", "" -> true;
              case "false" -> false;
              default -> throw invalid(field, text, "true or false");
            };
        case ENUM -> {
          List<String> words = words(field);
          int at = words.indexOf(text.toLowerCase(Locale.ROOT));
          if (at < 0) {
            throw invalid(field, text, String.join(" or ", words));
          }
          yield field.getEnumType().getValues().get(at + 1);
        }
        // OperationTableTest rejects a query parameter of any other type.
        default -> Timestamps.parse(text);
      };
    } catch (NumberFormatException e) {
      throw invalid(field, text, "an integer in the allowed range");
    } catch (ParseException e) {
      throw invalid(field, text, "a time such as 2026-01-31T12:00:00Z");
    }
  }

  /** How a query spells the values of an enum. The first value means "unset". */
  static List<String> words(FieldDescriptor field) {
    return field.getEnumType().getValues().stream()
        .skip(1)
        .map(value -> value.getName().toLowerCase(Locale.ROOT))
        .toList();
  }

  private static ServiceException invalid(FieldDescriptor field, String text, String expected) {
    return bad(
        "parameter " + field.getJsonName() + ": " + Quoting.quote(text) + " is not " + expected);
  }

  private static ServiceException bad(String text) {
    return new ServiceException(ErrorCode.HTTP_INVALID, text);
  }
}
