package dev.signalbox.server.ops.metrics;

import dev.signalbox.core.dataset.Datasets;
import dev.signalbox.core.dataset.FailureLimit;
import dev.signalbox.core.dataset.Forgotten;
import dev.signalbox.core.dataset.Freshness;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.KeyLimits;
import dev.signalbox.core.dataset.UnregisteredJob;
import dev.signalbox.server.platform.metrics.Scrape;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/** The gauges of datasets that have a maximum age, of pending updates, and of what has a limit. */
final class DatasetMetrics {
  private static final int SERIES_PER_DATASET = 2;

  private DatasetMetrics() {}

  private static void limits(Scrape scrape, Datasets datasets) {
    scrape.gauge(
        "signalbox_dataset_failures",
        "Unresolved failed writes, in the namespace that has most.",
        datasets.holds().mostFailures(false));
    scrape.gauge(
        "signalbox_dataset_failures_max",
        "The limit of a namespace's failed writes.",
        FailureLimit.COUNT_MAX);
    scrape.gauge(
        "signalbox_dataset_merged_failures",
        "Groups of failed writes beyond the limit, in the namespace that has most.",
        datasets.holds().mostFailures(true));
    scrape.gauge(
        "signalbox_dataset_keys",
        "Pairs of key and writer, in the dataset that has most.",
        datasets.mostDatasetKeys());
    scrape.gauge(
        "signalbox_dataset_keys_max", "The limit of a dataset's keys.", KeyLimits.COUNT_MAX);
    scrape.gauge(
        "signalbox_dataset_consumer_keys",
        "Keys with remembered runs, in the job that has most.",
        datasets.mostJobKeys());
    scrape.gauge(
        "signalbox_dataset_deferred_keys",
        "Keys that a large update has yet to reach.",
        datasets.deferred().stream().mapToInt(change -> change.keys().size()).sum());
    var forgotten =
        scrape.gauges(
            "signalbox_dataset_limits_reached",
            "Jobs and datasets of which a limit has removed facts.");
    for (Forgotten.Kind kind : Forgotten.Kind.values()) {
      forgotten.add(
          datasets.forgotten().filter(each -> each.kind() == kind).count(),
          "kind",
          kind.name().toLowerCase(Locale.ROOT));
    }
    scrape.gauge(
        "signalbox_unregistered_jobs",
        "Deleted jobs and names of ad hoc runs whose state has not expired.",
        datasets.unregisteredCount());
    scrape.gauge(
        "signalbox_unregistered_jobs_max",
        "The count above which the oldest expire.",
        UnregisteredJob.COUNT_MAX);
  }

  static void collect(Scrape scrape, Datasets datasets, long nowMs) {
    limits(scrape, datasets);
    Map<String, Freshness> strictest = new TreeMap<>();
    Comparator<Freshness> urgency = Comparator.comparingLong(Freshness::dueMs);
    datasets
        .limits()
        .filter(Freshness::isOwners)
        .forEach(limit -> strictest.merge(limit.name(), limit, BinaryOperator.minBy(urgency)));
    scrape.gauge(
        "signalbox_datasets_stale",
        "Datasets that exceed their maximum age.",
        strictest.values().stream().filter(Freshness::stale).count());
    scrape.gauge(
        "signalbox_dataset_pending_updates",
        "Updates that have not started a run yet, counted for each job.",
        datasets.inboxes().mapToLong(Inbox::updateCount).sum());
    // Datasets use at most half of the remaining time series, leaving the rest for jobs.
    List<Freshness> shown =
        strictest.values().stream()
            .sorted(urgency)
            .limit(scrape.room() / 2 / SERIES_PER_DATASET)
            .toList();
    var ages =
        scrape.gauges("signalbox_dataset_age_seconds", "Time since a dataset's last update.");
    var limits = scrape.gauges("signalbox_dataset_max_age_seconds", "A dataset's maximum age.");
    for (Freshness limit : shown) {
      ages.add(Math.max(0, nowMs - limit.sinceMs()) / 1e3, "dataset", limit.name());
      limits.add(limit.maxAgeMs() / 1e3, "dataset", limit.name());
    }
    List<Freshness> others =
        datasets.limits().filter(limit -> !limit.isOwners()).sorted(urgency).toList();
    long room = scrape.room() / 2;
    var overdue =
        scrape.gauges(
            "signalbox_dataset_overdue_seconds",
            "How far a dataset's age exceeds the limit that a job of another namespace sets.");
    others.stream()
        .limit(room)
        .forEach(
            limit ->
                overdue.add(
                    Math.max(0, nowMs - limit.dueMs()) / 1e3,
                    "dataset",
                    limit.name(),
                    "job_name",
                    limit.job()));
    scrape.omitted(
        "dataset", strictest.size() - shown.size() + (int) Math.max(0, others.size() - room));
  }
}
