package dev.signalbox.core.state;

import dev.signalbox.core.value.TimeZoneRules;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.alert.AlertCodec;
import dev.signalbox.core.auth.AuthCodec;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.dataset.DatasetReport;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.Capabilities;
import dev.signalbox.core.queue.StoredOutput;
import dev.signalbox.core.registry.JobCodec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.ChildTask;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.BackfillCodec;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.schedule.TickCodec;
import dev.signalbox.core.validation.DefaultEngines;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * An entry of the log: many commands and the leader's time.
 *
 * @param timeMs wall time of the leader, milliseconds since 1970
 * @param commands in the order they are applied
 */
public record Entry(long timeMs, List<Command> commands) {
  private static final int VERSION = 1;
  private static final int COMMANDS_MAX = 1_000_000;

  private static final int SUBMIT = 1;
  private static final int CANCEL = 2;
  private static final int ASSIGN = 3;
  private static final int STARTED = 4;
  private static final int ENDED = 5;
  private static final int PASS_TIME = 6;
  private static final int REGISTER = 7;
  private static final int LOSE = 8;
  private static final int QUEUE = 9;
  private static final int FILL = 10;
  private static final int SET_CLOCK = 11;
  private static final int REGISTER_WITH_LABELS = 12;
  private static final int CHANGE_JOBS = 14;
  private static final int PAUSE_JOB = 15;
  private static final int PLAN_TICKS_WITHOUT_ENDS = 16;
  private static final int PLAN_TICKS = 17;
  private static final int BEGIN_BACKFILL = 18;
  private static final int CONTROL_BACKFILL = 19;
  private static final int MARK_TASK = 20;
  private static final int SHARE_VALUE = 21;
  private static final int DELETE_VALUE = 22;
  private static final int CONFIGURE_ALERTS = 23;
  private static final int ALERT_TRIED = 24;
  private static final int SET_QUEUE = 25;
  private static final int WEIGH_NAMESPACE = 26;
  private static final int WAITING = 30;
  private static final int LOSE_AND_HAND_OVER = 31;
  private static final int ENGINES = 32;
  private static final int RAISE_LEVEL = 33;
  private static final int DRAIN_WORKER = 34;
  private static final int SET_LEASE = 35;
  private static final int REPORT_SERVER = 36;
  private static final int CHANGE_AUTH = 37;
  private static final int REENCRYPT_VALUE = 38;
  private static final int FILL_EXCEPT = 39;
  private static final int FORWARDED = 40;
  private static final int SET_POOL = 41;
  private static final int ANSWER_APPROVAL = 42;
  private static final int SET_TASK_STATE = 43;
  private static final int CHILDREN = 44;
  private static final int CHANGE_DATASETS = 45;
  private static final int ENDED_WITH_DATASETS = 46;
  private static final int ENABLE_LINEAGE = 47;
  private static final int LINEAGE_SENT = 48;
  private static final int RESUME_SKIPPING = 49;
  private static final int CAPABILITIES = 50;
  private static final int EXPIRE_OUTPUT = 51;
  private static final int CHANGE_NOTE = 52;
  private static final int SET_TIME_ZONE = 53;

  public Entry {
    commands = List.copyOf(commands);
  }

  public byte[] encode() {
    return join(timeMs, commands.stream().map(Entry::encode).toList());
  }

  /** The bytes of one command, to be joined with others later. */
  public static byte[] encode(Command command) {
    ByteWriter out = new ByteWriter(96);
    write(command, out);
    return out.toByteArray();
  }

  /**
   * Reads what {@link #encode(Command)} wrote.
   *
   * @throws MalformedException if the bytes are none, or of a newer version
   */
  public static Command decodeCommand(byte[] bytes) {
    return decode(join(0, List.of(bytes))).commands().getFirst();
  }

  /** The bytes of an entry whose commands have been encoded before. */
  public static byte[] join(long timeMs, List<byte[]> commands) {
    int bytes = commands.stream().mapToInt(c -> c.length).sum();
    ByteWriter out = new ByteWriter(bytes + 24);
    out.u8(VERSION).varint(timeMs).varint(commands.size());
    commands.forEach(command -> out.raw(command, 0, command.length));
    return out.toByteArray();
  }

  /**
   * The rejection of a command that servers of this level could not read. Such a command must not
   * reach the log. The codecs mark what is new with {@link ByteWriter#uses}.
   */
  public static Optional<Decision> rejectionAt(FeatureLevel level, Command command) {
    ByteWriter out = new ByteWriter(96);
    write(command, out);
    return out.newestFeature()
        .filter(feature -> !level.has(feature))
        .map(feature -> rejection(level, feature));
  }

