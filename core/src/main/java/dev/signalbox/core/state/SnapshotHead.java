package dev.signalbox.core.state;

import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.alert.AlertsChanged;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.LevelHistory;
import dev.signalbox.core.note.RunNote;
import dev.signalbox.core.queue.Capabilities;
import dev.signalbox.core.queue.Capacity;
import dev.signalbox.core.queue.Namespaces;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.QueueEvent;
import dev.signalbox.core.queue.ReadyQueues;
import dev.signalbox.core.queue.RunQueue;
import dev.signalbox.core.queue.WorkerPolicy;
import dev.signalbox.core.queue.WorkerSlots;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.setting.SettingCodec;
import dev.signalbox.core.setting.Settings;
import dev.signalbox.core.setting.SettingsChanged;
import dev.signalbox.core.taskstate.TaskStates;
import dev.signalbox.core.validation.DefaultEngines;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** The first block of a snapshot: its tagged fields, counters, queues and workers. */
final class SnapshotHead {
  private static final TaggedFields.Schema FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field LEVELS = FIELDS.field(1, Feature.RECORDED_LEVEL);
  private static final TaggedFields.Field POLICY = FIELDS.field(2, Feature.WORKER_POLICY);
  private static final TaggedFields.Field SERVERS_DOWN = FIELDS.field(3, Feature.SERVER_ALERTS);
  private static final TaggedFields.Field AUTH = FIELDS.field(4, Feature.AUTH);
  private static final TaggedFields.Field RESULTS = FIELDS.field(5, Feature.JOB_RESULTS);
  private static final TaggedFields.Field FORWARDED = FIELDS.field(6, Feature.FORWARDED_COMMANDS);

  private static final TaggedFields.Field POOLS = FIELDS.field(7, Feature.POOLS);
  private static final TaggedFields.Field TASK_STATES = FIELDS.field(8, Feature.TASK_STATE);
  private static final TaggedFields.Field LINEAGE = FIELDS.field(9, Feature.OPEN_LINEAGE);

  private static final TaggedFields.Field STORED_OUTPUT = FIELDS.field(10, Feature.QUOTAS);
  private static final TaggedFields.Field CAPABILITIES =
      FIELDS.field(11, Feature.WORKER_CAPABILITIES);
  private static final TaggedFields.Field NOTES = FIELDS.field(12, Feature.RUN_NOTES);
  private static final TaggedFields.Field ZONES = FIELDS.field(13, Feature.TYPED_VALUES);
  private static final TaggedFields.Field CAPACITIES = FIELDS.field(14, Feature.RESOURCES);
  private static final TaggedFields.Field HEAPS = FIELDS.field(15, Feature.STATE_BUDGET);
  private static final TaggedFields.Field SETTINGS_VERSION =
      FIELDS.field(16, Feature.SETTINGS_VERSIONS);

  private SnapshotHead() {}

  static State readExtensions(ByteReader in, FeatureLevel implied) {
    TaggedFields fields = TaggedFields.read(in, FIELDS);
    State state =
        State.blank(
            fields.get(LEVELS).map(LevelHistory::read).orElse(LevelHistory.startingAt(implied)));
    state
        .readyQueues()
        .configure(fields.get(POLICY).map(WorkerPolicy::read).orElse(WorkerPolicy.NONE));
    fields
        .get(SERVERS_DOWN)
        .ifPresent(
            ids -> state.evolve(new AlertsChanged(Alerts.NONE.withServersDown(ids.strings()))));
    fields
        .get(AUTH)
        .ifPresent(all -> state.evolve(new SettingsChanged(List.of(), Entry.SETTINGS.read(all))));
    long version = fields.get(SETTINGS_VERSION).map(ByteReader::varint).orElse(0L);
    state.setSettings(state.settings().withVersion(version));
    fields.get(RESULTS).ifPresent(state.results()::read);
    fields.get(FORWARDED).ifPresent(state.forwarded()::read);
    fields.get(POOLS).ifPresent(state.readyQueues().pools()::read);
    fields.get(TASK_STATES).ifPresent(state.taskStates()::read);
    fields.get(NOTES).ifPresent(state.notes()::read);
    fields.get(ZONES).ifPresent(state.zones()::read);
    fields.get(LINEAGE).ifPresent(state.lineageOutbox()::read);
    fields.get(STORED_OUTPUT).ifPresent(state.readyQueues().quotas().stored()::read);
    ReadyQueues readyQueues = state.readyQueues();
    fields.get(HEAPS).ifPresent(readyQueues.heaps()::read);
    fields
        .get(CAPABILITIES)
        .ifPresent(
            all ->
                readWorkers(
                    all, readyQueues, id -> readyQueues.configure(id, Capabilities.read(all))));
    fields
        .get(CAPACITIES)
        .ifPresent(
            all ->
                readWorkers(all, readyQueues, id -> readyQueues.configure(id, Capacity.read(all))));
    return state;
  }

