package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.schedule.DataWindow;
import java.util.List;
import org.jspecify.annotations.Nullable;

public sealed interface DatasetRequest {
  /** Records an update. A non-empty request id makes it idempotent for a day in the dataset. */
  record Announce(Announcement content, String author, String requestId, String key)
      implements DatasetRequest {
    public Announce {
      author = Bounds.cut(author, Bounds.NAME_CHARS_MAX);
    }

    public Announce(Announcement content, String author, String requestId) {
      this(content, author, requestId, "");
    }
  }

  /**
   * Declares that the {@link Completeness#abandoned} keys of a window have no data.
   *
   * @param key empty for all of them
   */
  record DeclareEmpty(String dataset, String key, DataWindow window) implements DatasetRequest {}

  /** Forgets a dataset's updates and windows. Jobs keep their pending updates. */
  record Delete(String dataset) implements DatasetRequest {}

  /** Discards the updates that a job has not consumed. */
  record Discard(String job) implements DatasetRequest {}

  /**
   * Starts the job's runs that are blocked because an upstream run has failed.
   *
   * @param window the data window whose runs start; null for all windows
   * @param force also start the runs that wait for missing data or for unfinished runs
   */
  record Release(String job, @Nullable DataWindow window, boolean force)
      implements DatasetRequest {}

  /**
   * Accepts the result of a finished run: its failure blocks nothing, and it is not outdated.
   *
   * @param key the run's key, or empty
   * @param window the run's window, or null
   */
  record Dismiss(long run, String job, String key, @Nullable DataWindow window)
      implements DatasetRequest {}

  /**
   * Records the leader's progress in finding the periods that a job's schedule skips.
   *
   * @param afterMs the previous position of the search
   * @param untilMs the new position of the search
   */
  record RecordOffTimes(String job, int version, long afterMs, long untilMs, List<DataWindow> spans)
      implements DatasetRequest {
    public RecordOffTimes {
      spans = List.copyOf(spans);
    }
  }

  default void write(ByteWriter out) {
    out.uses(Feature.DATASETS);
    switch (this) {
      case Announce c -> {
        c.content().write(c.key().isEmpty() ? out.u8(1) : out.uses(Feature.DATASET_FACTS).u8(6));
        out.string(c.author()).string(c.requestId());
        if (!c.key().isEmpty()) {
          out.string(c.key());
        }
      }
      case Dismiss c ->
          DataWindow.write(
              c.window(),
              out.uses(Feature.DATASET_FACTS)
                  .u8(7)
                  .varint(c.run())
                  .string(c.job())
                  .string(c.key()));
      case DeclareEmpty c ->
          DataWindow.write(
              c.window(), out.uses(Feature.EMPTY_KEYS).u8(8).string(c.dataset()).string(c.key()));
      case Delete c -> out.u8(2).string(c.dataset());
      case Discard c -> out.u8(3).string(c.job());
      case Release c -> {
        DataWindow.write(c.window(), out.uses(Feature.READINESS).u8(4).string(c.job()));
        out.bool(c.force());
      }
      case RecordOffTimes c ->
          out.uses(Feature.READINESS)
              .u8(5)
              .string(c.job())
              .varint(c.version())
              .zigzag(c.afterMs())
              .zigzag(c.untilMs())
              .list(c.spans(), DataWindow::write);
    }
  }

  static DatasetRequest read(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new Announce(Announcement.read(in), in.string(), in.string());
      case 2 -> new Delete(in.string());
      case 3 -> new Discard(in.string());
      case 4 -> new Release(in.string(), DataWindow.read(in).orElse(null), in.bool());
      case 5 ->
          new RecordOffTimes(
              in.string(),
              in.count(Integer.MAX_VALUE),
              in.zigzag(),
              in.zigzag(),
              in.list(DataWindow::readPresent));
      case 6 -> new Announce(Announcement.read(in), in.string(), in.string(), in.string());
      case 7 ->
          new Dismiss(in.varint(), in.string(), in.string(), DataWindow.read(in).orElse(null));
      case 8 -> new DeclareEmpty(in.string(), in.string(), DataWindow.readPresent(in));
      default -> throw new ByteReader.MalformedException("a dataset request of kind " + kind);
    };
  }
}
