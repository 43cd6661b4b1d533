package dev.signalbox.server.service.common;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.server.raft.search.NameFilter;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.TimeRange;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/** Parses and validates the filters of list requests. */
public final class ListQueries {
  public static final int PAGE_DEFAULT = 50;
  public static final int PAGE_MAX = 1_000;

  private ListQueries() {}

  /** The request's filters, limited to the namespaces that the caller may view. */
  public static RunFilter filter(Caller caller, ListRequest request) {
    return new RunFilter(
        names(caller, request.getNamespace(), request.getName(), request.getSearch()),
        states(request),
        causes(request),
        name("queue", request.getQueue()),
        backfill(request.getBackfill()),
        request.getStartedBy(),
        new TimeRange(
            request.hasCreatedAfter()
                ? ms("created_after", request.getCreatedAfter())
                : Long.MIN_VALUE,
            request.hasCreatedBefore()
                ? ms("created_before", request.getCreatedBefore())
                : Long.MAX_VALUE),
        new TimeRange(
            request.hasEndedAfter() ? ms("ended_after", request.getEndedAfter()) : Long.MIN_VALUE,
            request.hasEndedBefore()
                ? ms("ended_before", request.getEndedBefore())
                : Long.MAX_VALUE),
        request.getLate());
  }

  public static int pageSize(int requested, int ifUnset) {
    return count("page_size", requested, ifUnset, PAGE_MAX);
  }

  /** Validates a request field in which 0 selects the default. */
  public static int count(String field, int requested, int ifUnset, int max) {
    if (requested < 0 || requested > max) {
      throw ApiErrors.badRequest(field + " " + requested + " must be from 1 to " + max);
    }
    return requested == 0 ? ifUnset : requested;
  }

  public static <E extends Enum<E>> Set<E> choices(
      String what, List<String> given, Class<E> type, Function<E, String> spelling) {
    List<String> known = Arrays.stream(type.getEnumConstants()).map(spelling).toList();
    List<String> upperCase = Arrays.stream(type.getEnumConstants()).map(Enum::name).toList();
    Set<E> chosen = EnumSet.noneOf(type);
    for (String text : given) {
      String word = text.toUpperCase(Locale.ROOT);
      if (!upperCase.contains(word)) {
        throw ApiErrors.badRequest(
            what
                + " "
                + Quoting.quote(text)
                + " is not one of "
                + String.join(", ", known)
                + "."
                + Nearest.hint(known.equals(upperCase) ? word : text, known));
      }
      chosen.add(Enum.valueOf(type, word));
    }
    return chosen;
  }

  /** Defaults to failed and cancelled for "unresolved", and to failed for an error search. */
  private static Set<RunState> states(ListRequest request) {
    Set<RunState> states =
        choices("state", request.getStatesList(), RunState.class, RunState::name);
    if (states.isEmpty() && request.getUnresolved()) {
      return Set.of(RunState.FAILED, RunState.CANCELLED);
    }
    return states.isEmpty() && !request.getError().isEmpty() ? Set.of(RunState.FAILED) : states;
  }

  /** Parses the filter on what started a run. Interactive sessions are listed only on request. */
  private static Set<Cause> causes(ListRequest request) {
    Set<Cause> causes =
        choices(
            "cause",
            request.getCausesList(),
            Cause.class,
            cause -> cause.name().toLowerCase(Locale.ROOT));
    if (!causes.isEmpty()) {
      return causes;
    }
    return request.getSessions()
        ? EnumSet.complementOf(EnumSet.of(Cause.EMPTY_POLL))
        : RunFilter.LISTED;
  }

  private static long backfill(String id) {
    return id.isEmpty()
        ? 0
        : Backfill.parse(id)
            .orElseThrow(
                () ->
                    ApiErrors.badRequest(
                        "backfill " + Quoting.quote(id) + " is not an id such as b7"));
  }

  /** Throws if the caller may not view the namespace or job that it names. */
  public static NameFilter names(Caller caller, String namespace, String name, String search) {
    if (!namespace.isEmpty() && !name.isEmpty()) {
      throw ApiErrors.badRequest("name includes the job's namespace; omit namespace");
    }
    String named = namespace.isEmpty() ? name("name", name) : namespace(namespace);
    if (named.isEmpty()) {
      return new NameFilter(
          Roles.seesAll(caller) ? null : caller.grants().roles().keySet(), "", search);
    }
    Roles.require(caller, Role.VIEWER, named);
    return new NameFilter(Set.of(FullName.namespace(named)), name, search);
  }

  /** Validates a namespace and returns the name filter "NAMESPACE/", or empty to match all. */
  public static String namespace(String value) {
    if (!value.isEmpty() && !Bounds.isName(value)) {
      throw ApiErrors.badRequest("namespace " + Quoting.quote(value) + " is not a valid name");
    }
    return value.isEmpty() ? "" : value + "/";
  }

  private static String name(String what, String value) {
    return value.isEmpty() ? value : requiredName(what, value);
  }

  public static String requiredName(String what, String value) {
    SpecCheck.fullName(what, value)
        .ifPresent(
            problem -> {
              throw ApiErrors.badRequest(problem.toString());
            });
    return value;
  }

  public static long ms(String what, Timestamp time) {
    if (!Timestamps.isValid(time)) {
      throw ApiErrors.badRequest(what + " is not a time");
    }
    return Timestamps.toMillis(time);
  }

  public static long before(String pageToken) {
    if (pageToken.isEmpty()) {
      return Long.MAX_VALUE;
    }
    OptionalLong id = RunId.parse(pageToken);
    return id.orElseThrow(
        () -> ApiErrors.badRequest("page_token is not a token from a previous page"));
  }
}
