package dev.signalbox.server.service;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.server.access.Refusals;
import dev.signalbox.server.replica.RunQuery;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;

/** Reads what a client wants to have listed. */
public final class ListQueries {
  public static final int PAGE_DEFAULT = 50;
  public static final int PAGE_MAX = 1_000;

  private static final List<String> STATES =
      Arrays.stream(RunState.values()).map(RunState::name).toList();

  private ListQueries() {}

  static RunQuery query(ListRequest request) {
    return new RunQuery(
        states(request),
        job(request),
        name("queue", request.getQueue()),
        request.hasCreatedAfter() ? ms("created_after", request.getCreatedAfter()) : 0,
        request.hasCreatedBefore()
            ? ms("created_before", request.getCreatedBefore())
            : Long.MAX_VALUE,
        before(request.getPageToken()),
        pageSize(request.getPageSize(), PAGE_DEFAULT));
  }

  public static int pageSize(int requested, int ifUnset) {
    if (requested < 0 || requested > PAGE_MAX) {
      throw Refusals.badRequest("page_size " + requested + " must be from 1 to " + PAGE_MAX);
    }
    return requested == 0 ? ifUnset : requested;
  }

  private static Set<RunState> states(ListRequest request) {
    Set<RunState> states = EnumSet.noneOf(RunState.class);
    for (String text : request.getStatesList()) {
      String word = text.toUpperCase(Locale.ROOT);
      if (!STATES.contains(word)) {
        throw Refusals.badRequest(
            "state "
                + Quoting.quote(text)
                + " is not one of "
                + String.join(", ", STATES)
                + "."
                + Nearest.hint(word, STATES));
      }
      states.add(RunState.valueOf(word));
    }
    return states;
  }

  private static String job(ListRequest request) {
    if (request.getNamespace().isEmpty()) {
      return name("name", request.getName());
    }
    if (!request.getName().isEmpty()) {
      throw Refusals.badRequest("name includes the job's namespace; omit namespace");
    }
    return namespace(request.getNamespace());
  }

  /** The filter for all that belongs to a namespace; for everything if none is given. */
  public static String namespace(String value) {
    if (!value.isEmpty() && !Bounds.isName(value)) {
      throw Refusals.badRequest("namespace " + Quoting.quote(value) + " is not a valid name");
    }
    return value.isEmpty() ? "" : value + "/";
  }

  private static String name(String what, String value) {
    if (!value.isEmpty()) {
      SpecCheck.fullName(what, value)
          .ifPresent(
              problem -> {
                throw Refusals.badRequest(problem.toString());
              });
    }
    return value;
  }

  private static long ms(String what, Timestamp time) {
    if (!Timestamps.isValid(time)) {
      throw Refusals.badRequest(what + " is not a time");
    }
    return Timestamps.toMillis(time);
  }

  private static long before(String pageToken) {
    if (pageToken.isEmpty()) {
      return Long.MAX_VALUE;
    }
    OptionalLong id = RunId.parse(pageToken);
    return id.orElseThrow(
        () -> Refusals.badRequest("page_token is not a token from a previous page"));
  }
}