  /** Registers the workers by name only. Their slots and labels come later in the snapshot. */
  private static void readWorkers(ByteReader in, ReadyQueues readyQueues, Consumer<WorkerId> read) {
    try {
      while (in.remaining() > 0) {
        WorkerId worker = new WorkerId(in.string());
        readyQueues.register(worker, 0, List.of());
        read.accept(worker);
      }
    } catch (IllegalArgumentException e) {
      throw new MalformedException("an invalid worker", e);
    }
  }

  /** The fields that are small, and are encoded at once. */
  private static TaggedFields smallFields(State state) {
    TaggedFields fields = new TaggedFields().put(LEVELS, state.levels()::write);
    if (!state.readyQueues().policy().equals(WorkerPolicy.NONE)) {
      fields.put(POLICY, state.readyQueues().policy()::write);
    }
    List<String> down = state.alerts().serversDown();
    if (!down.isEmpty()) {
      fields.put(SERVERS_DOWN, value -> value.strings(down, down.size()));
    }
    if (state.settings().version() > 0) {
      fields.put(SETTINGS_VERSION, value -> value.varint(state.settings().version()));
    }
    if (!state.forwarded().isEmpty()) {
      fields.put(FORWARDED, state.forwarded()::write);
    }
    putWorkers(state, fields);
    if (!state.zones().isEmpty()) {
      fields.put(ZONES, state.zones()::write);
    }
    return fields;
  }

  /** The fields that can be large. Each writer has an immutable value, and needs no lock. */
  private static Map<TaggedFields.Field, Consumer<ByteWriter>> largeFields(State state) {
    Map<TaggedFields.Field, Consumer<ByteWriter>> fields = new LinkedHashMap<>();
    Settings settings = state.settings();
    if (!settings.isEmpty()) {
      fields.put(AUTH, out -> SettingCodec.write(settings.all(), out));
    }
    if (!state.results().isEmpty()) {
      fields.put(RESULTS, state.results().writer());
    }
    if (!state.readyQueues().pools().sizes().isEmpty()) {
      fields.put(POOLS, state.readyQueues().pools().writer());
    }
    if (state.lineageOutbox().wasUsed()) {
      fields.put(LINEAGE, state.lineageOutbox().writer());
    }
    if (state.readyQueues().quotas().stored().wasUsed()) {
      fields.put(STORED_OUTPUT, state.readyQueues().quotas().stored().frozen()::write);
    }
    // Older feature levels store task state and run notes in this first block. From STATE_BUDGET on
    // they can be large, so StateCodec writes them as separate blocks instead.
    boolean inHead = !state.level().has(Feature.STATE_BUDGET);
    Collection<TaskStates.Stored> taskStates = state.taskStates().all();
    if (inHead && !taskStates.isEmpty()) {
      fields.put(TASK_STATES, out -> taskStates.forEach(each -> each.write(out)));
    }
    Iterable<RunNote> notes = state.notes().all();
    if (inHead && !state.notes().isEmpty()) {
      fields.put(NOTES, out -> notes.forEach(each -> each.write(out)));
    }
    return fields;
  }

  private static void putWorkers(State state, TaggedFields fields) {
    List<WorkerSlots> checked =
        state.workers().stream().filter(each -> !each.capabilities().results().isEmpty()).toList();
    if (!checked.isEmpty()) {
      fields.put(
          CAPABILITIES,
          out -> checked.forEach(each -> each.capabilities().write(out.string(each.id().value()))));
    }
    if (!state.readyQueues().heaps().servers().isEmpty()) {
      fields.put(HEAPS, state.readyQueues().heaps()::write);
    }
    List<WorkerSlots> sized =
        state.workers().stream().filter(each -> !each.capacity().equals(Capacity.NONE)).toList();
    if (!sized.isEmpty()) {
      fields.put(
          CAPACITIES,
          out -> sized.forEach(each -> each.capacity().write(out.string(each.id().value()))));
    }
  }

