package dev.signalbox.server.service.job;

import dev.signalbox.core.job.Blob;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.text.FileDifference;
import dev.signalbox.core.text.LineDifference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds line diffs between registered jobs and their new definitions. */
final class JobDifferences {
  /** Limits the total size of all diffs, so that the response stays within its limit. */
  private static final int DIFFERENCES_CHARS_MAX = 1024 * 1024;

  private int differencesChars;

  static String describe(Blob archive) {
    return "(large assets: %d bytes, %.12s)".formatted(archive.bytes(), archive.sha256());
  }

  String of(RegisteredJob before, JobDefinition after) {
    if (differencesChars > DIFFERENCES_CHARS_MAX) {
      return "(not shown: there are too many)";
    }
    List<String> lines = new ArrayList<>(LineDifference.of(before.latest().text(), after.text()));
    if (!before.latest().directory().equals(after.directory()) && lines.isEmpty()) {
      lines.add("- (in " + before.latest().directory() + ")");
      lines.add("+ (in " + after.directory() + ")");
    }
    lines.addAll(
        FileDifference.of(before.latest().assets().files(), after.spec().assets().files()));
    Optional<Blob> large = after.spec().assets().archive();
    if (!before.latest().assets().archive().equals(large)) {
      before.latest().assets().archive().ifPresent(old -> lines.add("- " + describe(old)));
      large.ifPresent(archive -> lines.add("+ " + describe(archive)));
    }
    if (lines.isEmpty() && !DatasetEdge.of(before.spec()).equals(DatasetEdge.of(after.spec()))) {
      lines.add("+ (its tables, as datasets)");
    }
    String difference = String.join("\n", lines);
    differencesChars += difference.length();
    return difference;
  }
}
