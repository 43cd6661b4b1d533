package dev.signalbox.core.state;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.access.ValueEvent;
import dev.signalbox.core.alert.AlertCodec;
import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.alert.AlertsChanged;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.compat.FirstRelease;
import dev.signalbox.core.dataset.DatasetCodec;
import dev.signalbox.core.dataset.DatasetRecord;
import dev.signalbox.core.dataset.DatasetRecords;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.expression.StoredValue;
import dev.signalbox.core.failure.Failure;
import dev.signalbox.core.failure.Failures;
import dev.signalbox.core.failure.FailuresChanged;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.note.RunNote;
import dev.signalbox.core.queue.QueueEvent;
import dev.signalbox.core.registry.JobCodec;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.request.RequestRing;
import dev.signalbox.core.request.Requests;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.FrozenRuns;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.schedule.BackfillCodec;
import dev.signalbox.core.schedule.Backfills;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.TickCodec;
import dev.signalbox.core.taskstate.TaskStates;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Encodes snapshots: a version, then length-prefixed blocks, where length 0 ends a list. Equal
 * states give equal bytes, so replicas can be compared by hash.
 */
public final class StateCodec {
  private static final int VERSION = 11;

  /** Written at feature levels 5 and 6. */
  private static final int VERSION_WITHOUT_FAILURES = 10;

  /**
   * The snapshot format before memory budgets, still written at feature level 4. Task state and run
   * notes are in the first block, and request ids have no owner.
   */
  private static final int VERSION_WITHOUT_BUDGET = 9;

  /** Still written below feature level 5 if the state has no datasets, so always at level 3. */
  private static final int VERSION_WITHOUT_DATASETS = 8;

  /** Written at feature level 2, so that old servers can read it and compare hashes. */
  private static final int VERSION_WITHOUT_EXTENSIONS = 7;

  private static final int VERSION_WITHOUT_ASSETS = 6;

  /** The format before secrets, variables and alerts. */
  private static final int VERSION_WITHOUT_VALUES = 5;

  private static final int VERSION_WITHOUT_SKIPS = 4;

  /** The format before backfills. It also has fewer fields of {@link Plan}. */
  private static final int VERSION_WITHOUT_BACKFILLS = 3;

  private static final int VERSION_WITHOUT_JOBS = 2;

  /** The format that stores request ids and body hashes as strings in one list. */
  private static final int VERSION_WITH_TEXTS = 1;

  private StateCodec() {}

  /** The state's immutable parts, captured without copying them. Any thread may write it later. */
  public static final class Copy {
    private final int version;
    private final FeatureLevel level;
    private final Supplier<byte[]> head;
    private final JobRegistry jobs;
    private final Collection<Plan> plans;
    private final Backfills backfills;
    private final SharedValues values;
    private final Alerts alerts;
    private final Failures failures;
    private final DatasetRecords datasets;
    private final Collection<TaskStates.Stored> taskStates;
    private final Iterable<RunNote> notes;
    private final FrozenRuns runs;
    private final List<RequestRing> requests;

    private Copy(State state) {
      level = state.level();
      datasets = state.datasets().frozen();
      version =
          state.level() == FeatureLevel.L2
              ? VERSION_WITHOUT_EXTENSIONS
              : level.has(Feature.STATE_BUDGET)
                  ? (level.has(Feature.FAILURES) ? VERSION : VERSION_WITHOUT_FAILURES)
                  : datasets.isEmpty() ? VERSION_WITHOUT_DATASETS : VERSION_WITHOUT_BUDGET;
      taskStates = state.taskStates().all();
      notes = state.notes().all();
      head = SnapshotHead.capture(state, version > VERSION_WITHOUT_EXTENSIONS);
      jobs = state.jobs();
      plans = state.plans().frozen().after("");
      backfills = state.backfills();
      values = state.values();
      alerts = state.alerts();
      failures = state.failures();
      runs = state.frozenRuns();
      requests = state.requests().rings().stream().map(RequestRing::copy).toList();
    }

