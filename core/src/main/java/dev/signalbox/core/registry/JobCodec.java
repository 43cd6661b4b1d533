package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.Deflated;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.SpecCodec;
import dev.signalbox.core.level.Feature;
import java.util.ArrayList;
import java.util.List;

/** The binary encoding of registered jobs and their changes. */
public final class JobCodec {
  /** The maximum uncompressed size of one batch of changes. */
  public static final int CHANGES_BYTES_MAX = 64 * 1024 * 1024;

  private static final int NO_SCHEDULE = 0;
  private static final int SCHEDULE = 1;

  /** Tags a schedule with a window or upstream jobs. */
  private static final int SCHEDULE_WITH_DATA = 2;

  /** Tags a schedule that also has excluded days or jitter. */
  private static final int SCHEDULE_WITH_ALL = 3;

  /** Tags an event trigger. The rest of the schedule follows under one of the other tags. */
  private static final int ON_EVENT = 4;

  /** Tags alert settings, which precede the schedule. */
  private static final int ALERTS = 5;

  /** Tags a non-default daylight saving rule, which precedes the schedule. */
  private static final int DST = 6;

  /** A marker in the position of the version number, meaning that assets follow. */
  private static final int ASSETS = 0;

  private static final TaggedFields.Schema WORKER_FIELDS = new TaggedFields.Schema();

  /** The worker that has the job file's directory, in a definition or a version. */
  private static final TaggedFields.Field WORKER = WORKER_FIELDS.field(1, Feature.FILES);

  private static final TaggedFields.Schema DEFINITION_FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field METADATA =
      DEFINITION_FIELDS.field(1, Feature.JOB_METADATA);
  private static final TaggedFields.Field CALENDAR = DEFINITION_FIELDS.field(2, Feature.CALENDARS);

  private static final TaggedFields.Field DATASETS = DEFINITION_FIELDS.field(3, Feature.DATASETS);
  private static final TaggedFields.Field WEBHOOK = DEFINITION_FIELDS.field(4, Feature.WEBHOOKS);
  private static final TaggedFields.Field BACKFILL_START =
      DEFINITION_FIELDS.field(5, Feature.AIRFLOW_SCHEDULES);

  private static final TaggedFields.Schema SOURCE_FIELDS = new TaggedFields.Schema();

  private static final TaggedFields.Field SOURCE = SOURCE_FIELDS.field(1, Feature.GIT_SYNC);

  private JobCodec() {}

  private record Settings(Schedule schedule, JobAlerts alerts, JobMetadata metadata) {
    void write(ByteWriter out) {
      TaggedFields fields = new TaggedFields();
      if (!metadata.equals(JobMetadata.NONE)) {
        fields.put(METADATA, metadata::write);
      }
      if (!schedule.calendar().isNone()) {
        fields.put(CALENDAR, schedule.calendar()::write);
      }
      if (!schedule.datasets().equals(JobDatasets.NONE)) {
        fields.put(DATASETS, schedule.datasets()::write);
      }
      Webhook webhook = schedule.on().webhook();
      if (webhook != null) {
        fields.put(WEBHOOK, value -> webhook.write(value.string(schedule.on().condition())));
      }
      if (schedule.backfillStartMs() >= 0) {
        fields.put(BACKFILL_START, value -> value.varint(schedule.backfillStartMs()));
      }
      fields.write(out);
      writeAlerts(alerts, out);
      writeSchedule(schedule, out);
    }

    static Settings read(ByteReader in) {
      TaggedFields fields = TaggedFields.read(in, DEFINITION_FIELDS);
      int kind = in.u8();
      JobAlerts alerts = kind == ALERTS ? readAlerts(in) : JobAlerts.NONE;
      Schedule plain =
          readSchedule(in, kind == ALERTS ? in.u8() : kind)
              .withBackfillStart(fields.get(BACKFILL_START).map(ByteReader::varint).orElse(-1L));
      Schedule times =
          fields
              .get(WEBHOOK)
              .map(value -> new OnEvent(plain.on().event(), value.string(), Webhook.read(value)))
              .map(plain::startedBy)
              .orElse(plain);
      Schedule schedule =
          fields.get(DATASETS).map(JobDatasets::read).map(times::withDatasets).orElse(times);
      return new Settings(
          fields
              .get(CALENDAR)
              .map(BusinessCalendar::read)
              .map(schedule::withCalendar)
              .orElse(schedule),
          alerts,
          fields.get(METADATA).map(JobMetadata::read).orElse(JobMetadata.NONE));
    }
  }

