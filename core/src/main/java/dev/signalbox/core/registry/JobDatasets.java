package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;

/**
 * A job's dataset settings. All names include the namespace.
 *
 * @param trigger the datasets whose updates start the job
 * @param byWindow whether the trigger matches updates by their windows
 * @param after the datasets that scheduled runs wait for
 */
public record JobDatasets(
    DatasetCondition trigger, boolean byWindow, List<String> after, List<MaxAge> freshness) {
  public static final JobDatasets NONE =
      new JobDatasets(DatasetCondition.NONE, true, List.of(), List.of());

  public record MaxAge(String dataset, long ageMs) {}

  public JobDatasets {
    after = List.copyOf(after);
    freshness = List.copyOf(freshness);
  }

  void write(ByteWriter out) {
    trigger.write(out);
    out.bool(byWindow)
        .strings(after, after.size())
        .list(freshness, (limit, to) -> to.string(limit.dataset()).varint(limit.ageMs()));
  }

  static JobDatasets read(ByteReader in) {
    return new JobDatasets(
        DatasetCondition.read(in, 0),
        in.bool(),
        in.strings(),
        in.list(from -> new MaxAge(from.string(), from.varint())));
  }
}
