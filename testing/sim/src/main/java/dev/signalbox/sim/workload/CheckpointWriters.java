package dev.signalbox.sim.workload;

import dev.signalbox.core.attempt.AttemptCommand.StoreCheckpoints;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Checkpoints;
import dev.signalbox.sim.check.RunLog;
import dev.signalbox.sim.system.Target;
import dev.signalbox.sim.world.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Plays programs that store a growing position as a checkpoint. Their requests are repeated late,
 * and replaced attempts keep sending. No attempt may read less than was acknowledged.
 */
public final class CheckpointWriters extends Workload {
  private static final String NAME = "position";
  private static final String OF_REPLACED_ATTEMPT = "-1";

  /** The attempts of a task between two of its successes, which share their checkpoints. */
  private record Work(long run, String task, int successes) {}

  private record Stored(long position, AttemptKey by) {}

  private final Map<Work, Stored> acknowledged = new HashMap<>();
  private final List<StoreCheckpoints> sent = new ArrayList<>();

  public CheckpointWriters(Target target) {
    super(target, 100);
  }

  @Override
  protected void act() {
    windDown();
    if (!state().level().has(Feature.CHECKPOINTS) || checker.history().live().isEmpty()) {
      return;
    }
    RunLog.Live live = world.pick(checker.history().live());
    long version = Checkpoints.of(live.run(), live.task()).version();
    Stored last = acknowledged.get(work(live));
    if (last != null && !last.by().equals(live.key()) && world.chance(0.5)) {
      world.note("checkpoint of a replaced attempt");
      target.send(new StoreCheckpoints(last.by(), version, Map.of(NAME, OF_REPLACED_ATTEMPT)));
    } else if (!sent.isEmpty() && world.chance(0.3)) {
      target.send(sent.get(sent.size() - 1 - world.below(Math.min(sent.size(), 10))));
    } else {
      store(live, version);
    }
  }

  private void store(RunLog.Live live, long version) {
    Work work = work(live);
    var stored = new Stored(sent.size() + 1L, live.key());
    sent.add(new StoreCheckpoints(live.key(), version, Map.of(NAME, "" + stored.position())));
    propose(
        sent.getLast(),
        decision -> {
          if (decision instanceof Decision.Accepted) {
            acknowledged.merge(work, stored, (a, b) -> a.position() > b.position() ? a : b);
          }
        });
  }

  /** Checks what each live attempt reads. */
  @Override
  protected void windDown() {
    for (RunLog.Live live : checker.history().live()) {
      long read = Long.parseLong(Checkpoints.of(live.run(), live.task()).get(NAME).orElse("0"));
      Violation.unless(read >= 0, "checkpoint: %s reads a replaced attempt's value", live.key());
      Stored last = acknowledged.get(work(live));
      if (last != null) {
        Violation.unless(
            read >= last.position(), "checkpoint: %s reads %s after %s", live.key(), read, last);
        world.note("checkpoint of an earlier attempt", !last.by().equals(live.key()));
      }
    }
  }

  private static Work work(RunLog.Live live) {
    return new Work(
        live.run().id().value(),
        live.spec().name(),
        live.run().task(live.task()).successes().size());
  }
}
