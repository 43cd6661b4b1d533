package dev.signalbox.server.security.audit;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.signalbox.api.v1.AuditEntry;
import dev.signalbox.api.v1.Error;
import dev.signalbox.api.v1.NewToken;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.server.rpc.CallKind;
import dev.signalbox.server.rpc.Dispatcher;
import dev.signalbox.server.rpc.Resource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds audit entries from a call's declaration, request and response, with no RPC-specific code.
 *
 * @param namespaceOfRun looks up a run's namespace by its id; may read the disk
 */
record CallEntries(Function<String, Optional<String>> namespaceOfRun) {
  static final String OK = "ok";
  static final String FAILED = "failed";
  static final String DENIED = "denied";
  static final String STARTED = "started";

  private static final Set<String> NAMESPACED =
      Set.of("job", "queue", "pool", "secret", "variable", "event");
  private static final Set<String> NAMESPACES = Set.of("namespace", "weight", "armada-queue");
  private static final int NAMES_MAX = 5;

  /** One entry, or one per batch item. The base has the caller, operation, time and outcome. */
  List<AuditEntry> of(Dispatcher.Call call, AuditEntry base) {
    Message request = call.request();
    Message response = call.response();
    if (call.kind() == CallKind.PUBLIC) {
      // Never record a login's request: it contains authorization codes and verifiers.
      return login(response).map(token -> List.of(login(call, base, token))).orElse(List.of());
    }
    List<Message> results = isBatch(response) ? firstList(response) : List.of();
    if (results.isEmpty()) {
      return List.of(entry(call, base, request, response, call.resource(request)));
    }
    List<Message> items =
        request != null && request.getDescriptorForType().getFields().size() == 1
            ? firstList(request)
            : List.of();
    List<AuditEntry> entries = new ArrayList<>();
    for (int i = 0; i < results.size(); i++) {
      Message result = results.get(i);
      Message own = items.size() == results.size() ? items.get(i) : request;
      Resource resource =
          items.size() == results.size()
              ? call.resource(withOnly(Objects.requireNonNull(request), items.get(i)))
              : text(result, "job")
                  .map(job -> new Resource("job", List.of(job)))
                  .orElseGet(() -> call.resource(request));
      entries.add(entry(call, item(base, result, i), own, result, resource));
    }
    return entries;
  }

  /** A public call is a login if its response contains a new token. */
  static Optional<NewToken> login(@Nullable Message response) {
    if (response == null || response instanceof NewToken) {
      return Optional.ofNullable((NewToken) response);
    }
    return response.getAllFields().values().stream()
        .filter(NewToken.class::isInstance)
        .map(NewToken.class::cast)
        .findFirst();
  }

  private static AuditEntry login(Dispatcher.Call call, AuditEntry base, NewToken token) {
    return base.toBuilder()
        .setCaller(Details.cut(token.getInfo().getName()))
        .setTokenId(token.getInfo().getId())
        .setResource("token/" + token.getInfo().getId())
        .putAllDetails(new Details(call::withoutToken).response(token.getInfo()).values())
        .build();
  }

  private static AuditEntry item(AuditEntry base, Message result, int index) {
    // Distinct timestamps keep the items in order, and let a page end between them.
    var entry = base.toBuilder().setTime(AuditTimes.timestamp(AuditTimes.micros(base) + index));
    Object error = field(result, "error").orElse("");
    String code = error instanceof Error known ? known.getCode() : error.toString();
    if (!code.isEmpty()) {
      // Record only the error code, because the message may quote the job's content.
      Optional<ErrorCode> parsed = ErrorCode.parse(code);
      entry.setErrorCode(parsed.map(ErrorCode::id).orElse("UNKNOWN"));
      entry.setOutcome(
          parsed.filter(each -> each.status() == ErrorCode.Status.FORBIDDEN).isPresent()
              ? DENIED
              : FAILED);
    }
    return entry.build();
  }

  private AuditEntry entry(
      Dispatcher.Call call,
      AuditEntry base,
      @Nullable Message request,
      @Nullable Message response,
      Resource resource) {
    Details details = new Details(call::withoutToken).response(response).request(request);
    return base.toBuilder()
        .setResource(text(resource, details))
        .setNamespace(
            namespace(resource, request, details.values()).filter(Bounds::isName).orElse(""))
        .putAllDetails(details.values())
        .build();
  }

