package dev.signalbox.server.service.job;

import dev.signalbox.api.v1.ListUpcomingRequest;
import dev.signalbox.api.v1.ListUpcomingResponse;
import dev.signalbox.api.v1.UpcomingJob;
import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.collect.SortedTree;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.state.State;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.jobfile.schedule.ScheduleWords;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunMessages;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds the jobs that are scheduled next. The state already has each schedule's next times, so cron
 * rules are evaluated only for the jobs in the response, and for schedules that are behind.
 */
final class UpcomingTimes {
  private static final int HOURS_DEFAULT = 12;
  private static final int HOURS_MAX = 366 * 24;
  private static final int JOBS_DEFAULT = 20;
  private static final int TIMES_MAX = 48;

  private record Next(long timeMs, Plan plan) {}

  private final ByName<Plan> plans;
  private final SortedTree<Plan> byTick;
  private final long clockMs;
  private final long nowMs;

  /** The last result for each set of cron rules, which many schedules share. */
  private final Map<List<String>, Next> computed = new HashMap<>();

  /** Takes constant time, and needs the state's lock. */
  UpcomingTimes(State state, long nowMs) {
    plans = state.plans().frozen();
    byTick = state.plans().frozenByTick();
    clockMs = Math.max(nowMs, state.clockMs());
    this.nowMs = nowMs;
  }

  ListUpcomingResponse list(Caller caller, ListUpcomingRequest request, Runnable checkpoint) {
    int hours = ListQueries.count("hours", request.getHours(), HOURS_DEFAULT, HOURS_MAX);
    int limit = ListQueries.count("limit", request.getLimit(), JOBS_DEFAULT, ListQueries.PAGE_MAX);
    long endMs = nowMs + TimeUnit.HOURS.toMillis(hours);
    SmallestItems<Next> soonest =
        new SmallestItems<>(
            Comparator.comparingLong(Next::timeMs).thenComparing(next -> next.plan().job()), limit);
    Consumer<Plan> consider =
        plan -> {
          checkpoint.run();
          long timeMs = nextMs(plan);
          if (timeMs <= endMs) {
            soonest.add(new Next(timeMs, plan));
          }
        };
    int beyondLimit = 0;
    if (request.getNamespace().isEmpty() && Roles.seesAll(caller)) {
      // After the schedules that are behind, the index has the order of the response.
      int behind = byTick.countWhile(plan -> plan.firstTickMs() <= nowMs);
      int inPeriod = byTick.countWhile(plan -> plan.firstTickMs() <= endMs);
      beyondLimit = Math.max(0, inPeriod - behind - limit);
      byTick.stream().limit(inPeriod - beyondLimit).forEach(consider);
    } else {

      ListedNames.after("", plans::after, Plan::job, caller, request.getNamespace())
          .forEach(consider);
    }
    var response = ListUpcomingResponse.newBuilder().setTotal(soonest.added() + beyondLimit);
    for (Next next : soonest.sorted()) {
      checkpoint.run();
      response.addJobs(message(next, endMs));
    }
    return response.build();
  }

  /** Whether the job may have an overdue scheduled run. */
  boolean isBehind(String job) {
    Plan plan = plans.get(job);
    return plan != null
        && (plan.waits()
            || (!plan.ticks().isEmpty() && plan.ticks().getFirst().timeMs() <= clockMs));
  }

  /** The job's first scheduled time after now, or {@link Plan#NEVER}. */
  long nextMs(String job) {
    Plan plan = plans.get(job);
    return plan == null ? Plan.NEVER : nextMs(plan);
  }

  private long nextMs(Plan plan) {
    if (plan.paused()) {
      return Plan.NEVER;
    }
    for (Tick tick : plan.ticks()) {
      if (tick.timeMs() > nowMs) {
        return tick.timeMs();
      }
    }
    if (plan.knownMs() >= plan.schedule().endMs()) {
      return Plan.NEVER;
    }
    Next known = computed.get(plan.schedule().cron());
    if (known == null || !known.plan().schedule().hasTimesOf(plan.schedule())) {
      List<Tick> found = new ScheduleTimes(plan.schedule()).after(nowMs, 1).ticks();
      known = new Next(found.isEmpty() ? Plan.NEVER : found.getFirst().timeMs(), plan);
      computed.put(plan.schedule().cron(), known);
    }
    return known.timeMs();
  }

  private static UpcomingJob message(Next next, long endMs) {
    Schedule schedule = next.plan().schedule();
    ScheduleTimes times = new ScheduleTimes(schedule);
    List<Tick> ticks = times.between(next.timeMs() + 1, endMs, TIMES_MAX);
    UpcomingJob.Builder job =
        UpcomingJob.newBuilder()
            .setJob(next.plan().job())
            .setScheduleDescription(ScheduleWords.of(schedule))
            .addTimes(RunMessages.time(next.timeMs()));
    ticks.stream()
        .limit(TIMES_MAX - 1)
        .forEach(tick -> job.addTimes(RunMessages.time(tick.timeMs())));
    if (ticks.size() == TIMES_MAX) {
      job.setLastTime(RunMessages.time(times.latest(endMs).timeMs()));
    }
    return job.build();
  }
}
