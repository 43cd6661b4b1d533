package dev.signalbox.wire;

import dev.signalbox.api.v1.ResourceUsage;
import dev.signalbox.core.job.Resources;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Converts resource amounts to API messages, and formats them for display. */
public final class ResourceMessages {
  private ResourceMessages() {}

  /** Returns one message for each resource in {@code used} or {@code max}. */
  public static List<ResourceUsage> usage(Resources used, Resources max) {
    return used.or(max).amounts().keySet().stream()
        .map(
            name ->
                ResourceUsage.newBuilder()
                    .setName(name)
                    .setUsed(used.get(name) / scale(name))
                    .setMax(max.get(name) / scale(name))
                    .build())
        .toList();
  }

  /** Formats each amount as users write it. */
  public static Map<String, String> texts(Resources resources) {
    Map<String, String> texts = new TreeMap<>();
    resources.amounts().keySet().forEach(name -> texts.put(name, resources.exact(name)));
    return texts;
  }

  /** For example {@code cpus 2 of 8, memory 4 GiB of 30 GiB}. */
  public static String text(List<ResourceUsage> all) {
    return all.stream()
        .map(
            each ->
                each.getName()
                    + " "
                    + amount(each.getName(), each.getUsed())
                    + (each.getMax() == 0 ? "" : " of " + amount(each.getName(), each.getMax())))
        .collect(Collectors.joining(", "));
  }

  private static String amount(String name, double value) {
    return value == 0 ? "0" : Resources.NONE.with(name, Math.round(value * scale(name))).text(name);
  }

  private static double scale(String name) {
    return name.equals(Resources.CPUS) ? 1_000 : 1;
  }
}
