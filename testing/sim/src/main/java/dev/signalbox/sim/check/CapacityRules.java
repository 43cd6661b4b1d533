package dev.signalbox.sim.check;

import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.queue.WorkerSlots;
import dev.signalbox.core.run.Run;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.Violation;

/** Checks the slots, resources and GPUs of each worker, by summing its live attempts. */
record CapacityRules(Scenario scenario, RunLog history) {
  void check() {
    for (var worker : scenario.workers()) {
      history
          .state()
          .worker(worker.worker())
          .ifPresent(slots -> check(slots, worker.capacity().resources()));
    }
  }

  private void check(WorkerSlots worker, Resources capacity) {
    Resources sum = Resources.NONE;
    long gpus = 0;
    for (RunLog.Live live : history.live()) {
      if (live.attempt().worker().equals(worker.id())) {
        Resources asked = request(live.run(), live.task());
        long own = live.attempt().gpus();
        boolean free = (gpus & own) == 0 && (own >> capacity.get(Resources.GPU)) == 0;
        Violation.unless(
            free && Long.bitCount(own) == asked.get(Resources.GPU),
            "capacity: GPUs of %s",
            live.key());
        scenario.world().note("more memory", !asked.equals(live.spec().get(TaskOption.RESOURCES)));
        sum = sum.plus(asked, 1);
        gpus |= own;
      }
    }
    boolean fits = capacity.plus(sum, -1).amounts().values().stream().allMatch(left -> left >= 0);
    Violation.unless(fits && sum.equals(worker.used()), "capacity: %s holds %s", worker.id(), sum);
    Violation.unless(
        worker.taken() <= worker.slots(), "I8: %s holds %s", worker.id(), worker.taken());
    scenario.world().note("full worker", !sum.isEmpty() && sum.equals(capacity));
  }

  /** A task's request. Generated tasks reach their {@code memory-max} with one doubling. */
  static Resources request(Run run, int task) {
    Resources asked = run.taskSpec(task).get(TaskOption.RESOURCES);
    long maxBytes = run.taskSpec(task).get(TaskOption.MEMORY_MAX);
    boolean doubled =
        maxBytes > 0
            && run.task(task).attempts().stream().anyMatch(each -> each.usage().outOfMemory());
    return doubled ? asked.with(Resources.MEMORY, maxBytes) : asked;
  }
}
