package dev.signalbox.armada;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the queues of jobs, because several of Armada's calls name only job ids. */
record JobQueues(JobSets sets, JobFinder finder) {
  Map<String, String> cached(List<String> jobs) {
    Map<String, String> queues = new HashMap<>();
    for (String job : jobs) {
      sets.jobSetOf(JobId.of(job)).ifPresent(set -> queues.put(job, set.key().queue()));
    }
    return queues;
  }

  /** Fetches the queues of the jobs that Armada knows. Blocks; throws StatusRuntimeException. */
  Map<String, String> ask(List<String> jobs) {
    Map<String, String> queues = new HashMap<>();
    for (int from = 0; from < jobs.size(); from += JobFinder.JOBS_MAX) {
      finder
          .details(jobs.subList(from, Math.min(jobs.size(), from + JobFinder.JOBS_MAX)))
          .forEach((job, details) -> queues.put(job, details.getQueue()));
    }
    return queues;
  }
}
