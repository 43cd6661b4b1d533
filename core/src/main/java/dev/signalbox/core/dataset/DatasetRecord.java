package dev.signalbox.core.dataset;

/** An immutable part of {@link Datasets}, which is replaced as a whole. */
public sealed interface DatasetRecord
    permits Dataset,
        Inbox,
        Freshness,
        ReportedUse,
        Hold,
        OffTimes,
        Profile,
        Parts,
        ScheduleChange,
        Forgotten,
        FormerInputs,
        FormerSchedule,
        DeletedDataset,
        UnregisteredJob,
        DeferredKeys {
  /** The full name of the dataset or job that it is about. */
  String name();
}
