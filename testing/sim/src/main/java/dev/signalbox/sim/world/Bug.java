package dev.signalbox.sim.world;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Bugs that can be injected around the simulated server, to prove that the checkers find them. */
public enum Bug {
  NONE,
  /** A late report from an earlier attempt of a task is applied to the task's current attempt. */
  FENCE_OFF,
  /** The log applies, and so acknowledges, an entry before it is durable. */
  ACK_BEFORE_COMMIT,
  /**
   * The engine discards an attempt's outcome as soon as the attempt ends, before the server has
   * recorded it in the log.
   */
  FORGET_EARLY,
  /** The run history stores runs a second time when the log is replayed. */
  HISTORY_REPLAYED,
  /** Retention trusts the wall clock, even after it has jumped. */
  CLOCK_BELIEVED,
  /** The log replays the last entry that the snapshot already holds. */
  APPLY_TWICE,
  /** A snapshot is unreadable if it has a very large run, such as one with many messages. */
  LONG_RUN_UNREADABLE,
  /** After a reboot, every server start is mistaken for the first since that reboot. */
  REBOOT_REMEMBERED,
  /** The leader gives a worker's attempts to others before the worker's own lease is over. */
  LEASE_MARGIN_NEGATIVE,
  /** A new leader does not wait for its predecessor's leases to expire. */
  LEASES_FORGOTTEN,
  /** A deposed leader keeps renewing leases until it notices the new term. */
  DEPOSED_LEADER_RENEWS,
  /** A worker reports an attempt's end before its output is copied to another machine. */
  END_BEFORE_COPY,
  /** A server resends a forwarded command without the sequence number that deduplicates it. */
  FORWARDED_TWICE,
  /** A server answers reads without first applying all acknowledged writes. */
  READ_WITHOUT_BARRIER,
  /** A client repeats a dataset update without a request id. */
  UPDATE_WITHOUT_ID,
  /** A worker's report sometimes lacks the dataset updates that its task has announced. */
  ANNOUNCEMENT_DROPPED;

  /** The trait without which this bug has no effect, if there is one. */
  public Optional<Trait> trait() {
    return switch (this) {
      case UPDATE_WITHOUT_ID, ANNOUNCEMENT_DROPPED -> Optional.of(Trait.DATASETS);
      case FENCE_OFF -> Optional.of(Trait.RETRIES);
      default -> Optional.empty();
    };
  }

  /** Whether this bug occurs only with several servers. */
  public boolean ofCluster() {
    return this == LEASE_MARGIN_NEGATIVE
        || this == LEASES_FORGOTTEN
        || this == DEPOSED_LEADER_RENEWS
        || this == END_BEFORE_COPY
        || this == FORWARDED_TWICE
        || this == READ_WITHOUT_BARRIER;
  }

  /** The bug's name on the command line, such as {@code fence-off}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static Bug parse(String word) {
    return Stream.of(values())
        .filter(bug -> bug.word().equals(word))
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException("there is no bug " + word));
  }
}
