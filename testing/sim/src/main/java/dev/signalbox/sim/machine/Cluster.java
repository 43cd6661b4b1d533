package dev.signalbox.sim.machine;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunContext;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.jobfile.JobFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/** A state machine with one worker. Commands and finished runs pass through their codecs. */
public final class Cluster {
  public static final WorkerId WORKER = new WorkerId("n1");

  private final TreeMap<RunId, Run> history = new TreeMap<>();
  private State state;
  private long nowMs = 1_800_000_000_000L;

  public Cluster(FeatureLevel level) {
    state = new State(level);
    apply(new QueueCommand.RegisterWorker(WORKER, 100));
  }

  public State state() {
    return state;
  }

  public RunContext context() {
    return new RunContext(state.jobs(), state.values()::variable, state.rules());
  }

  /** The finished runs, oldest first. */
  public List<Run> history() {
    return List.copyOf(history.values());
  }

  public Run run(RunId id) {
    return state.run(id).orElseGet(() -> Objects.requireNonNull(history.get(id)));
  }

  public Decision apply(Command command) {
    Decision decision =
        state.apply(state.index() + 1, nowMs, Entry.decodeCommand(Entry.encode(command)));
    if (decision instanceof Decision.Accepted accepted) {
      accepted.ended().forEach(run -> history.put(run.id(), RunCodec.decode(RunCodec.encode(run))));
    }
    return decision;
  }

  public void require(Command command) {
    if (apply(command) instanceof Decision.Rejected rejected) {
      throw new IllegalStateException(command + " was rejected: " + rejected);
    }
  }

  public void pass(long ms) {
    nowMs += ms;
    apply(new ClusterCommand.PassTime());
  }

  /** Sets the time at which later commands are applied. */
  public void setTime(long timeMs) {
    nowMs = timeMs;
  }

  public void restart() {
    try {
      var bytes = new ByteArrayOutputStream();
      StateCodec.copy(state).write(bytes);
      long chargedBytes = state.budget().clusterBytes();
      state = StateCodec.read(new ByteArrayInputStream(bytes.toByteArray()));
      if (state.budget().clusterBytes() != chargedBytes) {
        throw new Mismatch(
            "budget", chargedBytes + " bytes became " + state.budget().clusterBytes());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void set(String variable, String value) {
    require(new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, variable, value, "test"));
  }

  public void register(String text) {
    String file = state.level().has(Feature.STATE_KEYS) ? text : text.replace(", state-key: k", "");
    JobFile.Result parsed =
        JobFile.parse(file.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("job", ""));
    if (!(parsed instanceof JobFile.Result.Good good)) {
      throw new IllegalStateException(file + parsed);
    }
    JobSpec job =
        good.spec()
            .withTasks(
                good.spec().tasks().stream().map(task -> task.storableAt(state.level())).toList());
    int version = state.jobs().get(job.name()).map(now -> now.latest().number()).orElse(0);
    require(
        new RegistryCommand.ChangeJobs(
            List.of(
                new JobChange(
                    job.name(), version, new JobDefinition(job, 0, good.schedule(), file, ""))),
            "test"));
  }

  public RunId submit(Submission submission) {
    RunId id = new RunId(state.nextRun());
    require(new RunCommand.SubmitRun(submission));
    return id;
  }
}
