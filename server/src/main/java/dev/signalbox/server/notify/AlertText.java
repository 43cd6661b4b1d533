package dev.signalbox.server.notify;

import dev.signalbox.core.alert.Digest;
import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.job.AlertEvent;
import dev.signalbox.core.run.RunId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What a message says: to somebody who was woken by it, and to programs. */
final class AlertText {
  private AlertText() {}

  static AlertMessage message(String channel, Digest digest) {
    return new AlertMessage(
        id(channel, digest), subject(digest), text(digest), document(channel, digest));
  }

  /** One that tells of nothing. */
  static AlertMessage test(String channel, long nowMs) {
    String text = "This is a test of the alert channel " + channel + ". Nothing has failed.";
    String id = channel + "-test-" + nowMs;
    return new AlertMessage(
        id, "a test", text, Map.of("id", id, "channel", channel, "text", text, "test", true));
  }

  /** A failure comes first, if there is one. */
  private static String subject(Digest digest) {
    Incident first = Collections.min(digest.incidents(), Comparator.comparing(Incident::event));
    int more = digest.counts().stream().mapToInt(Integer::intValue).sum() - 1;
    return name(first) + " " + words(first.event()) + (more > 0 ? " (+" + more + " more)" : "");
  }

  private static String id(String channel, Digest digest) {
    return channel + "-" + digest.number();
  }

  /** For people: the first ones in the order of time, with what to type, and how many more. */
  private static String text(Digest digest) {
    List<String> lines = new ArrayList<>();
    for (Incident incident : digest.incidents()) {
      lines.add(line(incident));
      if (incident.event() == AlertEvent.FAILURE && incident.run() > 0) {
        lines.add("  signalbox logs " + new RunId(incident.run()));
      }
    }
    for (AlertEvent event : AlertEvent.values()) {
      int more = digest.count(event) - Digest.OF_A_KIND_MAX;
      if (more > 0) {
        lines.add("and " + more + " more " + words(event));
      }
    }
    return String.join("\n", lines);
  }

  private static String line(Incident incident) {
    String when = time(incident) + (incident.run() == 0 ? "" : ", " + new RunId(incident.run()));
    String detail = incident.detail().isEmpty() ? "" : ": " + incident.detail();
    return name(incident) + " " + words(incident.event()) + " (" + when + ")" + detail;
  }

  private static String name(Incident incident) {
    return incident.server().isEmpty() ? incident.job() : "server " + incident.server();
  }

  private static String words(AlertEvent event) {
    return switch (event) {
      case FAILURE -> "failed";
      case RECOVERY -> "works again";
      case SUCCESS -> "succeeded";
      case LATE -> "is late";
    };
  }

  private static String time(Incident incident) {
    return Instant.ofEpochMilli(incident.timeMs()).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** For programs. */
  private static Map<String, Object> document(String channel, Digest digest) {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("id", id(channel, digest));
    document.put("channel", channel);
    document.put("text", text(digest));
    Map<String, Integer> counts = new LinkedHashMap<>();
    for (AlertEvent event : AlertEvent.values()) {
      counts.put(event.word(), digest.count(event));
    }
    document.put("counts", counts);
    document.put("first", digest.incidents().stream().map(AlertText::document).toList());
    return document;
  }

  private static Map<String, Object> document(Incident incident) {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("event", incident.event().word());
    document.put("job", incident.job());
    if (!incident.server().isEmpty()) {
      document.put("server", incident.server());
    }
    document.put("run", incident.run() == 0 ? "" : new RunId(incident.run()).toString());
    document.put("time", time(incident));
    document.put("detail", incident.detail());
    return document;
  }
}
