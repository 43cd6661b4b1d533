package dev.signalbox.core.registry;

import dev.signalbox.core.level.Feature;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The job events that can cause alerts. Ordinals are part of the disk format: only append. */
public enum AlertEvent {
  /** A piece of work has failed. */
  FAILURE,
  /** A series of failures has ended, or the last one is resolved. */
  RECOVERY,
  SUCCESS,
  /** A run takes longer than its job expects, or has missed its deadline. */
  LATE,
  /** A task waits for a person to approve or reject it. */
  APPROVAL,
  /** A dataset is older than the job allows. */
  STALE,
  /** A run of the job cannot start, because a run that it depends on has failed. */
  BLOCKED,
  /** A check of a dataset has failed. */
  CHECK,
  /** A run has a warning whose code is new for its job. */
  WARNING;

  /** The default events to alert on. */
  public static final List<AlertEvent> USUAL = List.of(FAILURE, RECOVERY);

  /** A subscription to FAILURE includes the events that need user action. */
  public boolean isIn(List<AlertEvent> subscribed) {
    return subscribed.contains(this)
        || (List.of(APPROVAL, STALE, BLOCKED, CHECK).contains(this)
            && subscribed.contains(FAILURE));
  }

  /** The feature that introduced this event; empty for the original events. */
  public Optional<Feature> feature() {
    return switch (this) {
      case FAILURE, RECOVERY, SUCCESS, LATE -> Optional.empty();
      case APPROVAL -> Optional.of(Feature.APPROVALS);
      case STALE -> Optional.of(Feature.DATASETS);
      case BLOCKED -> Optional.of(Feature.READINESS);
      case CHECK -> Optional.of(Feature.CHECKS);
      case WARNING -> Optional.of(Feature.WARNING_ALERTS);
    };
  }

  /** The spelling in job files and configuration. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<AlertEvent> of(String word) {
    return Arrays.stream(values()).filter(event -> event.word().equals(word)).findFirst();
  }

  public static List<String> words() {
    return Arrays.stream(values()).map(AlertEvent::word).toList();
  }
}
