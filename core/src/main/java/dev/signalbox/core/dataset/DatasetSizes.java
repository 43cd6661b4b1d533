package dev.signalbox.core.dataset;

import dev.signalbox.core.budget.HeapSize;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Estimates the memory of dataset records, and charges it to their namespaces' state budgets. */
public final class DatasetSizes {
  /** The estimated size of a record, including its index entries. */
  private static final long RECORD_BYTES = 500;

  private static final long UPDATE_BYTES = 200;

  /** The estimated size of a window, including the strings of its two bounds. */
  static final long WINDOW_BYTES = 250;

  private static final long SERIES_BYTES = 100;

  private DatasetSizes() {}

  /** Charges the difference; null is no record. {@link PendingBudget} charges pending updates. */
  static void charge(
      StateBudget budget, @Nullable DatasetRecord before, @Nullable DatasetRecord after) {
    if (before != null) {
      charge(budget, before, -1);
    }
    if (after != null) {
      charge(budget, after, 1);
    }
  }

  private static void charge(StateBudget budget, DatasetRecord record, int sign) {
    StateKind kind = record instanceof Inbox ? StateKind.PENDING_UPDATES : StateKind.DATASETS;
    budget.charge(owner(record), kind, sign * of(record), record instanceof Dataset ? sign : 0);
  }

  /** The full name of the job or dataset that the record is charged to. */
  public static String owner(DatasetRecord record) {
    return switch (record) {
      case Freshness limit -> limit.job();
      case Hold hold -> hold.job();
      case Dataset _,
          Inbox _,
          ReportedUse _,
          OffTimes _,
          Profile _,
          Parts _,
          ScheduleChange _,
          Forgotten _,
          FormerInputs _,
          FormerSchedule _,
          DeletedDataset _,
          UnregisteredJob _,
          DeferredKeys _ ->
          record.name();
    };
  }

  public static long of(DatasetRecord record) {
    return RECORD_BYTES
        + HeapSize.of(record.name())
        + switch (record) {
          case Dataset dataset ->
              of(dataset.coverage()) + dataset.updates().stream().mapToLong(DatasetSizes::of).sum();
          case Inbox inbox ->
              HeapSize.of(inbox.notice())
                  + of(inbox.runs().windows())
                  + WINDOW_BYTES * (inbox.runs().started().size() + inbox.alerted().size());
          case Freshness limit -> HeapSize.of(limit.job());
          case ReportedUse use ->
              RECORD_BYTES * (use.use().reads().size() + use.use().produces().size());
          case Hold hold -> WINDOW_BYTES + of(hold.repaired());
          case Parts parts -> SERIES_BYTES * parts.coverage().series().size() + parts.log().bytes();
          case ScheduleChange _ -> WINDOW_BYTES;
          case Forgotten _, DeletedDataset _, FormerSchedule _ -> 0;
          case FormerInputs former -> UPDATE_BYTES * former.inputs().size();
          case UnregisteredJob job -> HeapSize.of(job.datasets());
          case DeferredKeys change -> HeapSize.of(change.keys());
          case OffTimes times -> WINDOW_BYTES * times.spans().size();
          case Profile profile -> 2 * profile.bytes() + RECORD_BYTES * profile.history().size();
        };
  }

  private static long of(Coverage coverage) {
    return WINDOW_BYTES * coverage.series().size();
  }

  public static long of(DatasetUpdate update) {
    var by = update.producer();
    return UPDATE_BYTES
        + (update.content().window() == null ? 0 : WINDOW_BYTES)
        + HeapSize.of(update.content().fields())
        + HeapSize.of(List.of(update.dataset(), by.requestId()));
  }
}
