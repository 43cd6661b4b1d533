package dev.signalbox.sim.check;

import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.reason.Reasons;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.sim.world.Violation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state after all durable entries, and the runs that have ended. */
public final class RunLog {
  /** A task with a live attempt. */
  public record Live(Run run, int task) {
    public TaskSpec spec() {
      return run.taskSpec(task);
    }

    public Attempt attempt() {
      return run.liveAttempt(task);
    }

    public AttemptKey key() {
      return run.key(task, attempt());
    }
  }

  private final Map<RunId, Run> ended = new TreeMap<>();
  private State state;
  private @Nullable List<Live> live;

  RunLog(State state) {
    this.state = state;
  }

  Decision apply(long index, long timeMs, Command command) {
    Decision decision = state.apply(index, timeMs, command);
    if (decision instanceof Decision.Accepted accepted && !accepted.events().isEmpty()) {
      accepted.ended().forEach(run -> ended.put(run.id(), run));
      live = null;
    }
    return decision;
  }

  public State state() {
    return state;
  }

  /** Replaces the state with its snapshot. */
  public void restore() {
    long chargedBytes = state.budget().clusterBytes();
    try {
      state = StateCodec.read(new ByteArrayInputStream(bytes(state)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    long restoredBytes = state.budget().clusterBytes();
    Violation.unless(
        restoredBytes == chargedBytes, "budget: %s became %s", chargedBytes, restoredBytes);
  }

  public static byte[] bytes(State state) {
    var bytes = new ByteArrayOutputStream();
    try {
      StateCodec.copy(state).write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /** The finished runs, oldest first. */
  public Collection<Run> ended() {
    return ended.values();
  }

  public Run run(RunId id) {
    return state
        .run(id)
        .or(() -> Optional.ofNullable(ended.get(id)))
        .orElseThrow(() -> new Violation("I1", id + " is in no durable entry"));
  }

  /** The live attempts, found in the runs instead of the state's indexes. */
  public List<Live> live() {
    if (live == null) {
      live = new ArrayList<>();
      for (Run run : state.runs().values()) {
        for (int task = 0; task < run.tasks().size(); task++) {
          if (run.task(task).live().isPresent()) {
            live.add(new Live(run, task));
          }
        }
      }
    }
    return live;
  }

  /** Says what the oldest live runs wait for. */
  public List<String> describeLiveRuns() {
    return state.runs().values().stream()
        .limit(5)
        .map(run -> run.id() + " " + run.spec().name() + " " + Reasons.of(state, run, _ -> true))
        .toList();
  }
}
