package dev.signalbox.core.dataset;

import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.registry.RegisteredJob;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Remembers the answers that one query needs for each window and key. Not thread-safe. */
final class CachedLineage extends Lineage {
  private final Map<String, DatasetKind> kinds = new LinkedHashMap<>();
  private final Map<String, List<RegisteredJob>> writers = new LinkedHashMap<>();
  private final Map<String, Set<String>> producers = new LinkedHashMap<>();
  private final Map<String, List<String>> inputs = new LinkedHashMap<>();
  private final Map<String, Set<String>> outputs = new LinkedHashMap<>();
  private final Map<String, List<String>> triggers = new LinkedHashMap<>();

  CachedLineage(Lineage lineage) {
    super(lineage);
  }

  @Override
  public DatasetKind kindOf(String dataset) {
    return kinds.computeIfAbsent(dataset, super::kindOf);
  }

  @Override
  public List<RegisteredJob> requiredWriters(String dataset) {
    return writers.computeIfAbsent(dataset, super::requiredWriters);
  }

  @Override
  public Set<String> producersOf(String dataset) {
    return producers.computeIfAbsent(
        dataset, name -> Collections.unmodifiableSet(super.producersOf(name)));
  }

  @Override
  public List<String> inputsOf(String job) {
    return inputs.computeIfAbsent(job, super::inputsOf);
  }

  @Override
  public Set<String> declaredOutputsOf(String job) {
    return outputs.computeIfAbsent(
        job, name -> Collections.unmodifiableSet(super.declaredOutputsOf(name)));
  }

  @Override
  public List<String> triggersOf(String job) {
    return triggers.computeIfAbsent(job, super::triggersOf);
  }
}
