package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.machine.Step;
import java.time.Instant;

/**
 * What a limit has removed from the facts of a job or dataset, so that reads can say so.
 *
 * @param ofJob whether {@code name} is a job's
 * @param untilMs the latest end of an affected window, or 0 if none had one
 */
public record Forgotten(Kind kind, boolean ofJob, String name, long count, long untilMs)
    implements DatasetRecord {
  static final int KIND = 16;

  /** Ordinals are part of the disk format. */
  public enum Kind {
    /** Failures that blocked nothing, or whose windows are missing anyway. */
    FAILURES,
    KEYS,
    /** Marks of outdated runs that were dropped, or could not be set. */
    OUTDATED
  }

  static void add(
      Step<? extends DatasetView> step, Kind kind, boolean ofJob, String name, long untilMs) {
    Forgotten old =
        step.state().datasets().forgotten(ofJob, name).stream()
            .filter(each -> each.kind == kind)
            .findFirst()
            .orElse(new Forgotten(kind, ofJob, name, 0, 0));
    DatasetsChanged.store(
        step, new Forgotten(kind, ofJob, name, old.count + 1, Math.max(old.untilMs, untilMs)));
  }

  static String prefix(boolean ofJob, String name) {
    return name + (ofJob ? " job" : " dataset");
  }

  String id() {
    return prefix(ofJob, name) + " " + kind;
  }

  /** A phrase to follow the name of the job or dataset. */
  public String describe() {
    String when = untilMs == 0 ? "" : " for windows up to " + Instant.ofEpochMilli(untilMs);
    return switch (kind) {
      case FAILURES ->
          "has forgotten %d old failures%s, because its namespace has too many; unwritten windows show as missing"
              .formatted(count, when);
      case KEYS ->
          "has too many keys, and has forgotten the oldest%s; they are neither shown nor repaired"
              .formatted(when);
      case OUTDATED ->
          "may have outdated runs%s, which are too old to be shown or repaired; backfill them if needed"
              .formatted(when);
    };
  }

  void write(ByteWriter out) {
    out.u8(KIND).u8(kind.ordinal()).bool(ofJob).string(name).varint(count).zigzag(untilMs);
  }

  static Forgotten read(ByteReader in) {
    return new Forgotten(in.oneOf(Kind.values()), in.bool(), in.word(), in.varint(), in.zigzag());
  }
}
