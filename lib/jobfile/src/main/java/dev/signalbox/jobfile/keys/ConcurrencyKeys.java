package dev.signalbox.jobfile.keys;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.RunLimits.WhenFull;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.List;
import java.util.Optional;

/** The keys of {@code concurrency}. */
final class ConcurrencyKeys {
  private static final KeyTable<RunLimits> TABLE = new KeyTable<>("concurrency");
  private static final Key<RunLimits, String> KEY =
      TABLE
          .key(
              "key",
              Type.text(RunLimits.KEY_BYTES_MAX),
              "Runs with the same value share the limit: `${params.customer}`.")
          .from(RunLimits::key);
  private static final Key<RunLimits, Integer> AT_MOST =
      TABLE
          .key(
              "at-most",
              Type.integer(1, Bounds.CONCURRENCY_MAX),
              "The maximum number of concurrent runs.")
          .byDefault(1)
          .alwaysWritten()
          .from(RunLimits::atMost);
  private static final Key<RunLimits, WhenFull> WHEN_FULL =
      TABLE
          .key(
              "when-full",
              Type.oneOf(List.of(WhenFull.values())),
              "Whether a run over the limit waits, replaces the oldest run, or is rejected.")
          .byDefault(WhenFull.WAIT)
          .from(RunLimits::whenFull);

  static final Type<RunLimits> TYPE =
      Type.anyOf(AT_MOST.type(), KEY.type(), TABLE.type())
          .as(RunLimits.NONE, ConcurrencyKeys::read, TABLE::write);

  private ConcurrencyKeys() {}

  private static Optional<RunLimits> read(Fields job, String key) {
    if (job.holds(key, YamlNode.Mapping.class)) {
      Fields map = job.nested(key, TABLE.names());
      return Optional.of(new RunLimits(KEY.get(map), AT_MOST.get(map), WHEN_FULL.get(map)));
    }
    return job.node(key).orElseThrow().text().contains("${")
        ? KEY.type().parser().apply(job, key).map(text -> new RunLimits(text, 1, WhenFull.WAIT))
        : AT_MOST.type().parser().apply(job, key).map(max -> new RunLimits("", max, WhenFull.WAIT));
  }
}
