package dev.signalbox.core.dataset;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.run.RunDetails;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A run that pending updates ask for.
 *
 * @param window null if the updates have none
 * @param required the datasets that take part in it
 * @param missing those that it still waits for; empty if it can start
 */
public record Match(@Nullable DataWindow window, List<String> required, List<String> missing) {
  /** Leaves room below the limit of one value. */
  private static final int JSON_BYTES_MAX = Bounds.VALUE_BYTES_MAX - 4_096;

  /**
   * The run for each pending entry, computed lazily. Several entries can ask for the same window.
   */
  public static Stream<Match> all(Inbox inbox, DatasetCondition trigger, Datasets datasets) {
    List<String> withoutWindow =
        inbox.pending().stream()
            .filter(each -> each.window() == null)
            .map(Pending::dataset)
            .toList();
    Match merged = new Match(null, trigger.datasets(), trigger.missing(withoutWindow::contains));
    Map<String, DatasetCondition> needs = new TreeMap<>();
    // The merged run comes first, because a run for one window would consume its updates.
    return Stream.concat(
        Stream.ofNullable(withoutWindow.isEmpty() ? null : merged),
        inbox.pending().stream()
            .flatMap(
                each ->
                    Optional.ofNullable(each.window())
                        .map(
                            window ->
                                of(
                                    each.dataset(),
                                    window,
                                    needs.computeIfAbsent(each.dataset(), trigger::through),
                                    datasets))
                        .stream()));
  }

  /** The run has the longest window of its datasets, so hourly updates add up to a daily one. */
  private static Match of(
      String updated, DataWindow own, DatasetCondition need, Datasets datasets) {
    List<String> required = need.datasets();
    DataWindow window =
        required.stream()
            .map(name -> name.equals(updated) ? own : datasets.coverage(name).widen(own))
            .max(Comparator.comparingLong(DataWindow::lengthMs))
            .orElse(own);
    return new Match(
        window,
        required,
        need.missing(
            name ->
                (name.equals(updated) && window.equals(own))
                    || datasets.coverage(name).covers(window)));
  }

  public boolean consumes(Pending pending) {
    DataWindow other = pending.window();
    return other == null
        ? required.contains(pending.dataset())
        : (window != null
            && window.includes(other)
            && (required.contains(pending.dataset()) || other.includes(window)));
  }

  public RunDetails.Updates updates(Inbox inbox) {
    List<Pending> consumed = inbox.pending().stream().filter(this::consumes).toList();
    List<DatasetUpdate> updates =
        consumed.stream()
            .flatMap(each -> each.updates().stream())
            .sorted(Comparator.comparingLong(DatasetUpdate::timeMs))
            .toList();
    List<String> items = new ArrayList<>();
    long bytes = 0;
    for (DatasetUpdate update : updates.reversed()) {
      String item = update.json();
      bytes += Bounds.bytes(item) + 1L;
      if (bytes > JSON_BYTES_MAX) {
        break;
      }
      items.add(item);
    }
    return new RunDetails.Updates(
        "[" + String.join(",", items.reversed()) + "]",
        consumed.stream().mapToLong(Pending::count).sum() - items.size(),
        Stream.concat(
                Stream.of(inbox.name()), consumed.stream().flatMap(each -> each.causes().stream()))
            .distinct()
            .toList());
  }
}
