package dev.signalbox.jobfile;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.jobfile.keys.JobKeys;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlNode;
import dev.signalbox.jobfile.yaml.YamlReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * The form {@code assets: {root, paths, exclude}}.
 *
 * @param root relative to the job file's directory
 * @param exclude lines in the syntax of .gitignore, relative to the root
 * @param archive whether small files also go into the archive
 */
public record ProjectAssets(
    String root, List<YamlNode> paths, List<String> exclude, boolean archive) {
  /** Parses {@code assets: {root, paths, exclude}}; empty if the job does not use that form. */
  public static Optional<ProjectAssets> of(String document) {
    Problems ignored = new Problems();
    return new YamlReader(ignored)
        .read(document.getBytes(StandardCharsets.UTF_8))
        .flatMap(root -> read(Fields.of(ignored, Fields.JOB, root, JobKeys.TABLE.names())));
  }

  static Optional<ProjectAssets> read(Fields job) {
    if (job.entries(JobKeys.ASSETS.name()).stream().noneMatch(ProjectAssets::isSetting)) {
      return Optional.empty();
    }
    Fields fields = JobKeys.PROJECT.open(job, JobKeys.ASSETS);
    List<YamlNode> paths =
        JobKeys.PATHS
            .node(fields)
            .filter(YamlNode.Sequence.class::isInstance)
            .map(YamlNode::items)
            .orElse(List.of());
    if (paths.isEmpty() && !fields.hasUnknown()) {
      fields.report(
          ErrorCode.JOB_MISSING_KEY,
          "needs a list of \"paths\", such as [etl/], or [.] for all files");
    }
    return Optional.of(
        new ProjectAssets(
            JobKeys.ROOT.get(fields),
            paths,
            JobKeys.EXCLUDE.get(fields),
            JobKeys.ARCHIVE.get(fields)));
  }

  /** Whether an entry is a setting, rather than an inline file named "root" or "paths". */
  private static boolean isSetting(YamlNode.Entry entry) {
    String key = entry.key().text();
    return entry.value() instanceof YamlNode.Sequence
        ? JobKeys.PROJECT.names().contains(key)
        : key.equals(JobKeys.ROOT.name()) && entry.value().text().matches("\\.\\.?(/.*)?");
  }
}
