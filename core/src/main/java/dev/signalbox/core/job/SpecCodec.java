package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.level.Feature;
import java.util.ArrayList;
import java.util.List;

/**
 * The binary encoding of a job spec. A task field with its default value takes one bit. This layout
 * is frozen: new fields are {@link TaggedFields}, for a task through {@link TaskOption}.
 */
public final class SpecCodec {
  /** An invalid job name, which is written in the name's position if assets follow. */
  private static final String ASSETS = "/";

  private static final int HAS_RETRY = 1;
  private static final int HAS_LIMITS = 2;
  private static final int HAS_INPUT = 4;
  private static final int HAS_RUNS_ON = 8;
  private static final int HAS_RULE = 16;
  private static final int HAS_CONTAINER = 32;
  private static final int HAS_CONDITION = 64;
  private static final int HAS_FAN_OUT = 128;

  private SpecCodec() {}

  public static void write(JobSpec spec, ByteWriter out) {
    if (!spec.assets().isNone()) {
      spec.assets().write(out.string(ASSETS));
    }
    if (!spec.limits().isNone()) {
      // An empty string, never a valid job name, marks an optional section before the name. It is
      // followed by 0 for run limits, or by the number of parameters.
      RunLimits limits = spec.limits();
      out.string("").varint(0).string(limits.key());
      out.varint(limits.atMost()).u8(limits.whenFull().ordinal());
      out.varint(limits.expectedMs()).varint(limits.deadlineMs());
    }
    if (!spec.parameters().isEmpty()) {
      out.string("").list(spec.parameters(), Parameter::write);
    }
    out.string(spec.name()).map(spec.params()).string(spec.queue()).varint(spec.timeoutMs());
    out.varint(spec.tasks().size());
    spec.tasks().forEach(task -> writeTask(task, out));
  }