  /** Needs the state's lock. The result does not, and encodes the large fields when it is asked. */
  static Supplier<byte[]> capture(State state, boolean extended) {
    TaggedFields small = smallFields(state);
    var large = largeFields(state);
    Consumer<ByteWriter> rest = positional(state);
    return () -> {
      ByteWriter out = new ByteWriter(1024);
      if (extended) {
        TaggedFields all = small.copy();
        large.forEach(all::put);
        all.write(out);
      }
      rest.accept(out);
      return out.toByteArray();
    };
  }

  private static Consumer<ByteWriter> positional(State state) {
    record Worker(String id, int slots, SortedSet<String> labels) {}
    long[] counters = {state.index(), state.timeMs(), state.nextRun(), state.nextFence()};
    long aheadMs = state.aheadMs();
    Collection<RunQueue> queues = state.queues();
    List<Worker> workers =
        state.workers().stream()
            .map(each -> new Worker(each.id().value(), each.slots(), each.labels()))
            .toList();
    Namespaces namespaces = state.readyQueues().namespaces().frozen();
    DefaultEngines defaults = state.readyQueues().engines();
    return out -> {
      LongStream.of(counters).forEach(out::varint);
      out.varint(queues.size());
      queues.forEach(queue -> out.string(queue.name()).varint(queue.concurrency()));
      out.varint(workers.size());
      workers.forEach(worker -> out.string(worker.id()).varint(worker.slots()));
      List<Worker> labelled =
          workers.stream().filter(each -> isLabelled(each.id(), each.labels())).toList();
      List<String> own = queues.stream().filter(RunQueue::own).map(RunQueue::name).toList();
      boolean engines = !defaults.equals(DefaultEngines.NONE);
      boolean limits = engines || !own.isEmpty() || !namespaces.isPlain();
      if (aheadMs != 0 || !labelled.isEmpty() || limits) {
        out.zigzag(aheadMs);
      }
      if (!labelled.isEmpty() || limits) {
        out.varint(labelled.size());
        labelled.forEach(
            each -> out.string(each.id()).strings(each.labels(), each.labels().size()));
      }
      if (limits) {
        namespaces.write(out.strings(own, own.size()));
      }
      if (engines) {
        defaults.write(out);
      }
    };
  }

  static List<QueueEvent.QueueConfigured> read(ByteReader in, State state) {
    state.counters(in.varint(), in.varint(), in.varint(), in.varint());
    List<QueueEvent.QueueConfigured> queues = new ArrayList<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      queues.add(new QueueEvent.QueueConfigured(in.string(), in.count(Integer.MAX_VALUE), false));
    }
    try {
      for (int count = in.count(in.remaining()); count > 0; count--) {
        WorkerId worker = new WorkerId(in.string());
        int slots = in.count(Integer.MAX_VALUE);
        state.evolve(
            new QueueEvent.WorkerRegistered(worker, slots, QueueCommand.RegisterWorker.SERVER));
      }
      if (in.remaining() > 0) {
        state.restoreAhead(in.zigzag());
      }
      for (int count = in.remaining() == 0 ? 0 : in.count(in.remaining()); count > 0; count--) {
        WorkerSlots worker =
            state.worker(new WorkerId(in.string())).orElseThrow(SnapshotHead::noWorker);
        state.evolve(new QueueEvent.WorkerRegistered(worker.id(), worker.slots(), in.strings()));
      }
    } catch (IllegalArgumentException e) {
      throw new MalformedException("a worker that cannot be", e);
    }
    boolean limits = in.remaining() > 0;
    Set<String> own = new TreeSet<>(limits ? in.strings() : List.of());
    if (limits) {
      state.readyQueues().namespaces().read(in);
    }
    if (in.remaining() > 0) {
      state.readyQueues().configure(DefaultEngines.read(in));
    }
    return queues.stream()
        .map(q -> new QueueEvent.QueueConfigured(q.name(), q.concurrency(), own.contains(q.name())))
        .toList();
  }

  private static MalformedException noWorker() {
    return new MalformedException("labels of a worker that is not there");
  }

  /** Whether the worker's labels differ from the defaults of a server's built-in worker. */
  private static boolean isLabelled(String id, Set<String> labels) {
    return !labels.equals(
        WorkerSlots.labelsOf(new WorkerId(id), QueueCommand.RegisterWorker.SERVER));
  }
}
