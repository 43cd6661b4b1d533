package dev.signalbox.core.dataset;

import dev.signalbox.core.schedule.DataWindow;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The merged updates of one dataset and window that a job has not consumed.
 *
 * @param dataset empty for a scheduled time that waits for its inputs
 * @param window null if the updates have none, or the job ignores windows
 * @param updates the latest updates, oldest first; empty if the namespace's budget was full
 * @param count includes updates that are not in the list. 0 if the window has no data
 * @param causes the upstream jobs whose dataset triggers led to the updates
 * @param backfill whether all the updates are part of a backfill
 */
public record Pending(
    String dataset,
    @Nullable DataWindow window,
    List<DatasetUpdate> updates,
    long count,
    List<String> causes,
    boolean backfill) {
  private static final int UPDATES_MAX = 100;
  private static final int CAUSES_MAX = 100;

  public Pending {
    updates =
        List.copyOf(updates.subList(Math.max(0, updates.size() - UPDATES_MAX), updates.size()));
    causes = causes.stream().distinct().limit(CAUSES_MAX).toList();
  }

  public static Pending scheduled(DataWindow window) {
    return empty("", window);
  }

  public static Pending of(DatasetUpdate update, List<String> causes) {
    return new Pending(
        update.dataset(),
        update.content().window(),
        List.of(update),
        1,
        causes,
        update.producer().backfill());
  }

  public static Pending empty(String dataset, @Nullable DataWindow window) {
    return new Pending(dataset, window, List.of(), 0, List.of(), false);
  }

  public boolean isScheduled() {
    return dataset.isEmpty();
  }

  Pending merge(Pending later) {
    if (later.count == 0) {
      return this;
    }
    return new Pending(
        dataset,
        window,
        // An empty later.updates means that newer updates were counted but not stored, for lack of
        // memory. The list must end with the newest update, so drop the older ones too.
        later.updates.isEmpty()
            ? List.of()
            : Stream.concat(updates.stream(), later.updates.stream()).toList(),
        count + later.count,
        Stream.concat(later.causes.stream(), causes.stream()).toList(),
        backfill && later.backfill);
  }

  public Pending withoutWindow() {
    return in(null);
  }

  public Pending in(@Nullable DataWindow other) {
    return new Pending(dataset, other, updates, count, causes, backfill);
  }

  public Pending onlyCounted() {
    return new Pending(dataset, window, List.of(), count, causes, backfill);
  }
}
