package dev.signalbox.core.alert;

import dev.signalbox.core.registry.AlertEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * What goes into one message: how much there was of each kind, and the first few.
 *
 * @param number when it was closed, by the time of entries: a channel's are all different; 0 while
 *     more can come
 * @param sinceMs when its first incident came, by the time of entries
 * @param counts by the ordinals of {@link AlertEvent}
 */
public record Digest(long number, long sinceMs, List<Integer> counts, List<Incident> incidents) {
  /** More of a kind are only counted. */
  public static final int OF_A_KIND_MAX = 5;

  /** The counts of later events are added on first use, so earlier levels keep their bytes. */
  static final int COUNTS_MIN = 4;

  static final Digest EMPTY = new Digest(0, 0, Collections.nCopies(COUNTS_MIN, 0), List.of());

  public Digest {
    counts = List.copyOf(counts);
    incidents = List.copyOf(incidents);
  }

  public boolean isEmpty() {
    return incidents.isEmpty();
  }

  /** Whether there is more than a message can list. */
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
    }
    return new Digest(0, isEmpty() ? nowMs : sinceMs, more, first);
  }

  Digest closed(long nowMs) {
    return new Digest(nowMs, sinceMs, counts, incidents);
  }
}
