package dev.signalbox.core.run;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** A task's files by path, generated from assets. {@code problem} is empty unless that failed. */
public record TaskFiles(Map<String, byte[]> files, String problem) {
  public static final TaskFiles NONE = new TaskFiles(Map.of(), "");

  public TaskFiles {
    files = Collections.unmodifiableMap(new TreeMap<>(files));
  }
}