  /** Sets the namespace from the resource name, for repeat counts, whose requests are gone. */
  AuditEntry withNamespace(AuditEntry entry) {
    String[] parts = entry.getResource().split("/", 2);
    if (parts.length == 1
        || parts[1].contains(",")
        || (parts[0].equals("job") && !parts[1].contains("/"))) {
      return entry;
    }
    Optional<String> namespace =
        namespace(new Resource(parts[0], List.of(parts[1])), null, Map.of());
    return entry.toBuilder().setNamespace(namespace.filter(Bounds::isName).orElse("")).build();
  }

  static String text(Resource resource, Details details) {
    List<String> names = resource.names().stream().distinct().toList();
    String shown =
        names.stream().limit(NAMES_MAX).map(details::clean).collect(Collectors.joining(","));
    return resource.kind()
        + (names.isEmpty() ? "" : "/" + shown)
        + (names.size() > NAMES_MAX ? ",+" + (names.size() - NAMES_MAX) : "");
  }

  /** Empty if uncertain: a wrong guess would show the entry to another namespace's admins. */
  private Optional<String> namespace(
      Resource resource, @Nullable Message request, Map<String, String> details) {
    List<String> names = resource.names();
    // For these requests, the job name does not reliably give the namespace: a job document may set
    // its own, and a retry uses that of the original run.
    boolean indirect =
        request != null
            && !details.containsKey("response.action")
            && Stream.of("document", "documents", "retry")
                .anyMatch(name -> field(request, name).isPresent());
    if (details.containsKey("response.job.id")) {
      return namespaceOfRunOrJob(
          details.get("response.job.id"), indirect ? List.of() : jobs(resource));
    }
    if (NAMESPACES.contains(resource.kind())) {
      return only(names.stream());
    }
    if (NAMESPACED.contains(resource.kind()) && !names.isEmpty() && !indirect) {
      return only(names.stream().map(CallEntries::namespaceOf));
    }
    if (details.containsKey("response.job")) {
      return Optional.of(namespaceOf(details.get("response.job")));
    }
    if (resource.kind().equals("token") && "api".equals(details.get("response.kind"))) {
      return only(Arrays.stream(details.getOrDefault("response.grants", "").split(",", -1))
              .map(grant -> grant.substring(grant.indexOf(':') + 1)))
          .filter(_ -> !details.containsKey("truncated"));
    }
    return switch (resource.kind()) {
      case "run" -> only(names.stream()).flatMap(namespaceOfRun);
      case "job" ->
          Optional.ofNullable(details.get("response.id"))
              .flatMap(namespaceOfRun)
              .or(() -> only(names.stream().map(CallEntries::explicitNamespace)));
      default -> Optional.ofNullable(details.get("request.namespace"));
    };
  }

  private static List<String> jobs(Resource resource) {
    return resource.kind().equals("job") ? resource.names() : List.of();
  }

  /** Takes the namespace from the job's name if possible, to avoid looking up the run. */
  private Optional<String> namespaceOfRunOrJob(String run, List<String> jobs) {
    return only(jobs.stream().map(CallEntries::namespaceOf)).or(() -> namespaceOfRun.apply(run));
  }

  private static String namespaceOf(String name) {
    return FullName.is(name) ? FullName.namespace(name) : explicitNamespace(name);
  }

  private static String explicitNamespace(String name) {
    return name.contains("/") ? FullName.namespace(name) : "";
  }

  private static Optional<String> only(Stream<String> values) {
    List<String> distinct = values.distinct().limit(2).toList();
    return distinct.size() == 1 ? Optional.of(distinct.getFirst()) : Optional.empty();
  }

  /** Only types named *Response can be batches. A run's task list, for example, is not one. */
  private static boolean isBatch(@Nullable Message response) {
    return response != null && response.getDescriptorForType().getName().endsWith("Response");
  }

  private static List<Message> firstList(@Nullable Message message) {
    FieldDescriptor first =
        message == null ? null : message.getDescriptorForType().findFieldByNumber(1);
    if (message == null
        || first == null
        || !first.isRepeated()
        || first.isMapField()
        || first.getType() != FieldDescriptor.Type.MESSAGE) {
      return List.of();
    }
    return ((List<?>) message.getField(first)).stream().map(Message.class::cast).toList();
  }

  private static Message withOnly(Message request, Message item) {
    return request
        .newBuilderForType()
        .addRepeatedField(request.getDescriptorForType().findFieldByNumber(1), item)
        .build();
  }

  static Optional<Object> field(Message message, String name) {
    FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
    boolean set =
        field != null
            && (field.isRepeated()
                ? message.getRepeatedFieldCount(field) > 0
                : message.hasField(field));
    return set ? Optional.of(message.getField(field)) : Optional.empty();
  }

  private static Optional<String> text(Message message, String name) {
    return field(message, name).filter(String.class::isInstance).map(String.class::cast);
  }
}
