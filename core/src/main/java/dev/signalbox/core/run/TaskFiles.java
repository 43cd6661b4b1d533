package dev.signalbox.core.run;

import java.util.Map;
import java.util.TreeMap;

/**
 * The files that a task receives, generated from its job's assets.
 *
 * @param files the contents by path
 * @param problem the error message if generation failed; otherwise empty
 */
public record TaskFiles(Map<String, byte[]> files, String problem) {
  public static final TaskFiles NONE = new TaskFiles(Map.of(), "");

  public TaskFiles {
    files = java.util.Collections.unmodifiableMap(new TreeMap<>(files));
  }
}