    /** Every blob that a job or a live run refers to; some may come twice. */
    public void forEachBlob(Consumer<Blob> action) {
      jobs.forEachBlob(action);
      taskStates.forEach(each -> StoredValue.forEachBlob(each.values(), action));
      runs.all().forEach(run -> Artifacts.forEachBlob(run, action));
    }

    /** Writes the snapshot. The caller buffers and closes the stream. */
    public void write(OutputStream stream) throws IOException {
      DataOutputStream out = new DataOutputStream(stream);
      out.writeInt(version);
      byte[] first = head.get();
      block(first, first.length, out);
      ByteWriter writer = new ByteWriter(1024);
      writeAssets(writer, out);
      writeEach(
          jobs.all(),
          (job, to) -> JobCodec.write(job.withAssets(Assets::reference), to),
          writer,
          out);
      writeEach(
          runs.all(),
          (run, to) -> RunCodec.write(run.withAssets(Assets::reference), to),
          writer,
          out);
      writeEach(plans, (plan, to) -> TickCodec.write(plan, to.string(plan.job())), writer, out);
      writeEach(backfills.all(), BackfillCodec::write, writer, out);
      for (SharedValue value : values.all()) {
        writer.clear();
        writer.u8(value.kind().ordinal()).string(value.name()).string(value.text());
        writer.string(value.author()).varint(value.timeMs());
        block(writer.array(), writer.size(), out);
      }
      out.writeInt(0);
      writeEach(alerts.outboxes(), AlertCodec::write, writer, out);
      writeEach(alerts.failing(), AlertCodec::write, writer, out);
      writeDatasets(writer, out);
      writeRequests(writer, out);
      if (version > VERSION_WITHOUT_BUDGET) {
        writeEach(taskStates, TaskStates.Stored::write, writer, out);
        writeEach(notes, RunNote::write, writer, out);
      }
      if (version > VERSION_WITHOUT_FAILURES) {
        out.writeLong(failures.forgottenRun());
        writeEach(failures.all(), Failure::write, writer, out);
      }
      out.flush();
    }

    private static <T> void writeEach(
        Iterable<T> all, BiConsumer<T, ByteWriter> write, ByteWriter writer, DataOutputStream out)
        throws IOException {
      for (T each : all) {
        writer.clear();
        write.accept(each, writer);
        block(writer.array(), writer.size(), out);
      }
      out.writeInt(0);
    }

    private void writeRequests(ByteWriter writer, DataOutputStream out) throws IOException {
      for (RequestRing ring : requests) {
        for (int n = 0; n < ring.size(); n++) {
          writer.clear();
          Requests.Entry entry = ring.get(n);
          writer.i64(entry.high()).i64(entry.low()).varint(entry.run().value());
          writer.i64(entry.bodyHash()).varint(entry.timeMs());
          if (version > VERSION_WITHOUT_BUDGET) {
            writer.string(entry.owner());
          }
          block(writer.array(), writer.size(), out);
        }
        out.writeInt(0);
      }
    }

    /** Writes each set of assets once, however many jobs and runs share it. */
    private void writeAssets(ByteWriter writer, DataOutputStream out) throws IOException {
      SortedMap<String, Assets> all = new TreeMap<>();
      UnaryOperator<Assets> found =
          assets -> {
            all.putIfAbsent(assets.id(), assets);
            return assets;
          };
      jobs.all().forEach(job -> job.withAssets(found));
      runs.all().forEach(run -> run.withAssets(found));
      all.remove(Assets.NONE.id());
      writeEach(all.values(), (assets, to) -> assets.write(to), writer, out);
    }

    private void writeDatasets(ByteWriter writer, DataOutputStream out) throws IOException {
      var codec = new DatasetCodec();
      for (DatasetRecord record : datasets.records()) {
        writer.clear();
        codec.write(record, level, writer);
        block(writer.array(), writer.size(), out);
      }
      if (version > VERSION_WITHOUT_DATASETS) {
        out.writeInt(0);
      }
    }
  }

