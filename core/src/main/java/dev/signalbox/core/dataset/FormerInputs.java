package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.DatasetUse;
import java.util.List;

/**
 * The inputs that a job has lost, or had when it was deleted. Their updates no longer mark the
 * job's runs as outdated, so that happens when the job gets them back.
 *
 * @param keyParam the parameter by which the job's runs are keyed, or empty
 * @param inputs oldest first
 */
public record FormerInputs(String name, String keyParam, List<Input> inputs)
    implements DatasetRecord {
  static final int KIND = 20;

  /** {@code version} is the number of the dataset's last update that has reached the job. */
  public record Input(String dataset, long version) {}

  public FormerInputs {
    inputs =
        List.copyOf(
            inputs.subList(Math.max(0, inputs.size() - DatasetUse.NAMES_MAX), inputs.size()));
  }

  void write(ByteWriter out) {
    out.u8(KIND)
        .string(name)
        .string(keyParam)
        .list(inputs, (each, to) -> to.string(each.dataset()).varint(each.version()));
  }

  static FormerInputs read(ByteReader in) {
    return new FormerInputs(
        in.word(), in.word(), in.list(from -> new Input(from.word(), from.varint())));
  }
}
