package dev.signalbox.sim.check;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.queue.Claim;
import dev.signalbox.core.queue.Pools;
import dev.signalbox.core.queue.Requirements;
import dev.signalbox.core.reason.Reasons;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.state.State;
import dev.signalbox.sim.world.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks, after the leader has placed all that it wants to, that each ready task lacks something or
 * yields to a valid reservation. It judges by plain limits, and not by the placement's heuristics.
 */
public final class WaitRules {
  private record Ready(Run run, int task, Requirements asked, boolean fits) {
    String namespace() {
      return FullName.namespace(run.spec().name());
    }

    @Override
    public String toString() {
      return run.id() + "/" + run.taskSpec(task).name();
    }
  }

  private final State state;
  private final List<Ready> ready = new ArrayList<>();

  private WaitRules(State state) {
    this.state = state;
    for (Run run : state.runs().values()) {
      for (int task = 0; task < run.tasks().size(); task++) {
        int index = task;
        if (run.task(task).state() == TaskState.READY && run.task(task).notBeforeMs() == 0) {
          boolean fits =
              state.workers().stream()
                  .anyMatch(each -> state.readyQueues().mayStart(run, index, each));
          ready.add(new Ready(run, task, Requirements.of(run, task), fits));
        }
      }
    }
  }

  /**
   * Returns whether a task yields to a reservation.
   *
   * @param stalled whether no attempt has started or ended for as long as any task had waited. The
   *     running attempts may then be waiting for any ready task, so none may be held back
   */
  public static boolean check(State state, boolean stalled) {
    WaitRules rules = new WaitRules(state);
    List<Ready> unexplained = new ArrayList<>(rules.ready.stream().filter(Ready::fits).toList());
    boolean yields = !unexplained.isEmpty();
    Violation.unless(!(yields && stalled), "circle: %s wait behind stalled attempts", unexplained);
    // A chain of reservations must end at a task that lacks something.
    List<Ready> explained =
        new ArrayList<>(rules.ready.stream().filter(each -> !each.fits()).toList());
    for (int i = 0; i < explained.size() && !unexplained.isEmpty(); i++) {
      Ready holder = explained.get(i);
      List<Ready> behind =
          unexplained.stream().filter(each -> rules.mayHoldBack(holder, each)).toList();
      unexplained.removeAll(behind);
      explained.addAll(behind);
    }
    if (!unexplained.isEmpty()) {
      throw new Violation("idle", unexplained + " fit, and wait without a reason: " + rules);
    }
    return yields;
  }

  /** The reasons that the product gives for each ready task. */
  @Override
  public String toString() {
    return ready.stream()
        .map(each -> each + " " + Reasons.of(state, each.run(), _ -> true))
        .collect(Collectors.joining("\n"));
  }

  private boolean mayHoldBack(Ready holder, Ready other) {
    Pools pools = state.readyQueues().pools();
    boolean lastPlace =
        holder.asked().claims().stream()
            .anyMatch(
                own -> other.asked().claims().stream().anyMatch(theirs -> compete(own, theirs)));
    // A task that waits for its pool, or requests no resources, reserves only its place there.
    if (holder.asked().resources().isEmpty()
        || !holder.asked().claims().stream().allMatch(pools::hasRoom)) {
      return lastPlace;
    }
    boolean sameResource =
        !Collections.disjoint(
            holder.asked().resources().amounts().keySet(),
            other.asked().resources().amounts().keySet());
    boolean sameQueue =
        holder.run().state() == RunState.QUEUED
            && other.run().state() == RunState.QUEUED
            && holder.run().spec().queue().equals(other.run().spec().queue())
            && state.queue(other.run().spec().queue()).orElseThrow().free() == 1;
    boolean lastTask =
        Stream.of(other.namespace(), other.asked().nestedNamespace())
            .map(state.readyQueues().quotas()::usage)
            .anyMatch(usage -> usage.tasks() + 1 == usage.quota().tasksMax());
    return lastPlace || sameResource || sameQueue || lastTask;
  }

  private boolean compete(Claim own, Claim other) {
    Pools pools = state.readyQueues().pools();
    return own.kind() == other.kind()
        && own.name().equals(other.name())
        && pools.used(own) + own.weight() + other.weight() > pools.slots(own);
  }
}
