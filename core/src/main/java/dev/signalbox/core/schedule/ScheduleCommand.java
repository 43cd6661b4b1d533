package dev.signalbox.core.schedule;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.value.TimeZoneRules;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Commands for scheduled times, their time zones, and backfills. */
public sealed interface ScheduleCommand extends Command {
  /**
   * The leader has computed a schedule's next times.
   *
   * @param afterMs the end of the range known so far; if that has changed, the command is ignored
   * @param untilMs the end of the computed range, in which the schedule has no other ticks
   */
  record PlanTicks(String job, long afterMs, List<Tick> ticks, long untilMs)
      implements ScheduleCommand {
    private static final int TAG = 17;
    private static final int WITHOUT_ENDS = 16;

    public PlanTicks {
      ticks = List.copyOf(ticks);
    }

    @Override
    public void write(ByteWriter out) {
      TickCodec.write(ticks, out.u8(TAG).string(job).varint(afterMs).varint(untilMs));
    }
  }

  /** The leader records the rules of a schedule's time zone. */
  record SetTimeZone(TimeZoneRules zone) implements ScheduleCommand {
    private static final int TAG = 53;

    @Override
    public void write(ByteWriter out) {
      zone.write(out.u8(TAG));
    }
  }

  record BeginBackfill(BackfillOrder order) implements ScheduleCommand {
    private static final int TAG = 18;

    @Override
    public void write(ByteWriter out) {
      BackfillCodec.write(order, out.u8(TAG));
    }
  }

  record ControlBackfill(long backfill, Backfill.Action action) implements ScheduleCommand {
    private static final int TAG = 19;

    @Override
    public void write(ByteWriter out) {
      out.u8(TAG).varint(backfill).u8(action.ordinal());
    }
  }

  /** Decodes a schedule command. Returns null if the type tag belongs to another command. */
  static @Nullable Command read(int tag, ByteReader in) {
    return switch (tag) {
      case PlanTicks.TAG -> readTicks(in, TickCodec::read);
      case PlanTicks.WITHOUT_ENDS -> readTicks(in, TickCodec::readWithoutEnds);
      case SetTimeZone.TAG -> new SetTimeZone(TimeZoneRules.read(in));
      case BeginBackfill.TAG -> new BeginBackfill(BackfillCodec.readOrder(in));
      case ControlBackfill.TAG ->
          new ControlBackfill(in.varint(), in.oneOf(Backfill.Action.values()));
      default -> null;
    };
  }

  private static Command readTicks(ByteReader in, Function<ByteReader, List<Tick>> ticks) {
    String job = in.string();
    long afterMs = in.varint();
    long untilMs = in.varint();
    return new PlanTicks(job, afterMs, ticks.apply(in), untilMs);
  }
}
