package dev.signalbox.jobfile.optimus;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the jobs of a project of Optimus have in common.
 *
 * @param name as jobs find it in {@code PROJECT}; empty if there is no {@code optimus.yaml}
 * @param plugins by their names, in any case
 * @param presets windows by their names in lower case
 * @param scheduled the full names, by those in Optimus, of the jobs that will have a schedule, so
 *     that others can come after them
 * @param startMs from when on the jobs run here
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