  public static void write(RegisteredJob job, ByteWriter out) {
    job.packed().write(out);
    new Settings(job.schedule(), job.alerts(), job.metadata()).write(out.zigzag(job.priority()));
    out.bool(job.paused()).varint(job.versions().size());
    for (JobVersion version : job.versions()) {
      writeSource(version.source(), out);
      if (!version.assets().isNone()) {
        version.assets().write(out.varint(ASSETS));
      }
      out.varint(version.number()).string(version.author()).varint(version.timeMs());
      writeWorker(version.worker(), out);
      out.string(version.text()).string(version.directory());
    }
  }

  public static RegisteredJob read(ByteReader in) {
    PackedSpec spec = new PackedSpec(SpecCodec.read(in));
    int priority = in.zigzagInt();
    Settings settings = Settings.read(in);
    boolean paused = in.bool();
    List<JobVersion> versions = in.list(JobCodec::readVersion);
    return new RegisteredJob(
        spec,
        priority,
        settings.schedule(),
        settings.alerts(),
        settings.metadata(),
        paused,
        versions);
  }

  private static JobVersion readVersion(ByteReader in) {
    GitSource source = readSource(in);
    int number = in.count(Integer.MAX_VALUE);
    Assets assets = Assets.NONE;
    if (number == ASSETS) {
      assets = Assets.read(in);
      number = in.count(Integer.MAX_VALUE);
    }
    String author = in.word();
    long timeMs = in.varint();
    String worker = readWorker(in);
    return new JobVersion(number, author, timeMs, in.string(), in.word(), worker, assets, source);
  }

  private static void writeSource(GitSource source, ByteWriter out) {
    if (!source.isNone()) {
      new TaggedFields().put(SOURCE, source::write).write(out);
    }
  }

  private static GitSource readSource(ByteReader in) {
    return TaggedFields.read(in, SOURCE_FIELDS)
        .get(SOURCE)
        .map(GitSource::read)
        .orElse(GitSource.NONE);
  }

  private static void writeWorker(String worker, ByteWriter out) {
    if (!worker.isEmpty()) {
      new TaggedFields().put(WORKER, value -> value.string(worker)).write(out);
    }
  }

  private static String readWorker(ByteReader in) {
    return TaggedFields.read(in, WORKER_FIELDS).get(WORKER).map(ByteReader::word).orElse("");
  }

  /** Compresses the changes as one block, because a batch can have thousands of similar jobs. */
  public static void writeChanges(List<JobChange> changes, ByteWriter out) {
    ByteWriter all = new ByteWriter(256 * changes.size() + 16);
    all.varint(changes.size());
    changes.forEach(change -> write(change, all));
    Deflated.write(all, out);
  }

  /** The encoded size, for {@link #CHANGES_BYTES_MAX}. It can far exceed the job file's size. */
  public static int bytes(JobChange change) {
    ByteWriter out = new ByteWriter(256);
    write(change, out);
    return out.size();
  }

  private static void write(JobChange change, ByteWriter out) {
    JobDefinition definition = change.definition();
    writeSource(change.source(), out);
    out.string(change.job()).varint(change.version()).bool(definition != null);
    if (definition != null) {
      SpecCodec.write(definition.spec(), out);
      new Settings(definition.schedule(), definition.alerts(), definition.metadata())
          .write(out.zigzag(definition.priority()));
      writeWorker(definition.worker(), out);
      out.string(definition.text()).string(definition.directory());
    }
  }

