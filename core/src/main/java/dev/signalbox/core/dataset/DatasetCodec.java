package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.schedule.DataWindow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Writes or reads the dataset records of one snapshot, in order. Since feature level 5, an update
 * is written once, and later records refer to it. Level 4 has a copy for each consumer, and reading
 * merges those.
 */
public final class DatasetCodec {
  private static final int INBOX_WITH_COPIES = 2;
  private static final int INBOX = 5;
  private static final int INBOX_WITH_KEY = 10;
  private static final int DEFERRED_KEYS = 19;

  /** The values that have occurred so far, numbered from 1. */
  private static final class Table<T> {
    private final Map<T, Integer> numbers = new LinkedHashMap<>();
    private final List<T> values = new ArrayList<>();

    /** Interns the value, so that equal values share memory. */
    T add(T value) {
      Integer known = numbers.putIfAbsent(value, values.size() + 1);
      if (known != null) {
        return values.get(known - 1);
      }
      values.add(value);
      return value;
    }

    /** Writes a known value's number. Otherwise writes 0 and the whole value, and adds it. */
    void write(T value, ByteWriter out, BiConsumer<T, ByteWriter> whole) {
      int number = numbers.getOrDefault(value, 0);
      out.varint(number);
      if (number == 0) {
        whole.accept(add(value), out);
      }
    }

    T read(ByteReader in, Function<ByteReader, T> whole) {
      int number = in.count(values.size());
      return number == 0 ? add(whole.apply(in)) : values.get(number - 1);
    }
  }

  private final Table<DatasetUpdate> updates = new Table<>();
  private final Table<Pending> pendings = new Table<>();

  public void write(DatasetRecord record, FeatureLevel level, ByteWriter out) {
    switch (record) {
      case Dataset dataset -> {
        dataset.updates().forEach(updates::add);
        dataset.write(out);
      }
      case Inbox inbox when level.has(Feature.READINESS) -> write(inbox, out);
      case Inbox inbox -> writeWithCopies(inbox, out);
      case Freshness limit -> limit.write(out);
      case ReportedUse use -> use.write(out);
      case Hold hold -> hold.write(out);
      case Profile profile -> profile.write(out);
      case OffTimes times -> times.write(out);
      case Parts parts -> parts.write(out);
      case ScheduleChange change -> change.write(out);
      case FormerInputs former -> former.write(out);
      case FormerSchedule former -> former.write(out);
      case Forgotten forgotten -> forgotten.write(out);
      case DeletedDataset deleted -> deleted.write(out);
      case UnregisteredJob job -> job.write(out);
      case DeferredKeys change -> write(change, out);
    }
  }

  public DatasetRecord read(ByteReader in) {
    int kind = in.u8();
    try {
      return switch (kind) {
        case Dataset.KIND, Dataset.WITH_FRESH_TIME ->
            Dataset.read(in, kind, from -> updates.add(DatasetUpdate.read(from)));
        case INBOX, INBOX_WITH_KEY -> readInbox(in, kind);
        case INBOX_WITH_COPIES -> readWithCopies(in);
        case Freshness.KIND, Freshness.WITH_DAYS_OFF -> Freshness.read(in, kind);
        case ReportedUse.KIND, ReportedUse.WITH_DATASET_KIND -> ReportedUse.read(in, kind);
        case Profile.KIND -> Profile.read(in);
        case Hold.KIND, Hold.WITH_KEY -> Hold.read(in, kind);
        case Parts.KIND -> Parts.read(in);
        case ScheduleChange.KIND -> ScheduleChange.read(in);
        case OffTimes.KIND -> OffTimes.read(in);
        case FormerInputs.KIND -> FormerInputs.read(in);
        case FormerSchedule.KIND -> FormerSchedule.read(in);
        case Forgotten.KIND -> Forgotten.read(in);
        case DeletedDataset.KIND -> DeletedDataset.read(in);
        case UnregisteredJob.KIND -> UnregisteredJob.read(in);
        case DEFERRED_KEYS -> readDeferred(in);
        default -> throw new ByteReader.MalformedException("a dataset record of kind " + kind);
      };
    } catch (IllegalArgumentException e) {
      throw new ByteReader.MalformedException("an invalid dataset record", e);
    }
  }

