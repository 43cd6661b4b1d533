package dev.signalbox.core.run;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Artifact;
import java.util.List;

/**
 * What a worker must know about the rest of the run to move the files of one task.
 *
 * @param inputs the artifacts that the task receives, shallowest first
 * @param outputNames the task outputs that later tasks read. One that names a file passes it on.
 */
public record FilePlan(List<Artifact> inputs, List<String> outputNames) {
  public static final FilePlan NONE = new FilePlan(List.of(), List.of());

  public FilePlan {
    inputs = List.copyOf(inputs);
    outputNames = List.copyOf(outputNames);
  }

  public static FilePlan of(Run run, int task) {
    return new FilePlan(Artifacts.receivedBy(run, task), Artifacts.outputNames(run, task));
  }

  /** Empty for {@link #NONE}. */
  public byte[] toBytes() {
    ByteWriter out = new ByteWriter(64);
    if (!equals(NONE)) {
      Artifact.write(inputs, out);
      out.strings(outputNames, outputNames.size());
    }
    return out.toByteArray();
  }

  public static FilePlan fromBytes(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    return bytes.length == 0 ? NONE : new FilePlan(Artifact.read(in), in.strings());
  }
}
