package dev.signalbox.core.files;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Artifact;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.validation.Engines;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Files that a task of an earlier run left in a persistent working directory, and that a retry
 * reuses. A file modified between {@code fromMs} and {@code toMs} was probably overwritten by an
 * unrelated run.
 *
 * @param path a declared artifact, or else the value of a task output
 * @param fromMs when the earlier run ended
 * @param toMs when the retry was submitted
 */
public record ReusedFiles(String task, String path, boolean declared, long fromMs, long toMs) {
  /** The reused files that a task would read in its working directory. */
  static List<ReusedFiles> of(Run run, int task, List<Artifact> inputs) {
    TaskSpec reader = run.taskSpec(task);
    if (run.submission().origin().reuse() == null
        || reader.workdir().isEmpty()
        || Engines.isInContainer(reader)) {
      return List.of();
    }
    Map<String, ReusedFiles> found = new TreeMap<>();
    for (String reference : Artifacts.outputsReadBy(reader)) {
      int source = run.spec().indexOf(reader.sibling(ValueNames.taskOf(reference)));
      if (source >= 0) {
        add(
            run,
            source,
            run.values(source)
                .texts()
                .getOrDefault(reference.substring(reference.lastIndexOf('.') + 1), ""),
            false,
            found);
      }
    }
    for (Artifact input : inputs) {
      int source = run.spec().indexOf(input.task());
      run.taskSpec(source)
          .files()
          .artifacts()
          .forEach(pattern -> add(run, source, pattern, true, found));
    }
    return List.copyOf(found.values());
  }

  private static void add(
      Run run, int source, String path, boolean declared, Map<String, ReusedFiles> found) {
    Reuse.successOf(run, source)
        .filter(result -> result.endedMs() > 0 && PathPattern.isValid(path))
        .ifPresent(
            result ->
                found.merge(
                    path,
                    new ReusedFiles(
                        run.taskSpec(source).name(),
                        path,
                        declared,
                        result.endedMs(),
                        run.createdMs()),
                    (a, b) -> a.fromMs > b.fromMs ? a : b));
  }

  void write(ByteWriter out) {
    out.string(task).string(path).bool(declared).varint(fromMs).varint(toMs);
  }

  static ReusedFiles read(ByteReader in) {
    return new ReusedFiles(in.string(), in.string(), in.bool(), in.varint(), in.varint());
  }
}
