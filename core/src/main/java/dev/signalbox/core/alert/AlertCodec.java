package dev.signalbox.core.alert;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.JobCodec;
import dev.signalbox.core.registry.JobMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Encodes alert channels, their pending messages, and failing jobs. */
public final class AlertCodec {
  private static final TaggedFields.Schema ALERT_FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field SERVER = ALERT_FIELDS.field(1, Feature.SERVER_ALERTS);
  private static final TaggedFields.Field METADATA = ALERT_FIELDS.field(2, Feature.JOB_METADATA);

  private static final TaggedFields.Field WORK = ALERT_FIELDS.field(3, Feature.FAILURES);
  private static final TaggedFields.Schema FAILURE_FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field GROUP = FAILURE_FIELDS.field(1, Feature.KEYED_FAILURES);
  private static final TaggedFields.Field UNTOLD = FAILURE_FIELDS.field(2, Feature.FAILURES);

  private AlertCodec() {}

  public static void write(List<AlertChannel> channels, ByteWriter out) {
    out.varint(channels.size());
    channels.forEach(channel -> write(channel, out));
  }

  public static List<AlertChannel> readChannels(ByteReader in) {
    return in.list(AlertCodec::readChannel);
  }

  private static void write(AlertChannel channel, ByteWriter out) {
    if (channel.isConnection()) {
      out.uses(Feature.CONNECTIONS);
    }
    out.string(channel.name());
    JobCodec.writeEvents(channel.on(), out);
    out.strings(channel.namespaces(), channel.namespaces().size());
    out.bool(channel.everyRun()).varint(channel.everyMs());
  }

  private static AlertChannel readChannel(ByteReader in) {
    return new AlertChannel(
        in.string(), JobCodec.readEvents(in), in.strings(), in.bool(), in.varint());
  }

  public static void write(Outbox box, ByteWriter out) {
    write(box.channel(), out);
    write(box.gathering(), out);
    write(box.owed(), out);
    out.varint(box.closedMs()).varint(box.deliveredMs()).string(box.error());
  }

  private static Outbox readOutbox(ByteReader in) {
    return new Outbox(
        readChannel(in), readDigest(in), readDigest(in), in.varint(), in.varint(), in.string());
  }

  private static void write(Digest digest, ByteWriter out) {
    out.varint(digest.number()).varint(digest.sinceMs()).varint(digest.counts().size());
    digest.counts().forEach(out::varint);
    out.varint(digest.incidents().size());
    for (Incident each : digest.incidents()) {
      TaggedFields fields = new TaggedFields();
      if (!each.server().isEmpty()) {
        fields.put(SERVER, value -> value.string(each.server()));
      }
      if (!each.metadata().equals(JobMetadata.NONE)) {
        fields.put(METADATA, each.metadata()::write);
      }
      if (!each.work().isEmpty() || each.unresolved().count() > 0) {
        fields.put(WORK, value -> each.unresolved().write(value.string(each.work())));
      }
      fields.write(out);
      out.u8(each.event().ordinal()).string(each.job()).varint(each.run());
      out.varint(each.timeMs()).string(each.detail());
    }
  }

  private static Digest readDigest(ByteReader in) {
    long number = in.varint();
    long sinceMs = in.varint();
    List<Integer> counts = new ArrayList<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      counts.add(in.count(Integer.MAX_VALUE));
    }
    // Pad the counts, because an earlier version may have had fewer event kinds.
    while (counts.size() < Digest.COUNTS_MIN) {
      counts.add(0);
    }
    List<Incident> incidents = new ArrayList<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      TaggedFields fields = TaggedFields.read(in, ALERT_FIELDS);
      Optional<ByteReader> work = fields.get(WORK);
      incidents.add(
          new Incident(
              in.oneOf(AlertEvent.values()),
              in.string(),
              in.varint(),
              in.varint(),
              in.string(),
              fields.get(SERVER).map(ByteReader::string).orElse(""),
              fields.get(METADATA).map(JobMetadata::read).orElse(JobMetadata.NONE),
              work.map(ByteReader::string).orElse(""),
              work.map(Unresolved::read).orElse(Unresolved.NONE)));
    }
    return new Digest(number, sinceMs, counts, incidents);
  }

  public static void write(Failing failing, ByteWriter out) {
    TaggedFields fields = new TaggedFields();
    if (!failing.group().isEmpty() || !failing.tick().isEmpty()) {
      fields.put(GROUP, value -> value.string(failing.group()).string(failing.tick()));
    }
    if (failing.lastRun() > 0) {
      fields.put(
          UNTOLD,
          value ->
              value.varint(failing.lastRun()).varint(failing.untold()).varint(failing.dueMs()));
    }
    fields.write(out);
    out.string(failing.job()).varint(failing.sinceMs());
    out.varint(failing.runs()).varint(failing.toldMs());
  }

  public static Alerts read(Collection<byte[]> outboxes, Collection<byte[]> failing) {
    try {
      return Alerts.restored(
          outboxes.stream().map(bytes -> readOutbox(new ByteReader(bytes))).toList(),
          failing.stream().map(bytes -> readFailing(new ByteReader(bytes))).toList());
    } catch (IllegalArgumentException e) {
      throw new MalformedException("an alert channel that cannot be", e);
    }
  }

  private static Failing readFailing(ByteReader in) {
    TaggedFields fields = TaggedFields.read(in, FAILURE_FIELDS);
    Optional<ByteReader> more = fields.get(GROUP);
    Optional<ByteReader> last = fields.get(UNTOLD);
    String group = more.map(ByteReader::string).orElse("");
    String tick = more.map(ByteReader::string).orElse("");
    return new Failing(
        in.string(),
        group,
        in.varint(),
        in.count(Integer.MAX_VALUE),
        in.varint(),
        tick,
        last.map(ByteReader::varint).orElse(0L),
        last.map(from -> from.count(Integer.MAX_VALUE)).orElse(0),
        last.map(ByteReader::varint).orElse(0L));
  }
}
