package dev.signalbox.server.ops.metrics;

import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.registry.JobResult;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.state.State;
import dev.signalbox.server.platform.metrics.Scrape;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The gauges of registered jobs and their schedules, at one time. */
record JobMetrics(ByName<Plan> plans, long nowMs) {
  private static final int SERIES_PER_JOB = 4;

  /**
   * A scheduled job that has tried this long without a success gets priority when metrics must be
   * omitted. Before that, its run is probably still in progress.
   */
  private static final long UNSUCCESSFUL_MS = 3_600_000;

  private static final long OVERDUE_MS = 60_000;

  private record Job(
      String name, JobResult result, boolean scheduled, long overdueMs, long unsuccessfulMs) {
    /** Sort key for when the series limit omits jobs: jobs that could need an alert come first. */
    int rank() {
      boolean troubled =
          result.failures() > 0 || overdueMs > OVERDUE_MS || unsuccessfulMs > UNSUCCESSFUL_MS;
      return (scheduled ? 0 : 1) + (troubled ? 0 : 2);
    }
  }

  void collect(Scrape scrape, State state) {

    List<Job> all = new ArrayList<>();
    for (RegisteredJob job : state.jobs().all()) {
      JobResult result = state.results().of(job.name());
      boolean scheduled = !job.schedule().isNone() && !job.paused();
      long unsuccessfulMs =
          !scheduled || result.attemptedMs() == 0 ? 0 : Math.max(0, nowMs - result.attemptedMs());
      if (scheduled || !result.equals(JobResult.NONE)) {
        Plan plan = plans.get(job.name());
        long lateMs = plan == null ? 0 : plan.overdueMs(nowMs);
        all.add(new Job(job.name(), result, scheduled, lateMs, unsuccessfulMs));
      }
    }
    scrape.gauge("signalbox_jobs", "Registered jobs.", state.jobs().count());
    scrape.gauge(
        "signalbox_jobs_failing",
        "Jobs with a failed run since their last success.",
        all.stream().filter(job -> job.result().failures() > 0).count());
    scrape.gauge(
        "signalbox_schedules",
        "Jobs that have a schedule and are not paused.",
        all.stream().filter(Job::scheduled).count());
    scrape.gauge(
        "signalbox_schedules_overdue",
        "Schedules whose next run is more than a minute overdue.",
        plans.values().filter(plan -> plan.overdueMs(nowMs) > OVERDUE_MS).count());
    all.sort(Comparator.comparingInt(Job::rank));
    int shown = Math.min(all.size(), scrape.room() / SERIES_PER_JOB);
    each(all.subList(0, shown), scrape);
    scrape.omitted("job", all.size() - shown);
  }

  private static void each(List<Job> jobs, Scrape scrape) {
    var success =
        scrape.gauges(
            "signalbox_job_last_success_timestamp_seconds",
            "When a job's last successful run ended.");
    var failures =
        scrape.gauges(
            "signalbox_job_consecutive_failures", "Failed runs since a job's last success.");
    var unsuccessful =
        scrape.gauges(
            "signalbox_job_unsuccessful_seconds",
            "Time since a scheduled job's first run after its last success, or 0.");
    var overdue =
        scrape.gauges(
            "signalbox_schedule_overdue_seconds", "How long a job's next run has been due, or 0.");
    for (Job job : jobs) {
      // Uses job_name, because Prometheus reserves the label "job" for the scrape target.
      String[] labels = {"job_name", job.name()};
      if (job.result().succeededMs() > 0) {
        success.add(job.result().succeededMs() / 1e3, labels);
      }
      failures.add(job.result().failures(), labels);
      if (job.scheduled()) {
        unsuccessful.add(job.unsuccessfulMs() / 1e3, labels);
        overdue.add(job.overdueMs() / 1e3, labels);
      }
    }
  }
}
