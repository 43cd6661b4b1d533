package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.schedule.DataWindow;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What has been written for each window (adr 54). There are three uses:
 *
 * <ul>
 *   <li>A whole dataset, by all its writers and keys. {@code key} and {@code job} are empty.
 *   <li>The share of one writer and key. For an update from outside, {@code job} is empty.
 *   <li>The runs of a job that has inputs, for one key. {@code dataset} is empty.
 * </ul>
 *
 * @param whole the last part without a window
 * @param version the highest of all parts. For a job's key, its last run, since feature level 7
 */
public record Parts(
    String dataset,
    String key,
    String job,
    Coverage coverage,
    PartLog log,
    @Nullable Part whole,
    long version)
    implements DatasetRecord {
  static final int KIND = 13;

  public static Parts empty(String dataset, String key, String job) {
    return new Parts(dataset, key, job, Coverage.NONE, PartLog.NONE, null, 0);
  }

  /** Packs a whole history at once, for benchmarks. Its windows must form one series. */
  public static Parts of(String dataset, String key, String job, List<Part> parts) {
    var series = new Coverage.Series(PartLog.windowOf(parts.getFirst()), parts.size());
    var coverage = new Coverage(List.of(series), 0);
    long version = parts.stream().mapToLong(Part::version).max().orElse(0);
    return new Parts(dataset, key, job, coverage, PartLog.of(parts), null, version);
  }

  @Override
  public String name() {
    return dataset.isEmpty() ? job : dataset;
  }

  /** The parts that overlap the window, earliest first. */
  public List<Part> overlapping(DataWindow window) {
    return log.overlapping(window).toList();
  }

  boolean isOutdated() {
    return log.hasOutdated() || (whole != null && whole.outdated());
  }

  /** Whether the window had parts that are older than all in the log. */
  boolean hasDropped(DataWindow window) {
    return window.tick().fromMs() < log.startMs()
        && coverage.overlaps(window)
        && coverage
            .first()
            .orElseThrow()
            .endsBefore(PartLog.windowOf(log.all().findFirst().orElseThrow()));
  }

  /** The part of exactly this window. */
  public Optional<Part> at(@Nullable DataWindow window) {
    return window == null
        ? Optional.ofNullable(whole)
        : log.overlapping(window)
            .filter(each -> window.matches(PartLog.windowOf(each)))
            .findFirst();
  }

  public Parts with(Part part, long timeMs, RecordingRules rules) {
    boolean windowed = part.window() != null;
    return new Parts(
        dataset,
        key,
        job,
        coverage.with(part.window(), timeMs, rules.seriesMax()),
        windowed ? log.with(part) : log,
        windowed ? whole : part,
        Math.max(version, part.version()));
  }

  public Parts with(PartLog other, @Nullable Part otherWhole) {
    return new Parts(dataset, key, job, coverage, other, otherWhole, version);
  }

  public Parts with(Coverage other) {
    return new Parts(dataset, key, job, other, log, whole, version);
  }

  Parts usedBy(long run) {
    return new Parts(dataset, key, job, coverage, log, whole, Math.max(version, run));
  }

  Parts ofJob(String other) {
    return new Parts(dataset, key, other, coverage, log, whole, version);
  }

  void write(ByteWriter out) {
    coverage.write(out.u8(KIND).string(dataset).string(key).string(job));
    log.write(out);
    out.bool(whole != null);
    if (whole != null) {
      whole.write(out);
    }
    out.varint(version);
  }

  static Parts read(ByteReader in) {
    return new Parts(
        in.word(),
        in.string(),
        in.word(),
        Coverage.read(in),
        PartLog.read(in),
        in.bool() ? Part.read(in) : null,
        in.varint());
  }
}
