package dev.signalbox.jobfile;

import dev.signalbox.core.registry.JobVersion;
import dev.signalbox.jobfile.keys.JobKeys;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlNode;
import dev.signalbox.jobfile.yaml.YamlReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Predicate;

/**
 * Tests whether a registered job lists its files (assets) by path, instead of containing them
 * inline. It parses the stored job file, which is available even for jobs registered by old
 * releases. Each file is parsed once. Not thread-safe.
 */
public final class ListedAssets implements Predicate<JobVersion> {
  private final Map<String, Boolean> byText = new WeakHashMap<>();

  @Override
  public boolean test(JobVersion version) {
    return byText.computeIfAbsent(version.text(), ListedAssets::areIn);
  }

  static boolean areIn(String document) {
    Problems ignored = new Problems();
    return new YamlReader(ignored)
        .read(document.getBytes(StandardCharsets.UTF_8))
        .map(root -> Fields.of(ignored, Fields.JOB, root, JobKeys.TABLE.names()))
        .flatMap(JobKeys.ASSETS::node)
        .filter(assets -> !(assets instanceof YamlNode.Mapping))
        .isPresent();
  }
}