  public static Copy copy(State state) {
    return new Copy(state);
  }

  /**
   * Throws {@link MalformedException} if the bytes are invalid or from a newer version, and {@link
   * IOException} if the stream is truncated.
   */
  public static State read(InputStream stream) throws IOException {
    return read(stream, FeatureLevel.L2);
  }

  /** {@code first} is the log's initial level, which snapshots of levels 1 and 2 lack. */
  public static State read(InputStream stream, FeatureLevel first) throws IOException {
    DataInputStream in = new DataInputStream(stream);
    int version = in.readInt();
    if (version < VERSION_WITH_TEXTS || version > VERSION) {
      throw new MalformedException("a snapshot of version " + version);
    }
    ByteReader head = new ByteReader(block(in));
    FeatureLevel implied = version == VERSION_WITH_TEXTS ? first : FeatureLevel.L2;
    State state = SnapshotHead.readExtensions(head, implied);
    List<QueueEvent.QueueConfigured> queues = SnapshotHead.read(head, state);
    UnaryOperator<Assets> known = version > VERSION_WITHOUT_ASSETS ? readAssets(in) : part -> part;
    if (version > VERSION_WITHOUT_JOBS) {
      readJobs(in, state, known);
    }
    for (byte[] bytes = block(in); bytes.length > 0; bytes = block(in)) {
      Run run = RunCodec.decode(bytes).withAssets(known);
      if (run.state().terminal() || state.run(run.id()).isPresent()) {
        throw new MalformedException("a state with " + run.id() + " in it twice, or ended");
      }
      state.restore(version == VERSION_WITH_TEXTS ? FirstRelease.asReadAt(implied, run) : run);
    }
    if (version > VERSION_WITHOUT_JOBS) {
      readPlans(in, state, version);
    }
    if (version > VERSION_WITHOUT_BACKFILLS) {
      readEach(in, each -> state.restore(BackfillCodec.read(each)));
    }
    if (version > VERSION_WITHOUT_VALUES) {
      readEach(in, each -> state.evolve(new ValueEvent.ValueShared(readValue(each))));
      Alerts alerts = AlertCodec.read(blocks(in), blocks(in));
      state.evolve(new AlertsChanged(alerts.withServersDown(state.alerts().serversDown())));
    }
    if (version > VERSION_WITHOUT_DATASETS) {
      var codec = new DatasetCodec();
      readEach(in, each -> state.evolve(new DatasetsChanged(codec.read(each), false)));
    }
    // Apply the queue settings only after the runs are restored. A deleted queue remains while it
    // has runs, so applying its deletion earlier would drop it.
    queues.forEach(state::evolve);
    readRequests(in, state, version);
    if (version > VERSION_WITHOUT_BUDGET) {
      readEach(in, state.taskStates()::read);
      readEach(in, state.notes()::read);
    }
    if (version > VERSION_WITHOUT_FAILURES) {
      readFailures(in, state);
    }
    return state;
  }

  private static void readFailures(DataInputStream in, State state) throws IOException {
    Failures all = Failures.NONE.withForgotten(in.readLong());
    for (byte[] bytes : blocks(in)) {
      all = all.with(Failure.read(new ByteReader(bytes)));
    }
    state.evolve(new FailuresChanged("", all));
  }

  private static void readEach(DataInputStream in, Consumer<ByteReader> read) throws IOException {
    for (byte[] bytes = block(in); bytes.length > 0; bytes = block(in)) {
      read.accept(new ByteReader(bytes));
    }
  }

  private static void readRequests(DataInputStream in, State state, int version)
      throws IOException {
    if (version == VERSION_WITH_TEXTS) {
      readEach(in, each -> readRequestOfTexts(each, state));
      return;
    }
    for (RequestRing ring : state.requests().rings()) {
      readEach(in, each -> state.requests().add(ring, readRequest(each)));
    }
  }

