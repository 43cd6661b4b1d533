package dev.signalbox.core.schedule;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.value.TimeZoneRules;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The rules of the time zones that schedules use, copied from the leader's tz database. */
public final class TimeZones {
  private final Map<String, TimeZoneRules> byId = new TreeMap<>();

  /** The rules of the schedule's time zone; empty if the zone has a fixed UTC offset. */
  public Optional<TimeZoneRules> of(Schedule schedule) {
    return Optional.ofNullable(byId.get(schedule.timezone()));
  }

  public void put(TimeZoneRules zone) {
    byId.put(zone.id(), zone);
  }

  public boolean isEmpty() {
    return byId.isEmpty();
  }

  public void write(ByteWriter out) {
    byId.values().forEach(zone -> zone.write(out));
  }

  public void read(ByteReader in) {
    while (in.remaining() > 0) {
      put(TimeZoneRules.read(in));
    }
  }
}