  /** For a feature that the level lacks. */
  public static Decision.Rejected rejection(FeatureLevel level, Feature feature) {
    return new Decision.Rejected(
        Decision.Reason.FEATURE_LEVEL,
        "the cluster is at feature level %d, and level %d is required for %s"
            .formatted(level.number(), feature.since().number(), feature.description()));
  }

  /** The time of an entry, without reading the rest. */
  public static long timeMs(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    in.u8();
    return in.varint();
  }

  /**
   * Reads an entry.
   *
   * @throws MalformedException if the bytes are none, or of a newer version
   */
  public static Entry decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.u8();
    if (version != VERSION) {
      throw new MalformedException("a log entry of version " + version);
    }
    long timeMs = in.varint();
    int count = in.count(Math.min(COMMANDS_MAX, in.remaining()));
    List<Command> commands = new ArrayList<>(count);
    try {
      for (int i = 0; i < count; i++) {
        commands.add(read(in));
      }
    } catch (IllegalArgumentException e) {
      throw new MalformedException("a command that cannot be", e);
    }
    if (in.remaining() > 0) {
      throw new MalformedException("a log entry with " + in.remaining() + " bytes too many");
    }
    return new Entry(timeMs, commands);
  }

  private static void write(Command command, ByteWriter out) {
    switch (command) {
      case Command.Forwarded c -> writeForwarded(c, out);
      case Command.SubmitRun c -> RunCodec.writeSubmission(c.submission(), out.u8(SUBMIT));
      case Command.MarkTask c -> writeMark(c, out);
      case Command.CancelRun c -> writeCancel(c, out);
      case Command.AssignAttempt c -> writeAssignment(c, out);
      case Command.FillSlots c -> writeIds(c.workers(), out.u8(FILL));
      case Command.FillSlotsExcept c ->
          writeIds(c.excluded(), out.uses(Feature.LARGE_CLUSTERS).u8(FILL_EXCEPT));
      case Command.ReportWaiting c -> writeKey(c.key(), out.u8(WAITING)).string(c.why());
      case Command.ReportStarted c -> writeKey(c.key(), out.u8(STARTED)).varint(c.startedMs());
      case Command.ReportEnded c -> writeEnd(c, out);
      case Command.RaiseLevel c -> out.u8(RAISE_LEVEL).varint(c.level().number());
      case Command.DrainWorker c -> writeDrain(c, out);
      case Command.SetLease c -> out.uses(Feature.WORKER_POLICY).u8(SET_LEASE).varint(c.leaseMs());
      case Command.ReportServer c -> writeServer(c, out);
      case Command.PassTime c -> out.u8(PASS_TIME);
      case Command.ChangeJobs c ->
          JobCodec.writeChanges(c.changes(), out.u8(CHANGE_JOBS).string(c.author()));
      case Command.PlanTicks c -> writeTicks(c, out);
      case Command.SetTimeZone c -> c.zone().write(out.u8(SET_TIME_ZONE));
      case Command.BeginBackfill c -> BackfillCodec.write(c.order(), out.u8(BEGIN_BACKFILL));
      case Command.ControlBackfill c ->
          out.u8(CONTROL_BACKFILL).varint(c.backfill()).u8(c.action().ordinal());
      case Command.PauseJob c -> writePause(c, out);
      case Command.SetClock c -> out.u8(SET_CLOCK).zigzag(c.aheadMs());
      case Command.RegisterWorker c -> writeWorker(c, out);
      case Command.ReportCapabilities c -> writeCapabilities(c, out);
      case Command.ExpireOutput c -> c.expiry().write(out.u8(EXPIRE_OUTPUT));
      case Command.LoseWorker c -> writeLoss(c, out);
      case Command.ShareValue c -> writeValue(c, out);
      case Command.ReencryptValue c -> writeReencryption(c, out);
      case Command.ChangeAuth c -> writeAuth(c, out);
      case Command.ConfigureAlerts c -> AlertCodec.write(c.channels(), out.u8(CONFIGURE_ALERTS));
      case Command.AlertTried c ->
          out.u8(ALERT_TRIED).string(c.channel()).varint(c.number()).string(c.error());
      case Command.ConfigureQueue c -> out.u8(QUEUE).string(c.name()).varint(c.concurrency());
      case Command.ConfigureEngines c -> c.engines().write(out.u8(ENGINES));
      case Command.WeighNamespace c -> out.u8(WEIGH_NAMESPACE).string(c.name()).varint(c.weight());
      case Command.SetPool c -> writePool(c, out);
      case Command.ChangeNote c -> c.note().write(out.u8(CHANGE_NOTE));
      case Command.ReportChildren c -> writeChildren(c, out);
      case Command.AnswerApproval c -> writeAnswer(c, out);
      case Command.SetTaskState c -> writeTaskState(c, out);
      case Command.ChangeDatasets c -> c.request().write(out.u8(CHANGE_DATASETS));
      case Command.EnableLineage c -> lineage(ENABLE_LINEAGE, out).bool(c.enabled());
      case Command.LineageSent c -> lineage(LINEAGE_SENT, out).varint(c.next()).bool(c.dropped());
      case Command.SetQueue c -> out.u8(SET_QUEUE).string(c.name()).varint(c.concurrency());
    }
  }

  private static void writeForwarded(Command.Forwarded c, ByteWriter out) {
    out.uses(Feature.FORWARDED_COMMANDS).u8(FORWARDED).i64(c.sender());
    write(c.command(), out.varint(c.sequence()).varint(c.oldestPending()));
  }

  private static void writeDrain(Command.DrainWorker c, ByteWriter out) {
    out.uses(Feature.WORKER_POLICY).u8(DRAIN_WORKER).string(c.worker().value()).bool(c.drained());
  }

  private static void writeChildren(Command.ReportChildren c, ByteWriter out) {
    ChildTask.write(c.children(), writeKey(c.key(), out.uses(Feature.PYTHON_TASKS).u8(CHILDREN)));
  }

  private static void writeAnswer(Command.AnswerApproval c, ByteWriter out) {
    out.uses(Feature.APPROVALS).u8(ANSWER_APPROVAL).varint(c.run().value()).string(c.task());
    out.bool(c.approved()).map(c.inputs()).string(c.by()).string(c.reason());
  }

  private static void writePool(Command.SetPool c, ByteWriter out) {
    out.uses(Feature.POOLS).u8(SET_POOL).string(c.name()).zigzag(c.slots());
  }

  private static void writeTaskState(Command.SetTaskState c, ByteWriter out) {
    out.uses(Feature.TASK_STATE).u8(SET_TASK_STATE).string(c.key().job()).string(c.key().task());
    out.map(c.values()).string(c.author());
  }

  private static void writeServer(Command.ReportServer c, ByteWriter out) {
    out.uses(Feature.SERVER_ALERTS).u8(REPORT_SERVER);
    out.string(c.server()).bool(c.down()).string(c.detail());
  }

  private static void writeEnd(Command.ReportEnded c, ByteWriter out) {
    RunCodec.writeOutcome(
        c.outcome(),
        writeKey(c.key(), out.u8(c.datasets().isNone() ? ENDED : ENDED_WITH_DATASETS)));
    out.varint(c.startedMs()).f64(c.random());
    if (!c.datasets().isNone()) {
      c.datasets().write(out);
    }
  }

  private static Command readEnd(ByteReader in, boolean hasDatasets) {
    return new Command.ReportEnded(
        readKey(in),
        RunCodec.readOutcome(in),
        in.varint(),
        in.f64(),
        hasDatasets ? DatasetReport.read(in) : DatasetReport.NONE);
  }

  private static void writeTicks(Command.PlanTicks c, ByteWriter out) {
    out.u8(PLAN_TICKS).string(c.job()).varint(c.afterMs()).varint(c.untilMs());
    TickCodec.write(c.ticks(), out);
  }

  private static ByteWriter lineage(int kind, ByteWriter out) {
    return out.uses(Feature.OPEN_LINEAGE).u8(kind);
  }

  private static void writeReencryption(Command.ReencryptValue c, ByteWriter out) {
    out.uses(Feature.AUTH).u8(REENCRYPT_VALUE).u8(c.kind().ordinal());
    out.string(c.name()).string(c.version()).string(c.text());
  }

  private static void writeAuth(Command.ChangeAuth c, ByteWriter out) {
    AuthCodec.write(c.before(), out.u8(CHANGE_AUTH));
    AuthCodec.write(c.after(), out);
  }

  private static void writeCancel(Command.CancelRun c, ByteWriter out) {
    out.u8(CANCEL).varint(c.run().value()).u8(c.cause().ordinal()).string(c.message());
  }

  private static void writeMark(Command.MarkTask c, ByteWriter out) {
    out.u8(MARK_TASK).varint(c.run().value()).string(c.task());
    out.u8(c.state().ordinal()).string(c.message());
  }

  private static void writeAssignment(Command.AssignAttempt c, ByteWriter out) {
    out.u8(ASSIGN).varint(c.run().value()).varint(c.task());
    out.varint(c.attempt()).string(c.worker().value());
  }

  private static void writeIds(List<WorkerId> workers, ByteWriter out) {
    out.varint(workers.size());
    workers.forEach(worker -> out.string(worker.value()));
  }

  private static void writeWorker(Command.RegisterWorker c, ByteWriter out) {
    boolean plain = c.labels().equals(Command.RegisterWorker.SERVER);
    out.u8(plain ? REGISTER : REGISTER_WITH_LABELS).string(c.worker().value());
    out.varint(c.slots());
    if (!plain) {
      out.strings(c.labels(), c.labels().size());
    }
  }

  private static void writeCapabilities(Command.ReportCapabilities c, ByteWriter out) {
    c.capabilities().write(out.u8(CAPABILITIES).string(c.worker().value()));
  }

  private static void writeLoss(Command.LoseWorker c, ByteWriter out) {
    out.u8(c.handsOverPods() ? LOSE_AND_HAND_OVER : LOSE);
    out.string(c.worker().value()).f64(c.random());
  }

  private static void writeValue(Command.ShareValue c, ByteWriter out) {
    if (c.kind() == SharedValue.Kind.DATA_SOURCE) {
      out.uses(Feature.ENVIRONMENTS);
    }
    String text = c.text();
    out.u8(text == null ? DELETE_VALUE : SHARE_VALUE).u8(c.kind().ordinal());
    out.string(c.name()).string(c.author()).string(text == null ? "" : text);
  }

  private static Command read(ByteReader in) {
    int kind = in.u8();
    return kind == FORWARDED
        ? new Command.Forwarded(in.i64(), in.varint(), in.varint(), read(in.u8(), in))
        : read(kind, in);
  }

  private static Command read(int kind, ByteReader in) {
    return switch (kind) {
      case SUBMIT -> new Command.SubmitRun(RunCodec.readSubmission(in));
      case CANCEL ->
          new Command.CancelRun(new RunId(in.varint()), in.oneOf(StopCause.values()), in.string());
      case MARK_TASK ->
          new Command.MarkTask(
              new RunId(in.varint()), in.string(), in.oneOf(TaskState.values()), in.string());
      case ASSIGN -> readAssignment(in);
      case FILL -> new Command.FillSlots(readIds(in));
      case FILL_EXCEPT -> new Command.FillSlotsExcept(readIds(in));
      case CHILDREN -> new Command.ReportChildren(readKey(in), ChildTask.read(in));
      case WAITING -> new Command.ReportWaiting(readKey(in), in.string());
      case STARTED -> new Command.ReportStarted(readKey(in), in.varint());
      case ENDED, ENDED_WITH_DATASETS -> readEnd(in, kind == ENDED_WITH_DATASETS);
      case CHANGE_DATASETS -> new Command.ChangeDatasets(DatasetRequest.read(in));
      case ENABLE_LINEAGE -> new Command.EnableLineage(in.bool());
      case LINEAGE_SENT -> new Command.LineageSent(in.varint(), in.bool());
      case RAISE_LEVEL -> new Command.RaiseLevel(LevelHistory.readLevel(in));
      case DRAIN_WORKER -> new Command.DrainWorker(new WorkerId(in.string()), in.bool());
      case SET_LEASE -> new Command.SetLease(in.varint());
      case REPORT_SERVER -> new Command.ReportServer(in.string(), in.bool(), in.string());
      case PASS_TIME -> new Command.PassTime();
      case CHANGE_JOBS -> readChanges(in);
      case PLAN_TICKS -> readTicks(in, TickCodec::read);
      case PLAN_TICKS_WITHOUT_ENDS -> readTicks(in, TickCodec::readWithoutEnds);
      case BEGIN_BACKFILL -> new Command.BeginBackfill(BackfillCodec.readOrder(in));
      case CONTROL_BACKFILL ->
          new Command.ControlBackfill(in.varint(), in.oneOf(Backfill.Action.values()));
      case PAUSE_JOB -> new Command.PauseJob(in.string(), in.bool());
      case SET_CLOCK -> new Command.SetClock(in.zigzag());
      case REGISTER ->
          new Command.RegisterWorker(new WorkerId(in.string()), in.count(Integer.MAX_VALUE));
      case REGISTER_WITH_LABELS ->
          new Command.RegisterWorker(
              new WorkerId(in.string()), in.count(Integer.MAX_VALUE), in.strings());
      case LOSE, LOSE_AND_HAND_OVER ->
          new Command.LoseWorker(new WorkerId(in.string()), in.f64(), kind != LOSE);
      case ANSWER_APPROVAL ->
          new Command.AnswerApproval(
              new RunId(in.varint()), in.string(), in.bool(), in.map(), in.string(), in.string());
      default -> readSetting(kind, in);
    };
  }

  private static void writePause(Command.PauseJob c, ByteWriter out) {
    if (c.skipMissed()) {
      out.uses(Feature.INITIALLY_PAUSED).u8(RESUME_SKIPPING).string(c.job());
    } else {
      out.u8(PAUSE_JOB).string(c.job()).bool(c.paused());
    }
  }

  private static Command readSetting(int kind, ByteReader in) {
    return switch (kind) {
      case RESUME_SKIPPING -> new Command.PauseJob(in.string(), false, true);
      case CAPABILITIES ->
          new Command.ReportCapabilities(new WorkerId(in.string()), Capabilities.read(in));
      case EXPIRE_OUTPUT -> new Command.ExpireOutput(StoredOutput.Expiry.read(in));
      case SET_TIME_ZONE -> new Command.SetTimeZone(TimeZoneRules.read(in));
      case CHANGE_NOTE -> new Command.ChangeNote(RunNote.read(in));
      case SET_POOL -> new Command.SetPool(in.string(), in.zigzagInt());
      case SET_TASK_STATE ->
          new Command.SetTaskState(new StateKey(in.string(), in.string()), in.map(), in.string());
      case SHARE_VALUE, DELETE_VALUE -> readValue(in, kind == DELETE_VALUE);
      case REENCRYPT_VALUE -> readReencryption(in);
      case CHANGE_AUTH -> new Command.ChangeAuth(AuthCodec.read(in), AuthCodec.read(in));
      case CONFIGURE_ALERTS -> new Command.ConfigureAlerts(AlertCodec.readChannels(in));
      case ALERT_TRIED -> new Command.AlertTried(in.string(), in.varint(), in.string());
      case QUEUE -> new Command.ConfigureQueue(in.string(), in.count(Integer.MAX_VALUE));
      case ENGINES -> new Command.ConfigureEngines(DefaultEngines.read(in));
      case WEIGH_NAMESPACE -> new Command.WeighNamespace(in.string(), in.count(Integer.MAX_VALUE));
      case SET_QUEUE -> new Command.SetQueue(in.string(), in.count(Integer.MAX_VALUE));
      default -> throw new MalformedException("a command of kind " + kind);
    };
  }

  private static Command readAssignment(ByteReader in) {
    return new Command.AssignAttempt(
        new RunId(in.varint()),
        in.count(Integer.MAX_VALUE),
        in.count(Integer.MAX_VALUE),
        new WorkerId(in.string()));
  }

  private static Command readTicks(ByteReader in, Function<ByteReader, List<Tick>> ticks) {
    String job = in.string();
    long afterMs = in.varint();
    long untilMs = in.varint();
    return new Command.PlanTicks(job, afterMs, ticks.apply(in), untilMs);
  }

  private static Command readReencryption(ByteReader in) {
    return new Command.ReencryptValue(
        in.oneOf(SharedValue.Kind.values()), in.string(), in.string(), in.string());
  }

  private static Command readValue(ByteReader in, boolean gone) {
    SharedValue.Kind kind = in.oneOf(SharedValue.Kind.values());
    String name = in.string();
    String author = in.string();
    String text = in.string();
    return new Command.ShareValue(kind, name, gone ? null : text, author);
  }

  private static Command readChanges(ByteReader in) {
    String author = in.string();
    return new Command.ChangeJobs(JobCodec.readChanges(in), author);
  }

  private static List<WorkerId> readIds(ByteReader in) {
    int count = in.count(in.remaining());
    List<WorkerId> workers = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      workers.add(new WorkerId(in.string()));
    }
    return workers;
  }

  private static ByteWriter writeKey(AttemptKey key, ByteWriter out) {
    return out.varint(key.run().value())
        .string(key.task())
        .varint(key.number())
        .varint(key.fence());
  }

  private static AttemptKey readKey(ByteReader in) {
    return new AttemptKey(
        new RunId(in.varint()), in.string(), in.count(Integer.MAX_VALUE), in.varint());
  }
}
