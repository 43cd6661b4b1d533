package dev.signalbox.wire;

import com.google.protobuf.util.Durations;
import dev.signalbox.api.v1.Fake;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.Limits;
import dev.signalbox.api.v1.Parameter;
import dev.signalbox.api.v1.RetryPolicy;
import dev.signalbox.api.v1.Script;
import dev.signalbox.api.v1.SqlProgram;
import dev.signalbox.api.v1.SubJob;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ActionCodec;
import dev.signalbox.core.job.ResourceLimits;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.token.SecretSeal;

/** Converts a job to API messages. They express only part of it; the job document is complete. */
public final class SpecMessages {
  private SpecMessages() {}

  public static JobSpec spec(dev.signalbox.core.job.JobSpec spec) {
    JobSpec.Builder message =
        JobSpec.newBuilder()
            .setName(spec.name())
            .putAllParams(spec.params())
            .setQueue(spec.queue());
    if (spec.timeoutMs() > 0) {
      message.setTimeout(Durations.fromMillis(spec.timeoutMs()));
    }
    spec.tasks().forEach(task -> message.addTasks(task(task)));
    return message.build();
  }

  /** Leaves the default unset, because the declaring job or approval stores it separately. */
  public static Parameter.Builder parameter(dev.signalbox.core.job.Parameter declared) {
    return Parameter.newBuilder()
        .setName(declared.name())
        .setType(declared.type().word())
        .addAllChoices(declared.choices())
        .setHelp(declared.help())
        .setMin(declared.constraints().min())
        .setMax(declared.constraints().max())
        .setPattern(declared.constraints().pattern());
  }

  private static TaskSpec task(dev.signalbox.core.job.TaskSpec task) {
    TaskSpec.Builder message =
        TaskSpec.newBuilder()
            .setName(task.name())
            .addAllNeeds(task.needs())
            .putAllEnv(task.env())
            .setWorkdir(task.workdir())
            .setGrace(Durations.fromMillis(task.graceMs()))
            .setInput(task.input())
            .setRepeats(!task.get(TaskOption.REPEAT).isNone())
            .addAllRunsOn(task.runsOn());
    action(message, task.action());
    if (task.timeoutMs() > 0) {
      message.setTimeout(Durations.fromMillis(task.timeoutMs()));
    }
    if (!task.retry().equals(dev.signalbox.core.job.RetryPolicy.NONE)) {
      message.setRetry(retry(task.retry()));
    }
    if (!task.limits().equals(ResourceLimits.NONE)) {
      message.setLimits(limits(task.limits()));
    }
    return message.build();
  }

  private static void action(TaskSpec.Builder task, Action action) {
    switch (action) {
      case Action.Script script -> task.setScript(Script.newBuilder().setText(script.text()));
      case Action.Database database ->
          task.setSql(
              SqlProgram.newBuilder()
                  .setText(database.sql().text())
                  .setDatasource(SecretSeal.shown(database.sql().datasource()))
                  .setSetup(database.sql().setup())
                  .setParallel(database.sql().parallel())
                  .setRetryStatement(database.sql().retryStatement()));
      case Action.Fake fake -> task.setFake(Fake.newBuilder().setScript(fake.script()));
      case Action.JobCall job ->
          task.setJob(
              SubJob.newBuilder()
                  .setName(job.name())
                  .putAllParams(job.params())
                  .setVersion(job instanceof Action.NestedJob nested ? nested.version() : 0));
      case Action.Delay delay ->
          task.getWaitForBuilder().setDelay(Durations.fromMillis(delay.ms()));
      case Action.Until until -> task.getWaitForBuilder().setTime(until.time());
      case Action.Approval approval -> task.getWaitForBuilder().setApproval(approval.question());
      case Action.DatasetWait wait -> task.getWaitForBuilder().setDataset(wait.dataset());
      case Action.Probe probe ->
          task.getWaitForBuilder()
              .setFile(probe.file())
              .setUrl(probe.url())
              .setContains(probe.contains())
              .setEvery(Durations.fromMillis(probe.everyMs()));
      // An action without a command line appears only in the run's full job definition.
      default ->
          ActionCodec.command(action).ifPresent(argv -> task.getCommandBuilder().addAllArgv(argv));
    }
  }

  private static RetryPolicy retry(dev.signalbox.core.job.RetryPolicy retry) {
    RetryPolicy.Builder message =
        RetryPolicy.newBuilder()
            .setCount(retry.count())
            .setDelay(Durations.fromMillis(retry.delayMs()))
            .setMultiplier(retry.multiplier())
            .setJitter(retry.jitter());
    if (retry.delayMaxMs() > 0) {
      message.setDelayMax(Durations.fromMillis(retry.delayMaxMs()));
    }
    return message.build();
  }

  private static Limits limits(ResourceLimits limits) {
    return Limits.newBuilder()
        .setMemoryBytes(limits.memoryBytes())
        .setCpuSeconds(limits.cpuSeconds())
        .setOpenFiles(limits.openFiles())
        .setFileBytes(limits.fileBytes())
        .setUmask(limits.umask())
        .build();
  }
}
