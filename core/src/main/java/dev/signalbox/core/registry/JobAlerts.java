package dev.signalbox.core.registry;

import dev.signalbox.core.job.Bounds;
import java.util.List;

/**
 * A job's alert settings. They override the settings of the channels that they name.
 *
 * @param on the events to alert on; empty mutes the job on these channels
 * @param to the channel names
 */
public record JobAlerts(List<AlertEvent> on, List<String> to) {
  public static final JobAlerts NONE = new JobAlerts(List.of(), List.of());
  public static final int CHANNELS_MAX = 50;

  public JobAlerts {
    on = List.copyOf(on);
    to = List.copyOf(to);
    to.forEach(name -> Bounds.requireName("alert channel", name));
  }

  public boolean isNone() {
    return to.isEmpty();
  }
}
