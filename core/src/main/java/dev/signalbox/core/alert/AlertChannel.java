package dev.signalbox.core.alert;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.JobAlerts;
import java.util.List;

/**
 * A way to people, as far as it matters to what they are told; where it leads is a setting of each
 * server.
 *
 * @param on what it tells of jobs that do not name it themselves
 * @param namespaces whose jobs it tells of though they do not name it; {@link #ALL} for all
 * @param everyRun whether it tells of runs that are of no kept job, too
 * @param everyMs there are at least so many milliseconds from one message to the next
 */
public record AlertChannel(
    String name, List<AlertEvent> on, List<String> namespaces, boolean everyRun, long everyMs) {
  /** What stands for all namespaces. */
  public static final String ALL = "all";

  public AlertChannel {
    Bounds.requireName("alert channel", name);
    on = List.copyOf(on);
    namespaces = List.copyOf(namespaces);
  }

  /** The channel without the events that a feature level cannot store. */
  public AlertChannel at(FeatureLevel level) {
    return new AlertChannel(
        name,
        on.stream().filter(event -> event.feature().map(level::has).orElse(true)).toList(),
        namespaces,
        everyRun,
        everyMs);
  }

  /** Servers belong to no namespace, so only a channel for all namespaces reports them. */
  boolean wantsOfServers(AlertEvent event) {
    return on.contains(event) && namespaces.contains(ALL);
  }

  /** Whether it tells this of a kept job. */
  boolean wants(AlertEvent event, String job, JobAlerts own) {
    if (own.to().contains(name)) {
      return event.isIn(own.on());
    }
    return event.isIn(on)
        && (namespaces.contains(ALL) || namespaces.contains(FullName.namespace(job)));
  }
}
