package dev.signalbox.core.alert;

import dev.signalbox.core.registry.AlertEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The content of one alert message: the count of each kind of incident, and the first few
 * incidents.
 *
 * @param number the log entry time at which it was finalized, unique per channel; 0 while it is
 *     open
 * @param sinceMs the log entry time of its first incident
 * @param counts by the ordinals of {@link AlertEvent}
 */
public record Digest(long number, long sinceMs, List<Integer> counts, List<Incident> incidents) {
  /** The most incidents listed per kind. Further ones are only counted. */
  public static final int OF_A_KIND_MAX = 5;

  /**
   * The original number of event kinds. Counts for newer kinds are appended on first use, so the
   * encoding at older feature levels is unchanged.
   */
  static final int COUNTS_MIN = 4;

  static final Digest EMPTY = new Digest(0, 0, Collections.nCopies(COUNTS_MIN, 0), List.of());

  public Digest {
    counts = List.copyOf(counts);
    incidents = List.copyOf(incidents);
  }

  public boolean isEmpty() {
    return incidents.isEmpty();
  }

  /** Whether there are more incidents than a message can list. */
  boolean isStorm() {
    return counts.stream().anyMatch(count -> count > OF_A_KIND_MAX);
  }

  public int count(AlertEvent event) {
    return event.ordinal() < counts.size() ? counts.get(event.ordinal()) : 0;
  }

  Digest with(Incident incident, long nowMs) {
    int before = count(incident.event());
    List<Integer> more = new ArrayList<>(counts);
    while (more.size() <= incident.event().ordinal()) {
      more.add(0);
    }
    more.set(incident.event().ordinal(), before + 1);
    List<Incident> first = new ArrayList<>(incidents);
    if (before < OF_A_KIND_MAX) {
      first.add(incident);
    } else if (incident.isPartialRecovery()) {
      // A message that only counts it would read as if nothing were left to do.
      first.stream()
          .filter(each -> each.event() == AlertEvent.RECOVERY && !each.isPartialRecovery())
          .findFirst()
          .ifPresent(whole -> first.set(first.indexOf(whole), incident));
    }
    return new Digest(0, isEmpty() ? nowMs : sinceMs, more, first);
  }

  /** Brings the job's failures and recoveries up to date. */
  Digest with(String job, Unresolved now) {
    List<Incident> current =
        incidents.stream()
            .map(
                each ->
                    (each.job().equals(job) && AlertEvent.USUAL.contains(each.event()))
                        ? each.with(each.work(), now)
                        : each)
            .toList();
    return new Digest(number, sinceMs, counts, current);
  }

  Digest closed(long nowMs) {
    return new Digest(nowMs, sinceMs, counts, incidents);
  }
}