  public static JobSpec read(ByteReader in) {
    String name = in.string();
    Assets assets = Assets.NONE;
    if (name.equals(ASSETS)) {
      assets = Assets.read(in);
      name = in.string();
    }
    List<Parameter> parameters = List.of();
    RunLimits limits = RunLimits.NONE;
    while (name.isEmpty()) {
      int declared = in.count(Bounds.PARAMS_MAX);
      if (declared == 0) {
        limits = readLimits(in);
      } else {
        parameters = Parameter.read(in, declared);
      }
      name = in.string();
    }
    var params = in.map();
    String queue = in.word();
    long timeoutMs = in.varint();
    int count = in.count(Bounds.RUN_TASKS_MAX);
    List<TaskSpec> tasks = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      tasks.add(readTask(in));
    }
    // Share one string instance among the many runs in the default queue.
    String sharedQueue = queue.equals(JobSpec.QUEUE_DEFAULT) ? JobSpec.QUEUE_DEFAULT : queue;
    TaskGraph graph = TaskGraph.of(tasks);
    return new JobSpec(name, params, sharedQueue, timeoutMs, graph, parameters, assets, limits);
  }

  private static RunLimits readLimits(ByteReader in) {
    return new RunLimits(
        in.string(),
        in.count(Integer.MAX_VALUE),
        in.oneOf(RunLimits.WhenFull.values()),
        in.varint(),
        in.varint());
  }

  private static void writeTask(TaskSpec task, ByteWriter out) {
    TaskOption.write(task, out);
    out.string(task.name()).strings(task.needs(), task.needs().size());
    writeAction(task, out);
    out.map(task.env()).string(task.workdir());
    boolean retry = !task.retry().equals(RetryPolicy.NONE);
    boolean limits = !task.limits().equals(ResourceLimits.NONE);
    int input = task.input() ? HAS_INPUT : 0;
    int runsOn = task.runsOn().isEmpty() ? 0 : HAS_RUNS_ON;
    int rule = task.when().rule() == TriggerRule.ALL_SUCCEEDED ? 0 : HAS_RULE;
    int condition = task.when().condition().isEmpty() ? 0 : HAS_CONDITION;
    int container = task.container().isNone() ? 0 : HAS_CONTAINER;
    int fanOut = task.fanOut().isNone() ? 0 : HAS_FAN_OUT;
    out.u8(
        (retry ? HAS_RETRY : 0)
            | (limits ? HAS_LIMITS : 0)
            | input
            | runsOn
            | rule
            | condition
            | container
            | fanOut);
    if (retry) {
      task.retry().write(out);
    }
    out.varint(task.timeoutMs()).varint(task.graceMs());
    if (limits) {
      ResourceLimits l = task.limits();
      out.varint(l.memoryBytes()).varint(l.cpuSeconds()).varint(l.openFiles());
      out.varint(l.fileBytes()).string(l.umask());
    }
    if (runsOn != 0) {
      out.strings(task.runsOn(), task.runsOn().size());
    }
    if (rule != 0) {
      task.when().writeRules(out);
    }
    if (condition != 0) {
      out.string(task.when().condition());
    }
    if (container != 0) {
      writeContainer(task.container(), out);
    }
    if (fanOut != 0) {
      writeLoop(task, out);
    }
  }

  private static void writeLoop(TaskSpec task, ByteWriter out) {
    FanOut each = task.fanOut();
    out.string(each.over()).strings(each.items(), each.items().size());
    out.varint(each.atMost()).string(each.of());
    if (each.atMost() > 0 && task.action() instanceof Action.JobCall) {
      out.uses(Feature.POOLS);
    }
  }

  private static void writeContainer(Container container, ByteWriter out) {
    out.string(container.image()).u8(container.pull().ordinal());
    out.strings(container.entrypoint(), container.entrypoint().size());
    out.string(container.user()).string(container.network());
    out.strings(container.mounts(), container.mounts().size());
    out.varint(container.memoryBytes()).varint(container.cpuMillis());
  }

  private static Container readContainer(ByteReader in) {
    String image = in.string();
    Container.Pull pull = in.oneOf(Container.Pull.values());
    return new Container(
        image,
        pull,
        in.strings(),
        in.string(),
        in.string(),
        in.strings(),
        in.varint(),
        in.varint());
  }

  private static TaskSpec readTask(ByteReader in) {
    var options = TaskOption.read(in);
    String name = in.word();
    List<String> needs = in.strings();
    int kind = in.u8();
    String parent = kind == ActionCodec.PARENT ? in.word() : "";
    Action action = ActionCodec.read(kind == ActionCodec.PARENT ? in.u8() : kind, in, options);
    var env = in.map();
    String workdir = in.string();
    int has = in.u8();
    RetryPolicy retry = (has & HAS_RETRY) == 0 ? RetryPolicy.NONE : RetryPolicy.read(in);
    long timeoutMs = in.varint();
    long graceMs = in.varint();
    ResourceLimits limits =
        (has & HAS_LIMITS) == 0
            ? ResourceLimits.NONE
            : new ResourceLimits(in.varint(), in.varint(), in.varint(), in.varint(), in.string());
    boolean input = (has & HAS_INPUT) != 0;
    List<String> runsOn = (has & HAS_RUNS_ON) == 0 ? List.of() : in.strings();
    Trigger when = readTrigger(has, in);
    Container container = (has & HAS_CONTAINER) == 0 ? Container.NONE : readContainer(in);
    FanOut fanOut =
        (has & HAS_FAN_OUT) == 0
            ? FanOut.NONE
            : new FanOut(in.string(), in.strings(), in.count(Integer.MAX_VALUE), in.string());
    action = fanOut.standsForOthers(name) ? ActionCodec.readLoop(options) : action;
    return new TaskSpec(
        name,
        needs,
        when,
        action,
        env,
        workdir,
        retry,
        timeoutMs,
        graceMs,
        limits,
        input,
        runsOn,
        container,
        fanOut,
        parent,
        ActionCodec.withoutKindOptions(options));
  }

  private static Trigger readTrigger(int has, ByteReader in) {
    if ((has & (HAS_RULE | HAS_CONDITION)) == 0) {
      return Trigger.SUCCESS;
    }
    return new Trigger(
        (has & HAS_RULE) == 0 ? Trigger.SUCCESS.rules() : Trigger.readRules(in),
        (has & HAS_CONDITION) == 0 ? "" : in.string());
  }

  private static void writeAction(TaskSpec task, ByteWriter out) {
    if (!task.parent().isEmpty()) {
      out.u8(ActionCodec.PARENT).string(task.parent());
    }
    ActionCodec.write(task.action(), out);
  }
}
