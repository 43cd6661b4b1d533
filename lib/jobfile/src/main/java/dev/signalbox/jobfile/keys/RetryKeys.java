package dev.signalbox.jobfile.keys;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.Optional;

/** The keys of {@code retries}. */
final class RetryKeys {
  private static final KeyTable<RetryPolicy> TABLE = new KeyTable<>("retries");
  private static final Key<RetryPolicy, Integer> COUNT =
      TABLE
          .key("count", Type.integer(0, Bounds.RETRIES_MAX), "The number of retries.")
          .required()
          .from(RetryPolicy::count);
  private static final Key<RetryPolicy, Long> DELAY =
      TABLE
          .key("delay", Type.DURATION, "The delay before the second attempt.")
          .from(retry -> retry.delayMs());
  private static final Key<RetryPolicy, Double> MULTIPLIER =
      TABLE
          .key(
              "multiplier",
              Type.decimal(1, Bounds.MULTIPLIER_MAX),
              "The factor by which the delay grows after each attempt.")
          .alias("backoff")
          .byDefault(1.0)
          .from(RetryPolicy::multiplier);
  private static final Key<RetryPolicy, Long> DELAY_MAX =
      TABLE
          .key("delay-max", Type.DURATION, "The maximum delay, before jitter.")
          .from(RetryPolicy::delayMaxMs);
  private static final Key<RetryPolicy, Double> JITTER =
      TABLE
          .key("jitter", Type.decimal(0, 1), "The largest random fraction added to the delay.")
          .from(RetryPolicy::jitter);

  static final Type<RetryPolicy> TYPE =
      Type.anyOf(COUNT.type(), TABLE.type()).as(RetryPolicy.NONE, RetryKeys::read, TABLE::write);

  private RetryKeys() {}

  private static Optional<RetryPolicy> read(Fields task, String key) {
    if (task.holds(key, YamlNode.Scalar.class)) {
      return COUNT
          .type()
          .parser()
          .apply(task, key)
          .map(count -> new RetryPolicy(count, 0, 1, 0, 0));
    }
    Fields map = task.nested(key, TABLE.names());
    return Optional.of(
        new RetryPolicy(
            COUNT.get(map),
            DELAY.get(map),
            MULTIPLIER.get(map),
            DELAY_MAX.get(map),
            JITTER.get(map)));
  }
}
