package dev.signalbox.server.platform.config;

import dev.signalbox.core.job.Resources;
import java.util.Map;
import java.util.TreeMap;

/** Reads the keys {@code worker.resources.NAME}. */
final class ResourceSettings {
  private static final String PREFIX = "worker.resources.";

  private ResourceSettings() {}

  /** The capacity by resource name. It includes amounts of 0, which override detected ones. */
  static Map<String, Long> from(Settings settings) {
    Map<String, Long> amounts = new TreeMap<>();
    for (String name : settings.names(PREFIX, "", each -> each.matches(Resources.NAME_PATTERN))) {
      amounts.put(name, settings.named(PREFIX + name, text -> amount(name, text), 0L));
    }
    return amounts;
  }

  private static long amount(String name, String text) {
    if (name.equals(Resources.PROCESSES)) {
      throw new IllegalArgumentException(
          "is not a capacity; limit processes in a task or a policy");
    }
    long amount;
    try {
      amount = Resources.parse(Map.of(name, text)).get(name);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("is invalid: " + e.getMessage(), e);
    }
    if (name.equals(Resources.GPU) && amount > Resources.GPUS_MAX) {
      throw new IllegalArgumentException("is more than " + Resources.GPUS_MAX);
    }
    return amount;
  }
}
