package dev.signalbox.server.service.job;

import dev.signalbox.api.v1.ListJobsRequest;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.JobResults;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.Page;
import dev.signalbox.server.service.common.Roles;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Selects a page of the job list. Only a filter or another order than by name visits every job.
 *
 * @param waits whether a job has a run that waits, given whether its schedule is behind
 */
record JobList(ReplicatedState replica, BiPredicate<RegisteredJob, Boolean> waits) {
  /** {@code total} counts the jobs of all pages. */
  record Found(Page<RegisteredJob> page, int total) {}

  Found find(Caller caller, ListJobsRequest request, Runnable checkpoint) {
    int size = ListQueries.pageSize(request.getPageSize(), ListQueries.PAGE_MAX);
    String namespace = request.getNamespace();
    JobRegistry jobs = replica.jobs();
    var filters =
        request.toBuilder().clearPageSize().clearPageToken().clearNamespace().clearOrder();
    if (filters.build().equals(ListJobsRequest.getDefaultInstance())
        && Set.of("", "name").contains(request.getOrder())) {
      var rest =
          ListedNames.after(
              request.getPageToken(), jobs::after, RegisteredJob::name, caller, namespace);
      return new Found(Page.of(rest, size, RegisteredJob::name), count(caller, namespace, jobs));
    }
    return search(
        ListedNames.after("", jobs::after, RegisteredJob::name, caller, namespace),
        request,
        size,
        checkpoint);
  }

  private int count(Caller caller, String namespace, JobRegistry jobs) {
    if (namespace.isEmpty() && Roles.seesAll(caller)) {
      return jobs.count();
    }
    StateBudget budget = replica.state().budget();
    return (namespace.isEmpty() ? caller.grants().roles().keySet() : Set.of(namespace))
        .stream()
            .filter(each -> Roles.sees(caller, each + "/"))
            .mapToInt(each -> (int) budget.count(each, StateKind.JOBS))
            .sum();
  }

  private Found search(
      Stream<RegisteredJob> jobs, ListJobsRequest request, int size, Runnable checkpoint) {
    var upcoming = replica.read(state -> new UpcomingTimes(state, System.currentTimeMillis()));
    JobResults results = replica.state().results();
    JobOrder order = JobOrder.parse(request.getOrder(), upcoming, results);
    String search = request.getSearch().toLowerCase(Locale.ROOT);
    SmallestItems<Map.Entry<String, RegisteredJob>> first =
        new SmallestItems<>(Map.Entry.comparingByKey(order.direction()), size + 1);
    int total = 0;
    for (RegisteredJob job : jobs.toList()) {
      checkpoint.run();
      if (job.name().toLowerCase(Locale.ROOT).contains(search)
          && job.metadata().matches(request.getOwner(), request.getTagsList())
          && (!request.getPaused() || job.paused())
          && (!request.getFailing() || results.of(job.name()).failures() > 0)
          && (!request.getWaiting() || waits.test(job, upcoming.isBehind(job.name())))) {
        total++;
        String position = order.position().apply(job);
        if (order.isAfter(position, request.getPageToken())) {
          first.add(Map.entry(position, job));
        }
      }
    }
    return new Found(
        Page.of(first.sorted().stream(), size, Map.Entry::getKey).map(Map.Entry::getValue), total);
  }
}
