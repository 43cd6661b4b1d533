package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;

/**
 * The output files that one task passes to downstream tasks.
 *
 * @param depth 1, plus the greatest depth among the artifacts upstream of the task. Sorting by it
 *     puts each artifact after those of upstream tasks.
 */
public record Artifact(String task, int depth, Blob archive) {
  public static void write(List<Artifact> artifacts, ByteWriter out) {
    out.varint(artifacts.size());
    artifacts.forEach(each -> each.archive.write(out.string(each.task).varint(each.depth)));
  }

  public static List<Artifact> read(ByteReader in) {
    return in.list(
        from -> new Artifact(from.string(), from.count(Integer.MAX_VALUE), Blob.read(from)));
  }
}