  private static void write(DeferredKeys change, ByteWriter out) {
    out.u8(DEFERRED_KEYS).varint(change.number()).u8(change.kind().ordinal()).string(change.job());
    write(change.update(), out, DatasetUpdate::write).bool(change.update().backfill());
    out.varint(change.detail()).strings(change.keys(), change.keys().size());
  }

  private static DeferredKeys readDeferred(ByteReader in) {
    return new DeferredKeys(
        in.varint(),
        in.oneOf(DeferredKeys.Kind.values()),
        in.string(),
        readPending(in, DatasetUpdate::read, true),
        in.varint(),
        in.strings());
  }

  private void write(Inbox inbox, ByteWriter out) {
    boolean plain = inbox.key().isEmpty() && inbox.wakeMs() == 0;
    out.u8(plain ? INBOX : INBOX_WITH_KEY).string(inbox.name());
    if (!plain) {
      out.string(inbox.key()).varint(inbox.wakeMs());
    }
    out.varint(inbox.size());
    for (Inbox.Entry entry : inbox.byArrival()) {
      pendings.write(
          entry.pending(),
          out,
          (pending, to) ->
              write(pending, to, (update, own) -> updates.write(update, own, DatasetUpdate::write))
                  .bool(pending.backfill()));
      DataWindow.write(entry.heldWindow(), out.u8(entry.status().ordinal()));
    }
    inbox.runs().windows().write(writeStarted(inbox, out));
    out.bool(inbox.due()).string(inbox.notice()).list(inbox.alerted(), (run, to) -> to.varint(run));
  }

  private Inbox readInbox(ByteReader in, int kind) {
    String name = in.string();
    String key = kind == INBOX ? "" : in.string();
    long wakeMs = kind == INBOX ? 0 : in.varint();
    Inbox.Entries entries = Inbox.Entries.NONE;
    for (int count = in.count(in.remaining()); count > 0; count--) {
      Pending pending =
          pendings.read(
              in, from -> readPending(from, own -> updates.read(own, DatasetUpdate::read), true));
      entries =
          entries.with(
              new Inbox.Entry(
                  entries.nextOrder(),
                  pending,
                  in.oneOf(Inbox.Status.values()),
                  DataWindow.read(in).orElse(null)));
    }
    var runs = new TriggeredRuns(readStarted(in), Coverage.read(in));
    return new Inbox(
        name, key, entries, runs, in.bool(), in.string(), in.list(ByteReader::varint), wakeMs);
  }

  private static void writeWithCopies(Inbox inbox, ByteWriter out) {
    out.u8(INBOX_WITH_COPIES)
        .string(inbox.name())
        .list(inbox.byArrival(), (entry, to) -> write(entry.pending(), to, DatasetUpdate::write));
    writeStarted(inbox, out).bool(inbox.due()).string(inbox.notice());
  }

  private Inbox readWithCopies(ByteReader in) {
    String name = in.string();
    Inbox.Entries entries = Inbox.Entries.NONE;
    for (int count = in.count(in.remaining()); count > 0; count--) {
      entries =
          entries.add(
              pendings.add(readPending(in, from -> updates.add(DatasetUpdate.read(from)), false)));
    }
    var runs = new TriggeredRuns(readStarted(in), Coverage.NONE);
    return new Inbox(name, "", entries, runs, in.bool(), in.string(), List.of(), 0);
  }

  private static ByteWriter write(
      Pending pending, ByteWriter out, BiConsumer<DatasetUpdate, ByteWriter> update) {
    DataWindow.write(pending.window(), out.string(pending.dataset()));
    return out.list(pending.updates(), update)
        .varint(pending.count())
        .strings(pending.causes(), pending.causes().size());
  }

  private static Pending readPending(
      ByteReader in, Function<ByteReader, DatasetUpdate> update, boolean flagged) {
    return new Pending(
        in.word(),
        DataWindow.read(in).orElse(null),
        in.list(update),
        in.varint(),
        in.strings(),
        flagged && in.bool());
  }

  private static ByteWriter writeStarted(Inbox inbox, ByteWriter out) {
    return out.list(
        inbox.runs().started(),
        (each, to) -> {
          DataWindow.write(each.window(), to.varint(each.run()));
          to.bool(each.failed());
        });
  }

  private static List<TriggeredRuns.Started> readStarted(ByteReader in) {
    return in.list(
        from ->
            new TriggeredRuns.Started(
                from.varint(), DataWindow.read(from).orElse(null), from.bool()));
  }
}
