package dev.signalbox.server.service.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.signalbox.api.v1.DeliverWebhookRequest;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.registry.Webhook;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import dev.signalbox.server.rpc.ServiceException;
import java.net.URLDecoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parses an authenticated webhook body. Values stay as JSON text, so numbers lose no digits. */
record Payload(Webhook webhook, DeliverWebhookRequest request) {
  private static final Logger LOG = LoggerFactory.getLogger(Payload.class);
  private static final String FORM = "payload=";
  private static final String S3_KEY = "/s3/object/key";
  private static final String S3_SEQUENCER = "/s3/object/sequencer";

  /** Headers that stay the same on redelivery. webhook-id is preferred because it is signed. */
  private static final List<String> ID_HEADERS =
      List.of("webhook-id", "x-github-delivery", "idempotency-key", "x-amz-sns-message-id");

  /**
   * One notification, which starts one run.
   *
   * @param id unchanged on redelivery
   * @param unique whether the sender gives each notification a distinct id
   */
  record Item(String id, boolean unique, Values fields) {}

  /** Empty for a message that only tests or sets up the connection. */
  List<Item> items(int countMax) {
    if (header("x-github-event").equals(Optional.of("ping"))) {
      return List.of();
    }
    String json = json();
    if (webhook.format() == Webhook.Format.JSON) {
      return List.of(item(json, ""));
    }
    String snsType = text(json, "/Type");
    if (snsType.equals("SubscriptionConfirmation")) {
      // Only log the URL, because the sender must not choose what a server connects to.
      LOG.warn(
          "event=webhook-subscription job={} confirm={}",
          request.getJob(),
          JsonArray.quoted(Bounds.cut(text(json, "/SubscribeURL"), Bounds.PATH_BYTES_MAX)));
      return List.of();
    }
    String message = snsType.equals("Notification") ? text(json, "/Message") : json;
    if (snsType.equals("UnsubscribeConfirmation")
        || text(message, "/Event").equals("s3:TestEvent")) {
      return List.of();
    }
    Map<String, String> records = JsonArray.fields(text(message, "/Records")).orElse(Map.of());
    if (!records.containsKey("0") || records.size() > countMax) {
      throw invalid(
          "an S3 notification needs 1 to "
              + countMax
              + " \"Records\"; for other messages, remove \"format: s3\" from the job");
    }
    return records.entrySet().stream().map(each -> item(each.getValue(), each.getKey())).toList();
  }

  /** Content-Type is ignored, because it is not signed, and SNS sends JSON as text/plain. */
  private String json() {
    String body = request.getBody().toStringUtf8();
    String json = body.startsWith(FORM) ? decoded(body.substring(FORM.length())) : body;
    if (!request.getBody().isValidUtf8() || JsonArray.fields(json).isEmpty()) {
      throw invalid("the body must be a JSON object or array in UTF-8, at most 50 levels deep");
    }
    return json;
  }

  private Item item(String json, String position) {
    Values.Builder fields = Values.NONE.edit();
    webhook
        .params()
        .forEach((name, source) -> value(json, source).ifPresent(value -> fields.put(name, value)));
    return new Item(id(json, position), hasId(json), fields.build());
  }

  /** Whether the item has an id apart from its body. S3 events have a sequence number. */
  private boolean hasId(String json) {
    return !webhook.id().isEmpty()
        || ID_HEADERS.stream().anyMatch(name -> header(name).isPresent())
        || (webhook.format() == Webhook.Format.S3 && !text(json, S3_SEQUENCER).isEmpty());
  }

  private String id(String json, String position) {
    String source = webhook.id();
    if (source.isEmpty()) {
      return ID_HEADERS.stream()
          .flatMap(name -> header(name).stream())
          .findFirst()
          .map(id -> position + " " + id)
          .orElse(json);
    }
    // A missing id is no error yet: a delivery that the job's condition ignores needs none.
    return value(json, source)
        .map(TypedValue::text)
        .filter(id -> !id.isEmpty())
        .map(id -> Webhook.headerOf(source).isPresent() ? position + " " + id : id)
        .orElse("");
  }

  private Optional<TypedValue> value(String json, String source) {
    Optional<String> header = Webhook.headerOf(source);
    if (header.isPresent()) {
      return header(header.get()).map(text -> new TypedValue(text, ValueType.TEXT));
    }
    boolean encoded = webhook.format() == Webhook.Format.S3 && source.equals(S3_KEY);
    return at(json, source)
        .map(value -> encoded ? new TypedValue(decoded(value.text()), ValueType.TEXT) : value);
  }

  private Optional<String> header(String name) {
    return Optional.of(request.getHeadersOrDefault(name, "")).filter(value -> !value.isEmpty());
  }

  private static String text(String json, String pointer) {
    return at(json, pointer).map(TypedValue::text).orElse("");
  }

  /** Follows a pointer of RFC 6901. A null counts as missing. */
  private static Optional<TypedValue> at(String json, String pointer) {
    Optional<String> found = Optional.of(json);
    for (String step : Stream.of(pointer.split("/", -1)).skip(1).toList()) {
      found =
          found
              .flatMap(JsonArray::fields)
              .map(fields -> fields.get(step.replace("~1", "/").replace("~0", "~")));
    }
    return found.filter(text -> !text.equals("null")).map(TypedValue::ofJson);
  }

  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text, UTF_8);
    } catch (IllegalArgumentException e) {
      throw invalid(Quoting.quote(text) + " is not correctly URL-encoded");
    }
  }

  static ServiceException invalid(String problem) {
    return new ServiceException(ErrorCode.WEBHOOK_INVALID, problem);
  }
}
