package dev.signalbox.core.value;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneOffsetTransitionRule;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Optional;

/**
 * The clock changes of a time zone, as data in the log. Servers may have different time zone
 * databases, so the state machine never consults one.
 */
public record TimeZoneRules(
    String id, List<ZoneOffsetTransition> changes, List<ZoneOffsetTransitionRule> yearly) {
  /** The start of 2000. Earlier changes are omitted, because runs store a copy of the rules. */
  private static final Instant SINCE = Instant.ofEpochSecond(946_684_800);

  public TimeZoneRules {
    if (changes.isEmpty()) {
      throw new IllegalArgumentException("a time zone without clock changes");
    }
    changes = List.copyOf(changes);
    yearly = List.copyOf(yearly);
  }

  /** Empty if the zone has had one offset since 2000. */
  public static Optional<TimeZoneRules> of(String id, ZoneRules rules) {
    if (rules.nextTransition(SINCE) == null) {
      return Optional.empty();
    }
    List<ZoneOffsetTransition> all = rules.getTransitions();
    int earlier = (int) all.stream().filter(change -> change.getInstant().isBefore(SINCE)).count();
    return Optional.of(
        new TimeZoneRules(
            id, all.subList(Math.max(0, earlier - 1), all.size()), rules.getTransitionRules()));
  }

  private ZoneRules rules() {
    ZoneOffset first = changes.getFirst().getOffsetBefore();
    return ZoneRules.of(first, first, List.of(), changes, yearly);
  }

  /** Converts the time to this zone, keeping the instant. */
  public OffsetDateTime atInstant(OffsetDateTime time) {
    return time.withOffsetSameInstant(rules().getOffset(time.toInstant()));
  }

  /**
   * The same local time with the zone's offset. A time that occurs twice keeps its offset if it
   * can, and one that is skipped gets the offset before the gap.
   */
  public OffsetDateTime atLocalTime(OffsetDateTime time) {
    ZoneRules rules = rules();
    return rules.isValidOffset(time.toLocalDateTime(), time.getOffset())
        ? time
        : time.withOffsetSameLocal(rules.getOffset(time.toLocalDateTime()));
  }

  public void write(ByteWriter out) {
    out.uses(Feature.TYPED_VALUES).string(id);
    out.list(
        changes,
        (change, to) ->
            to.zigzag(change.toEpochSecond())
                .zigzag(change.getOffsetBefore().getTotalSeconds())
                .zigzag(change.getOffsetAfter().getTotalSeconds()));
    out.list(yearly, TimeZoneRules::write);
  }

  private static void write(ZoneOffsetTransitionRule rule, ByteWriter out) {
    DayOfWeek day = rule.getDayOfWeek();
    out.u8(rule.getMonth().getValue()).zigzag(rule.getDayOfMonthIndicator());
    out.u8(day == null ? 0 : day.getValue()).varint(rule.getLocalTime().toSecondOfDay());
    out.bool(rule.isMidnightEndOfDay()).string(rule.getTimeDefinition().name());
    out.zigzag(rule.getStandardOffset().getTotalSeconds());
    out.zigzag(rule.getOffsetBefore().getTotalSeconds());
    out.zigzag(rule.getOffsetAfter().getTotalSeconds());
  }

  public static TimeZoneRules read(ByteReader in) {
    try {
      return new TimeZoneRules(
          in.word(), in.list(TimeZoneRules::readChange), in.list(TimeZoneRules::readRule));
    } catch (DateTimeException | IllegalArgumentException e) {
      throw new ByteReader.MalformedException("invalid rules of a time zone", e);
    }
  }

  private static ZoneOffsetTransition readChange(ByteReader in) {
    long second = in.zigzag();
    ZoneOffset before = offset(in);
    return ZoneOffsetTransition.of(
        LocalDateTime.ofEpochSecond(second, 0, before), before, offset(in));
  }

  private static ZoneOffsetTransitionRule readRule(ByteReader in) {
    Month month = Month.of(in.u8());
    int dayOfMonth = in.zigzagInt();
    int day = in.u8();
    return ZoneOffsetTransitionRule.of(
        month,
        dayOfMonth,
        day == 0 ? null : DayOfWeek.of(day),
        LocalTime.ofSecondOfDay(in.varint()),
        in.bool(),
        ZoneOffsetTransitionRule.TimeDefinition.valueOf(in.string()),
        offset(in),
        offset(in),
        offset(in));
  }

  private static ZoneOffset offset(ByteReader in) {
    return ZoneOffset.ofTotalSeconds(in.zigzagInt());
  }
}
