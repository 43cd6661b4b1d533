package dev.signalbox.server.transport.http;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.signalbox.api.v1.HttpRoute;
import dev.signalbox.server.rpc.CallContext;
import dev.signalbox.server.rpc.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A REST route. {@code prototype} is an empty request. */
record Route(Operation operation, HttpRoute rule, Message prototype, Answer answer, Work work) {
  private static final Set<String> FULL_NAMES =
      Set.of("job", "queue", "pool", "secret", "variable");

  /**
   * The form of a successful response.
   *
   * @param message the type of the JSON body, or of each of its lines or events; null for others
   * @param other a second media type, which the client selects with Accept
   */
  record Answer(String mediaType, @Nullable Descriptor message, @Nullable String other) {
    static final String TEXT = "text/plain";
    static final String BYTES = "application/octet-stream";
  }

  /** Handles a request and sends the response. Runs on the request's own thread, and may block. */
  interface Work {
    void handle(Exchange exchange, CallContext call, Message request) throws Exception;
  }

  /** Calls the handler of a unary RPC, and waits for its response. */
  interface Rpc {
    Message call(Exchange exchange, CallContext call, Message request) throws Exception;
  }

  /** Whether this route is a step of a browser login, which responds with a redirect. */
  boolean isBrowserLogin() {
    return rule.getId().equals(BrowserLogins.START) || rule.getId().equals(BrowserLogins.FINISH);
  }

  /** Whether this route serves the web UI, which reads the path and the query itself. */
  boolean isWebPage() {
    return operation.name().equals(Operation.WEB_UI);
  }

  String method() {
    return rule.getMethodCase().name();
  }

  String path() {
    return rule.hasGet() ? rule.getGet() : rule.hasPost() ? rule.getPost() : rule.getDelete();
  }

  /** The name of the path's variable; empty if it has none. */
  String variable() {
    int at = path().indexOf('{');
    return at < 0 ? "" : path().substring(at + 1, path().indexOf('}'));
  }

  /** The request field that the path's variable sets. */
  Optional<FieldDescriptor> pathField() {
    return field(rule.getField().isEmpty() ? variable() : rule.getField());
  }

  /** The request field that this route sets to a constant, declared as {@code name=value}. */
  Optional<FieldDescriptor> fixedField() {
    return field(rule.getFixed().split("=", 2)[0]);
  }

  private Optional<FieldDescriptor> field(String name) {
    return name.isEmpty()
        ? Optional.empty()
        : Optional.of(prototype.getDescriptorForType().findFieldByName(name));
  }

  /** The fields that are left for the query or the body. */
  List<FieldDescriptor> freeFields() {
    List<FieldDescriptor> free = new ArrayList<>(prototype.getDescriptorForType().getFields());
    pathField().ifPresent(free::remove);
    fixedField().ifPresent(free::remove);
    return free;
  }

  boolean takesJobFile() {
    return rule.getId().equals("keepJob");
  }

  /** Whether this route receives webhooks, whose body and headers are passed on unparsed. */
  boolean isWebhook() {
    return rule.getId().equals("deliverWebhook");
  }

  /** Whether the body is the request as JSON. */
  boolean takesJson() {
    return rule.hasPost() && !takesJobFile() && !isWebhook() && !freeFields().isEmpty();
  }

  /** Whether a body is required. For an action such as {@code :resume}, it is optional. */
  boolean requiresJson() {
    return takesJson() && fixedField().isEmpty();
  }

  /** The names of the query parameters. */
  List<String> query() {
    return rule.hasPost() || rule.getQueryCount() > 0
        ? rule.getQueryList()
        : freeFields().stream().map(FieldDescriptor::getJsonName).toList();
  }

  /** The request field of a query parameter; empty if the route's handler reads it directly. */
  Optional<FieldDescriptor> queryField(String name) {
    return freeFields().stream().filter(field -> field.getJsonName().equals(name)).findFirst();
  }

  /** Matches a path, and returns its variable's value, or "" if the route has no variable. */
  Optional<String> match(String actual) {
    String path = path();
    int at = path.indexOf('{');
    if (at < 0) {
      return path.equals(actual) ? Optional.of("") : Optional.empty();
    }
    String before = path.substring(0, at);
    String after = path.substring(path.indexOf('}') + 1);
    if (!actual.startsWith(before)
        || !actual.endsWith(after)
        || actual.length() <= before.length() + after.length()) {
      return Optional.empty();
    }
    String value = actual.substring(before.length(), actual.length() - after.length());
    // Allow one slash, because a proxy may decode the %2F in "namespace%2Fname".
    long slashesMax = FULL_NAMES.contains(variable()) ? 1 : 0;
    return value.chars().filter(c -> c == '/').count() <= slashesMax && value.indexOf(':') < 0
        ? Optional.of(value)
        : Optional.empty();
  }
}