  /** Returns a function that resolves an assets id to its files. */
  private static UnaryOperator<Assets> readAssets(DataInputStream in) throws IOException {
    Map<String, Assets> all = new TreeMap<>();
    for (byte[] bytes : blocks(in)) {
      Assets assets = Assets.read(new ByteReader(bytes));
      all.put(assets.id(), assets);
    }
    return part -> all.getOrDefault(part.id(), part);
  }

  private static List<byte[]> blocks(DataInputStream in) throws IOException {
    List<byte[]> blocks = new ArrayList<>();
    for (byte[] bytes = block(in); bytes.length > 0; bytes = block(in)) {
      blocks.add(bytes);
    }
    return blocks;
  }

  private static void readPlans(DataInputStream stream, State state, int version)
      throws IOException {
    List<Plan> plans = new ArrayList<>();
    // Plans and jobs are both sorted by job name, so one pass over the jobs finds each plan's job.
    Iterator<RegisteredJob> jobs = state.jobs().all().iterator();
    for (byte[] bytes = block(stream); bytes.length > 0; bytes = block(stream)) {
      ByteReader in = new ByteReader(bytes);
      RegisteredJob job = nextNamed(jobs, in.string());
      plans.add(
          TickCodec.read(
              in, job, version == VERSION_WITHOUT_BACKFILLS, version > VERSION_WITHOUT_SKIPS));
    }
    state.plans().restore(plans);
  }

  private static RegisteredJob nextNamed(Iterator<RegisteredJob> jobs, String name) {
    while (jobs.hasNext()) {
      RegisteredJob job = jobs.next();
      if (job.name().equals(name)) {
        return job;
      }
    }
    throw new MalformedException("a plan without its job");
  }

  private static void readJobs(DataInputStream in, State state, UnaryOperator<Assets> known)
      throws IOException {
    List<RegisteredJob> jobs = new ArrayList<>();
    for (byte[] bytes = block(in); bytes.length > 0; bytes = block(in)) {
      try {
        jobs.add(JobCodec.read(new ByteReader(bytes)).withAssets(known));
      } catch (IllegalArgumentException e) {
        throw new MalformedException("a job that cannot be", e);
      }
    }
    state.restore(jobs);
  }

  private static SharedValue readValue(ByteReader in) {
    try {
      return new SharedValue(
          in.oneOf(SharedValue.Kind.values()), in.string(), in.string(), in.string(), in.varint());
    } catch (IllegalArgumentException e) {
      throw new MalformedException("a value that cannot be", e);
    }
  }

  private static Requests.Entry readRequest(ByteReader in) {
    var entry = new Requests.Entry(in.i64(), in.i64(), readRun(in), in.i64(), in.varint());
    return in.remaining() == 0 ? entry : entry.ownedBy(in.string());
  }

  private static void readRequestOfTexts(ByteReader in, State state) {
    String id = in.string();
    RunId run = readRun(in);
    long bodyHash;
    try {
      bodyHash = new ByteReader(Base64.getUrlDecoder().decode(in.string())).i64();
    } catch (IllegalArgumentException e) {
      throw new MalformedException("a request whose hash is not base64", e);
    }
    state
        .requests()
        .remember(id, Requests.Entry.of(id, run, bodyHash, in.varint()), state.rules().limits());
  }

  private static RunId readRun(ByteReader in) {
    long run = in.varint();
    if (run < 1) {
      throw new MalformedException("a request id for run " + run);
    }
    return new RunId(run);
  }

  private static void block(byte[] bytes, int count, DataOutputStream out) throws IOException {
    out.writeInt(count);
    out.write(bytes, 0, count);
  }

  private static byte[] block(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0) {
      throw new MalformedException("a block of " + length + " bytes");
    }
    // readNBytes allocates as it reads, so a corrupt length cannot exhaust memory.
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("a snapshot that ends too early");
    }
    return bytes;
  }
}
