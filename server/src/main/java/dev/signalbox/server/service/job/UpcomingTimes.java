package dev.signalbox.server.service.job;

import dev.signalbox.api.v1.ListUpcomingRequest;
import dev.signalbox.api.v1.ListUpcomingResponse;
import dev.signalbox.api.v1.UpcomingJob;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.state.State;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.jobfile.schedule.ScheduleWords;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunMessages;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds the jobs that are scheduled next. The state already has each schedule's next times, so cron
 * rules are evaluated only for the jobs in the response, and for schedules that are behind.
 */
record UpcomingTimes(ReplicatedState replica, long nowMs) {
  private static final int HOURS_DEFAULT = 12;
  private static final int HOURS_MAX = 366 * 24;
  private static final int JOBS_DEFAULT = 20;
  private static final int TIMES_MAX = 48;
  private static final int PLANS_PER_LOCK = 500;

  private record Next(long timeMs, Plan plan) {}

  ListUpcomingResponse list(Caller caller, ListUpcomingRequest request) {
    int hours = ListQueries.count("hours", request.getHours(), HOURS_DEFAULT, HOURS_MAX);
    long endMs = nowMs + TimeUnit.HOURS.toMillis(hours);
    SmallestItems<Next> soonest =
        new SmallestItems<>(
            Comparator.comparingLong(Next::timeMs).thenComparing(next -> next.plan().job()),
            ListQueries.count("limit", request.getLimit(), JOBS_DEFAULT, ListQueries.PAGE_MAX));
    forEachPlan(
        Roles.listed(caller, ListQueries.namespace(request.getNamespace())),
        plan -> {
          long timeMs = nextMs(plan);
          if (timeMs <= endMs) {
            soonest.add(new Next(timeMs, plan));
          }
        });
    return ListUpcomingResponse.newBuilder()
        .setTotal(soonest.added())
        .addAllJobs(soonest.sorted().stream().map(next -> message(next, endMs)).toList())
        .build();
  }

  /** The jobs that may have an overdue scheduled run. */
  Set<String> behind(Predicate<String> listed) {
    long clockMs = Math.max(nowMs, replica.read(State::clockMs));
    Set<String> jobs = new HashSet<>();
    forEachPlan(
        listed,
        plan -> {
          if (plan.waits()
              || (!plan.ticks().isEmpty() && plan.ticks().getFirst().timeMs() <= clockMs)) {
            jobs.add(plan.job());
          }
        });
    return jobs;
  }

  /** The job's first scheduled time after now, or {@link Plan#NEVER}. */
  long nextMs(String job) {
    return replica.read(state -> state.plans().get(job)).map(this::nextMs).orElse(Plan.NEVER);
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
    List<Tick> found = new ScheduleTimes(plan.schedule()).after(nowMs, 1).ticks();
    return found.isEmpty() ? Plan.NEVER : found.getFirst().timeMs();
  }

  private void forEachPlan(Predicate<String> listed, Consumer<Plan> action) {
    List<Plan> page = plansAfter("");
    while (!page.isEmpty()) {
      page.stream().filter(plan -> listed.test(plan.job())).forEach(action);
      String last = page.getLast().job();
      // Jobs are sorted by namespace, so skip the rest of an unlisted namespace.
      boolean skip = !listed.test(last) && last.contains("/");
      page = plansAfter(skip ? FullName.namespace(last) + "/" + Character.MAX_VALUE : last);
    }
  }

  private List<Plan> plansAfter(String job) {
    return replica.read(state -> state.plans().after(job, PLANS_PER_LOCK));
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
