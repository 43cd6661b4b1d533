package dev.signalbox.importers.optimus;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings that all jobs of an Optimus project share.
 *
 * @param name the value of {@code PROJECT}; empty if there is no {@code optimus.yaml}
 * @param plugins by case-insensitive name
 * @param presets windows by lower-case name
 * @param scheduled maps Optimus names to full names, for the scheduled jobs that others can depend
 *     on
 * @param startMs when the jobs start running in Signalbox
 */
record OptimusProject(
    String name,
    Map<String, OptimusPlugin> plugins,
    Map<String, OptimusFields> presets,
    Map<String, String> scheduled,
    long startMs) {
  OptimusProject {
    Map<String, OptimusPlugin> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    all.putAll(plugins);
    plugins = Collections.unmodifiableMap(all);
    scheduled = Map.copyOf(scheduled);
  }
}
