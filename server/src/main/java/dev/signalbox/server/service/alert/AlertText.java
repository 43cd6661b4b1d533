package dev.signalbox.server.service.alert;

import dev.signalbox.core.alert.Digest;
import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.alert.Unresolved;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.JobMetadata;
import dev.signalbox.core.run.RunId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats alerts as text for people and as documents for programs. */
final class AlertText {
  private static final int DETAIL_CHARS_MIN = 60;
  private static final String INDENT = "  ";

  private AlertText() {}

  /** The UI's URL ends with a slash, or is empty for a message without links. */
  static AlertMessage message(String channel, Digest digest, String uiUrl) {
    return new AlertMessage(
        id(channel, digest),
        subject(digest),
        () -> texts(digest, uiUrl),
        document(channel, digest, uiUrl));
  }

  /** The fallback after a rejection: task output or links may have triggered a spam filter. */
  static AlertMessage withoutDetails(String channel, Digest digest) {
    List<Incident> bare = digest.incidents().stream().map(AlertText::withoutDetail).toList();
    return message(
        channel, new Digest(digest.number(), digest.sinceMs(), digest.counts(), bare), "");
  }

  private static Incident withoutDetail(Incident full) {
    String detail = full.detail().isEmpty() ? "" : "details omitted";
    return new Incident(full.event(), full.job(), full.run(), full.timeMs(), detail, full.server())
        .with("", full.unresolved());
  }

  static AlertMessage test(String channel, long nowMs) {
    String text = "This is a test of the alert channel " + channel + ". Nothing has failed.";
    String id = channel + "-test-" + nowMs;
    return new AlertMessage(
        id,
        "a test",
        () -> Stream.of(text),
        Map.of("id", id, "channel", channel, "text", text, "test", true));
  }

  /** The subject line, which names a failure first if there is one. */
  private static String subject(Digest digest) {
    Incident first = Collections.min(digest.incidents(), Comparator.comparing(Incident::event));
    int more = digest.counts().stream().mapToInt(Integer::intValue).sum() - 1;
    return headline(first) + (more > 0 ? " (+" + more + " more)" : "");
  }

  static String id(String channel, Digest digest) {
    return channel + "-" + digest.number();
  }

  /** Ever shorter versions of the alert: first with shorter details, then with fewer incidents. */
  private static Stream<String> texts(Digest digest, String uiUrl) {
    int kinds = AlertEvent.values().length;
    // Each step lowers the limit for one kind of incident, in turn, starting with the last kind.
    return Stream.concat(
        IntStream.of(Integer.MAX_VALUE, 400, 300, 200, 150, 100, DETAIL_CHARS_MIN)
            .mapToObj(chars -> text(digest, _ -> Digest.OF_A_KIND_MAX, chars, uiUrl)),
        IntStream.iterate(kinds * Digest.OF_A_KIND_MAX - 1, all -> all >= 0, all -> all - 1)
            .mapToObj(
                all ->
                    text(
                        digest,
                        event -> Math.ceilDiv(all - event.ordinal(), kinds),
                        DETAIL_CHARS_MIN,
                        uiUrl)));
  }

  /** Lists the earliest incidents with suggested commands, and counts the rest. */
  private static String text(
      Digest digest, ToIntFunction<AlertEvent> listedMax, int detailCharsMax, String uiUrl) {
    List<String> lines = new ArrayList<>();
    Map<AlertEvent, Integer> seen = new EnumMap<>(AlertEvent.class);
    for (Incident incident : digest.incidents()) {
      if (seen.merge(incident.event(), 1, Integer::sum) > listedMax.applyAsInt(incident.event())) {
        continue;
      }
      lines.add(line(incident, detailCharsMax));
      String about = describe(incident.metadata());
      if (!about.isEmpty()) {
        lines.add(INDENT + oneLine(about, detailCharsMax));
      }
      if (incident.event() == AlertEvent.FAILURE && incident.run() > 0) {
        lines.add("  signalbox logs " + new RunId(incident.run()));
      }
      repair(incident).ifPresent(command -> lines.add(INDENT + command));
      String url = url(incident, uiUrl);
      if (!url.isEmpty()) {
        lines.add(INDENT + url);
      }
    }
    for (AlertEvent event : AlertEvent.values()) {
      int more = digest.count(event) - listedMax.applyAsInt(event);
      if (more > 0) {
        lines.add("and " + more + " more " + rest(digest, event));
      }
    }
    return String.join("\n", lines);
  }

  /** Describes the incidents that are only counted. */
  private static String rest(Digest digest, AlertEvent event) {
    if (event == AlertEvent.RECOVERY
        && digest.incidents().stream().anyMatch(Incident::isPartialRecovery)) {
      return "run again; to see what is unresolved: signalbox list --unresolved";
    }
    boolean ofRuns =
        digest.incidents().stream().anyMatch(each -> each.event() == event && each.run() > 0);
    return switch (event) {
      case FAILURE ->
          ofRuns
              ? "failed; see signalbox list --unresolved, and repair a job with: signalbox retry --failed --unresolved --name JOB"
              : "failed";
      case LATE -> "are late";
      case APPROVAL -> "need approval";
      case STALE -> "have stale data";
      case BLOCKED -> "are blocked";
      case CHECK -> "have a failed check";
      case WARNING -> "have a new warning";
      case RECOVERY, SUCCESS -> words(event);
    };
  }

  /** The command that repairs the run, or all of its job's unresolved failures. */
  private static Optional<String> repair(Incident incident) {
    Unresolved open = incident.unresolved();
    if (open.count() > 1) {
      return Optional.of("signalbox retry --failed --unresolved --name " + incident.job());
    }
    return open.runs().stream()
        .findFirst()
        .or(
            () ->
                Optional.of(incident.run())
                    .filter(run -> run > 0 && incident.event() == AlertEvent.FAILURE))
        .map(run -> "signalbox retry " + new RunId(run) + " --failed");
  }

