package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.DatasetUse;

/** The datasets that runs of one version of the job {@code name} have reported. */
public record ReportedUse(String name, int version, DatasetUse use) implements DatasetRecord {
  static final int KIND = 4;

  void write(ByteWriter out) {
    use.write(out.u8(KIND).string(name).varint(version));
  }

  static ReportedUse read(ByteReader in) {
    return new ReportedUse(in.string(), in.count(Integer.MAX_VALUE), DatasetUse.read(in));
  }
}
