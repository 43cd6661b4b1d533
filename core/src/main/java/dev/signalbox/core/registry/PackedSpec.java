package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.SpecCodec;
import java.util.Arrays;
import java.util.List;

/**
 * A registered job's immutable spec, kept encoded to save memory: there may be a million jobs, of
 * which few run at a time. Assets are stored in the job's versions instead.
 */
final class PackedSpec {
  private final String name;
  private final List<String> nestedJobs;
  private final String queue;
  private final List<String> pools;
  private final RunLimits limits;
  private final List<DatasetEdge> edges;
  private final JobRules rules;
  private final boolean isMarked;
  private final boolean keepsRelease05;
  private final byte[] bytes;

  PackedSpec(JobSpec spec) {
    ByteWriter out = new ByteWriter(128);
    SpecCodec.write(spec.withAssets(Assets.NONE), out);
    name = spec.name();
    nestedJobs = spec.nestedJobs();
    queue = spec.queue().intern();
    pools = spec.pools();
    edges = DatasetEdge.of(spec);
    limits = spec.limits().isNone() ? RunLimits.NONE : spec.limits();
    rules = spec.rules();
    isMarked = spec.isMarked();
    keepsRelease05 = spec.keepsRelease05();
    bytes = out.toByteArray();
  }

  String name() {
    return name;
  }

  List<String> nestedJobs() {
    return nestedJobs;
  }

  String queue() {
    return queue;
  }

  List<String> pools() {
    return pools;
  }

  List<DatasetEdge> edges() {
    return edges;
  }

  int size() {
    return bytes.length;
  }

  RunLimits limits() {
    return limits;
  }

  JobRules rules() {
    return rules;
  }

  boolean isMarked() {
    return isMarked;
  }

  boolean keepsRelease05() {
    return keepsRelease05;
  }

  JobSpec spec() {
    return SpecCodec.read(new ByteReader(bytes));
  }

  void write(ByteWriter out) {
    out.raw(bytes, 0, bytes.length);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PackedSpec packed && Arrays.equals(bytes, packed.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return name;
  }
}