  private static List<String> runs(Unresolved open) {
    return open.runs().stream().map(run -> new RunId(run).toString()).toList();
  }

  /** Such as "3 failures are unresolved (r1, r2, r3)". */
  private static String describe(Unresolved open) {
    return "%d %s unresolved (%s%s)"
        .formatted(
            open.count(),
            open.count() == 1 ? "failure is" : "failures are",
            String.join(", ", runs(open)),
            open.count() > open.runs().size() ? ", …" : "");
  }

  /** Links to the run's page, or else the job's. Names need no URL escaping. */
  private static String url(Incident incident, String uiUrl) {
    if (uiUrl.isEmpty() || !incident.server().isEmpty()) {
      return "";
    }
    return uiUrl
        + (incident.run() > 0 ? "runs/" + new RunId(incident.run()) : "jobs/" + incident.job());
  }

  /**
   * Returns the URL if this line of an alert's text is a link that this class generated.
   * User-supplied text cannot imitate one, because it never starts a line.
   */
  static Optional<String> link(String line) {
    return line.startsWith(INDENT + "http") ? Optional.of(line.strip()) : Optional.empty();
  }

  /**
   * Truncates text and replaces its line breaks and control characters. In an alert, a new line
   * could look like another incident, or start a Markdown block.
   */
  private static String oneLine(String text, int charsMax) {
    return Bounds.cut(text, charsMax).replaceAll("\\p{Cc}|\\R", " ");
  }

  private static String describe(JobMetadata job) {
    return Stream.of(
            Map.entry("owner", job.owner()),
            Map.entry("tags", String.join(", ", job.tags())),
            Map.entry("description", job.description().lines().findFirst().orElse("")))
        .filter(part -> !part.getValue().isEmpty())
        .map(part -> part.getKey() + ": " + part.getValue())
        .collect(Collectors.joining("; "));
  }

  private static String line(Incident incident, int detailCharsMax) {
    String when = time(incident) + (incident.run() == 0 ? "" : ", " + new RunId(incident.run()));
    String work = incident.work().isEmpty() ? "" : ", " + oneLine(incident.work(), detailCharsMax);
    String detail = oneLine(incident.detail(), detailCharsMax);
    boolean others = incident.event() == AlertEvent.FAILURE && incident.unresolved().count() > 1;
    return "%s (%s%s)%s%s"
        .formatted(
            headline(incident),
            when,
            work,
            detail.isEmpty() ? "" : ": " + detail,
            others ? "; " + describe(incident.unresolved()) : "");
  }

  private static String headline(Incident incident) {
    if (incident.component().startsWith(Incident.TOKEN)) {
      boolean due = incident.event() == AlertEvent.FAILURE;
      return incident.component() + (due ? "" : " no longer") + " needs replacement";
    }
    String progress = incident.detail().endsWith(Incident.DISMISSED) ? ": " : " runs again, but ";
    return incident.isPartialRecovery()
        ? name(incident) + progress + describe(incident.unresolved())
        : name(incident) + " " + words(incident.event());
  }

  private static String name(Incident incident) {
    if (!incident.component().isEmpty()) {
      return "cluster " + incident.component();
    }
    return incident.server().isEmpty() ? incident.job() : "server " + incident.server();
  }

  private static String words(AlertEvent event) {
    return switch (event) {
      case FAILURE -> "failed";
      case RECOVERY -> "recovered";
      case SUCCESS -> "succeeded";
      case LATE -> "is late";
      case APPROVAL -> "needs approval";
      case STALE -> "has stale data";
      case BLOCKED -> "is blocked";
      case CHECK -> "has a failed check";
      case WARNING -> "has a new warning";
    };
  }

  private static String time(Incident incident) {
    return Instant.ofEpochMilli(incident.timeMs()).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static Map<String, Object> document(String channel, Digest digest, String uiUrl) {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("id", id(channel, digest));
    document.put("channel", channel);
    document.put("text", text(digest, _ -> Digest.OF_A_KIND_MAX, Integer.MAX_VALUE, uiUrl));
    Map<String, Integer> counts = new LinkedHashMap<>();
    for (AlertEvent event : AlertEvent.values()) {
      counts.put(event.word(), digest.count(event));
    }
    document.put("counts", counts);
    document.put("first", digest.incidents().stream().map(each -> document(each, uiUrl)).toList());
    return document;
  }

  private static Map<String, Object> document(Incident incident, String uiUrl) {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("event", incident.event().word());
    document.put("job", incident.job());
    if (!incident.component().isEmpty()) {
      document.put("component", incident.component());
    } else if (!incident.server().isEmpty()) {
      document.put("server", incident.server());
    }
    document.put("run", incident.run() == 0 ? "" : new RunId(incident.run()).toString());
    document.put("time", time(incident));
    document.put("detail", incident.detail());
    document.put("url", url(incident, uiUrl));
    if (!incident.work().isEmpty()) {
      document.put("work", incident.work());
    }
    if (incident.unresolved().count() > 0) {
      document.put("unresolved", incident.unresolved().count());
      document.put("unresolved_runs", runs(incident.unresolved()));
      repair(incident).ifPresent(command -> document.put("repair", command));
    }
    JobMetadata job = incident.metadata();
    if (!job.equals(JobMetadata.NONE)) {
      document.put("description", job.description());
      document.put("owner", job.owner());
      document.put("tags", job.tags());
    }
    return document;
  }
}
