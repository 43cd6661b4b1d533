package dev.signalbox.core.schedule;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.registry.RegisteredJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

public final class TickCodec {
  /** Marks that three UTC offsets follow. No real offset is this large. */
  private static final int SEVERAL_OFFSETS = 1_000_000;

  /** Replaces the boolean "the next run waits" (0 or 1) if it waits and a deadline follows. */
  private static final int WAITS_UNTIL = 2;

  private static final TaggedFields.Schema FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field RESUMED = FIELDS.field(1, Feature.RESUME_TIMES);

  /** The data interval of each scheduled run that has not succeeded. */
  private static final TaggedFields.Field WINDOWS = FIELDS.field(2, Feature.WINDOW_DEPENDENCIES);

  private static final TaggedFields.Field HELD = FIELDS.field(3, Feature.READINESS);

  private TickCodec() {}

  public static void write(List<Tick> ticks, ByteWriter out) {
    out.varint(ticks.size());
    for (Tick tick : ticks) {
      out.varint(tick.timeMs()).varint(tick.fromMs()).varint(tick.toMs());
      writeOffsets(tick, out);
    }
  }

  /** Writes one offset if all three are equal, which is the usual case and the old format. */
  private static void writeOffsets(Tick tick, ByteWriter out) {
    int one = tick.offsetSeconds();
    if (tick.fromOffset() == one && tick.toOffset() == one) {
      out.zigzag(one);
    } else {
      out.zigzag(SEVERAL_OFFSETS).zigzag(one).zigzag(tick.fromOffset()).zigzag(tick.toOffset());
    }
  }

  public static List<Tick> read(ByteReader in) {
    return in.list(TickCodec::readOne);
  }

  private static Tick readOne(ByteReader in) {
    long timeMs = in.varint();
    long fromMs = in.varint();
    long toMs = in.varint();
    int offset = in.zigzagInt();
    return offset == SEVERAL_OFFSETS
        ? new Tick(timeMs, fromMs, toMs, in.zigzagInt(), in.zigzagInt(), in.zigzagInt())
        : new Tick(timeMs, fromMs, toMs, offset);
  }

  /** Reads the old format, in which every interval ends at its scheduled time. */
  public static List<Tick> readWithoutEnds(ByteReader in) {
    return in.list(from -> new Tick(from.varint(), from.varint(), from.zigzagInt()));
  }

  /** Writes the plan's fields that cannot be derived from its job. */
  public static void write(Plan plan, ByteWriter out) {
    TaggedFields fields = new TaggedFields();
    if (plan.resumedMs() > 0) {
      fields.put(RESUMED, value -> value.varint(plan.resumedMs()));
    }
    if (plan.undone().stream().anyMatch(tick -> tick.fromMs() != 0 || tick.toMs() != 0)) {
      fields.put(
          WINDOWS,
          value -> plan.undone().forEach(tick -> value.zigzag(tick.fromMs()).zigzag(tick.toMs())));
    }
    if (plan.waiting().held()) {
      fields.put(HELD, _ -> {});
    }
    fields.write(out);
    write(plan.ticks(), out.varint(plan.knownMs()).varint(plan.lastRun()));
    out.varint(plan.ran().size());
    plan.ran().forEach(out::varint);
    write(plan.waiting(), out);
    out.varint(plan.undone().size());
    plan.undone().forEach(tick -> out.varint(tick.timeMs()).varint(tick.run()));
    out.varint(plan.skippedMs());
  }

  /**
   * Reads a plan.
   *
   * @param old whether the format lacks interval ends and job dependencies
   * @param skips whether the format records skipped ticks
   */
  public static Plan read(ByteReader in, RegisteredJob job, boolean old, boolean skips) {
    TaggedFields fields = TaggedFields.read(in, FIELDS);
    long resumedMs = fields.get(RESUMED).map(ByteReader::varint).orElse(0L);
    Optional<ByteReader> windows = fields.get(WINDOWS);
    long knownMs = in.varint();
    long lastRun = in.varint();
    List<Tick> ticks = old ? readWithoutEnds(in) : read(in);
    List<Long> ran = in.list(ByteReader::varint);
    if (ran.size() % 2 != 0) {
      // "ran" must hold (first, last) pairs, but the old format stored single times. Complete the
      // last pair by repeating its time.
      ran.add(ran.getLast());
    }
    Plan.Wait waits = old ? Plan.Wait.NONE : readWait(in);
    List<Plan.Undone> undone = new ArrayList<>();
    for (int count = old ? 0 : in.count(in.remaining()); count > 0; count--) {
      undone.add(
          new Plan.Undone(
              in.varint(),
              in.varint(),
              windows.map(ByteReader::zigzag).orElse(0L),
              windows.map(ByteReader::zigzag).orElse(0L)));
    }
    long skippedMs = skips ? in.varint() : 0;
    return new Plan(
        job.name(),
        job.schedule(),
        job.paused(),
        ticks,
        knownMs,
        lastRun,
        ran,
        waits.held(fields.get(HELD).isPresent()),
        undone,
        skippedMs,
        resumedMs);
  }

  private static void write(Plan.Wait wait, ByteWriter out) {
    if (wait.deadlineMs() == Plan.NEVER) {
      out.bool(wait.begun());
    } else {
      out.u8(WAITS_UNTIL).varint(wait.deadlineMs());
    }
  }

  private static Plan.Wait readWait(ByteReader in) {
    int kind = in.u8();
    return kind == 0
        ? Plan.Wait.NONE
        : new Plan.Wait(true, kind == WAITS_UNTIL ? in.varint() : Plan.NEVER, false);
  }
}
