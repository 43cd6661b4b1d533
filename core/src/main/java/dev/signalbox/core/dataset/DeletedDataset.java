package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.machine.Step;

/**
 * The last version of a deleted dataset. A new dataset of that name continues from it, because runs
 * and their retries compare versions to find what has changed.
 *
 * @param name empty for the record that stands for all earlier deletions
 */
public record DeletedDataset(String name, long version, long timeMs) implements DatasetRecord {
  static final int KIND = 17;

  /** The most that the cluster remembers by name. */
  private static final int COUNT_MAX = 10_000;

  static void record(Step<? extends DatasetView> step, Dataset dataset) {
    Datasets datasets = step.state().datasets();
    DatasetsChanged.store(
        step, new DeletedDataset(dataset.name(), dataset.last().number(), step.state().timeMs()));
    if (datasets.deletedByAge.size() > COUNT_MAX) {
      DeletedDataset oldest = datasets.deletedByAge.first();
      long version =
          Math.max(oldest.version, datasets.deleted("").map(all -> all.version).orElse(0L));
      DatasetsChanged.remove(step, oldest);
      DatasetsChanged.store(step, new DeletedDataset("", version, 0));
    }
  }

  void write(ByteWriter out) {
    out.u8(KIND).string(name).varint(version).varint(timeMs);
  }

  static DeletedDataset read(ByteReader in) {
    return new DeletedDataset(in.string(), in.varint(), in.varint());
  }
}