  public static List<JobChange> readChanges(ByteReader packed) {
    ByteReader in = Deflated.read(packed, CHANGES_BYTES_MAX);
    int count = in.count(in.remaining());
    List<JobChange> changes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      GitSource source = readSource(in);
      String job = in.string();
      int version = in.count(Integer.MAX_VALUE);
      changes.add(new JobChange(job, version, in.bool() ? readDefinition(in) : null, source));
    }
    return changes;
  }

  private static JobDefinition readDefinition(ByteReader in) {
    JobSpec spec = SpecCodec.read(in);
    int priority = in.zigzagInt();
    Settings settings = Settings.read(in);
    String worker = readWorker(in);
    return new JobDefinition(
        spec,
        priority,
        settings.schedule(),
        settings.alerts(),
        in.string(),
        in.word(),
        worker,
        settings.metadata());
  }

  private static void writeAlerts(JobAlerts alerts, ByteWriter out) {
    if (!alerts.isNone()) {
      writeEvents(alerts.on(), out.u8(ALERTS));
      out.strings(alerts.to(), alerts.to().size());
    }
  }

  private static JobAlerts readAlerts(ByteReader in) {
    return new JobAlerts(readEvents(in), in.strings());
  }

  public static void writeEvents(List<AlertEvent> events, ByteWriter out) {
    events.forEach(event -> event.feature().ifPresent(out::uses));
    out.varint(events.size());
    events.forEach(event -> out.u8(event.ordinal()));
  }

  public static List<AlertEvent> readEvents(ByteReader in) {
    return in.list(from -> from.oneOf(AlertEvent.values()));
  }

  private static void writeSchedule(Schedule schedule, ByteWriter out) {
    if (schedule.dst() == Schedule.Dst.AIRFLOW) {
      out.uses(Feature.AIRFLOW_SCHEDULES);
    }
    if (schedule.dst() != Schedule.Dst.ONCE) {
      out.u8(DST).u8(schedule.dst().ordinal());
    }
    if (!schedule.on().isNone()) {
      out.u8(ON_EVENT).string(schedule.on().event()).string(schedule.on().condition());
    }
    boolean plain =
        schedule.window().equals(Window.OF_TICKS) && schedule.after().equals(After.NOTHING);
    boolean all = !schedule.except().isEmpty() || schedule.jitterMs() > 0;
    out.u8(
        schedule.isNone()
            ? NO_SCHEDULE
            : all ? SCHEDULE_WITH_ALL : plain ? SCHEDULE : SCHEDULE_WITH_DATA);
    if (!schedule.isNone()) {
      out.strings(schedule.cron(), schedule.cron().size()).varint(schedule.everyMs());
      out.string(schedule.timezone()).varint(schedule.startMs()).varint(schedule.endMs());
      out.u8(schedule.catchUp().ordinal()).varint(schedule.catchUpMs());
      out.u8(schedule.overlap().ordinal());
      if (!plain || all) {
        writeData(schedule.window(), schedule.after(), out);
      }
      if (all) {
        out.strings(schedule.except(), schedule.except().size()).varint(schedule.jitterMs());
      }
    }
  }

  private static void writeData(Window window, After after, ByteWriter out) {
    out.u8(window.model().ordinal()).u8(window.truncate().ordinal());
    for (CalendarSpan span : List.of(window.size(), window.shift())) {
      out.zigzag(span.months()).zigzag(span.days()).zigzag(span.ms());
    }
    out.strings(after.jobs(), after.jobs().size()).varint(after.timeoutMs());
  }

  private static Schedule readSchedule(ByteReader in, int kind) {
    if (kind == DST) {
      Schedule.Dst dst = in.oneOf(Schedule.Dst.values());
      return readSchedule(in, in.u8()).withDst(dst);
    }
    if (kind == ON_EVENT) {
      OnEvent on = new OnEvent(in.string(), in.string(), null);
      return readTimes(in, in.u8()).startedBy(on);
    }
    return readTimes(in, kind);
  }

  private static Schedule readTimes(ByteReader in, int kind) {
    if (kind == NO_SCHEDULE) {
      return Schedule.NONE;
    }
    if (kind > SCHEDULE_WITH_ALL) {
      throw new MalformedException("a schedule of kind " + kind);
    }
    Schedule schedule =
        new Schedule(
            in.strings(),
            in.varint(),
            in.word(),
            in.varint(),
            in.varint(),
            in.oneOf(Schedule.CatchUp.values()),
            in.varint(),
            in.oneOf(Schedule.Overlap.values()));
    Schedule whole = kind == SCHEDULE ? schedule : readData(schedule, in);
    return kind == SCHEDULE_WITH_ALL ? whole.withExceptAndJitter(in.strings(), in.varint()) : whole;
  }

  private static Schedule readData(Schedule schedule, ByteReader in) {
    Window.Model model = in.oneOf(Window.Model.values());
    Window.Unit truncate = in.oneOf(Window.Unit.values());
    Window window = new Window(model, readSpan(in), readSpan(in), truncate);
    return schedule.about(window, new After(in.strings(), in.varint()));
  }

  private static CalendarSpan readSpan(ByteReader in) {
    return new CalendarSpan(in.zigzagInt(), in.zigzagInt(), in.zigzag());
  }
}
