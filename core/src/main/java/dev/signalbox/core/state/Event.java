package dev.signalbox.core.state;

import dev.signalbox.core.value.TimeZoneRules;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.auth.AuthRecord;
import dev.signalbox.core.dataset.DatasetRecord;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.openlineage.OutboxChange;
import dev.signalbox.core.queue.Capabilities;
import dev.signalbox.core.queue.StoredOutput;
import dev.signalbox.core.queue.WorkerPolicy;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.validation.DefaultEngines;
import java.util.List;

/** What has changed. Applying events is the only way in which state changes. */
public sealed interface Event {
  record OfRun(RunEvent event) implements Event {}

  record WorkerRegistered(WorkerId worker, int slots, List<String> labels) implements Event {}

  record WorkerLost(WorkerId worker) implements Event {}

  /** Times that are shown are so far ahead of the time of entries. */
  record ClockSet(long aheadMs) implements Event {}

  /** Concurrency 0: the queue goes with its last run. */
  record QueueConfigured(String name, int concurrency, boolean own) implements Event {}

  record EnginesConfigured(DefaultEngines engines) implements Event {}

  /** From now on it has so many turns for each one of a namespace that weighs 1. */
  record NamespaceWeighed(String name, int weight) implements Event {}

  /** Kept jobs are like this now; those of these names are gone. */
  record JobsChanged(List<RegisteredJob> jobs, List<String> gone) implements Event {}

  /** These ticks of the job's schedule come next, and no other up to this time. */
  record TicksFound(String job, List<Tick> ticks, long untilMs) implements Event {}

  /** The job's next tick has begun this run, or is over without one if 0. */
  record TickDecided(String job, long run) implements Event {}

  /** The job's next tick is due, and waits for the data of others. */
  record TickWaits(String job, long deadlineMs) implements Event {}

  /** It has waited beyond the deadline that its run would have. */
  record TickLate(String job, String why) implements Event {}

  /** A newer run has replaced the run for this scheduled time, so no job waits for it. */
  record TickReplaced(String job, long timeMs) implements Event {}

  /** None of the job's scheduled times up to now will run. */
  record TicksSkipped(String job) implements Event {}

  record TimeZoneSet(TimeZoneRules zone) implements Event {}

  record BackfillBegun(BackfillOrder order) implements Event {}

  record BackfillChanged(long backfill, Backfill.Action action) implements Event {}

  /** The next tick of the backfill has begun this run. */
  record BackfillRan(long backfill, long run) implements Event {}

  /** A secret or a variable of a namespace is like this now. */
  record ValueShared(SharedValue value) implements Event {}

  record ValueGone(SharedValue value) implements Event {}

  record AuthChanged(List<AuthRecord> removed, List<AuthRecord> added) implements Event {}

  /** People are to be told this from now on. */
  record AlertsChanged(Alerts alerts) implements Event {}

  /** Request ids that have been remembered for long enough at this time are forgotten. */
  record RequestsForgotten(long nowMs) implements Event {}

  record LevelRaised(FeatureLevel level) implements Event {}

  record CapabilitiesChanged(WorkerId worker, Capabilities capabilities) implements Event {}

  record OutputExpired(StoredOutput.Expiry expiry) implements Event {}

  record PolicyChanged(WorkerPolicy policy) implements Event {}

  /** A negative size deletes the pool. */
  record PoolConfigured(String name, int slots) implements Event {}

  record TaskStateStored(TaskStates.Stored state) implements Event {}

  /** A note was added, or deleted if its text is empty. */
  record NoteChanged(RunNote note) implements Event {}

  record DatasetsChanged(DatasetRecord record, boolean removed) implements Event {}

  /** A request that is not a submission has had this result, and is stored under the key. */
  record RequestRecorded(String id, String key, long result, long bodyHash) implements Event {}

  record LineageOutboxChanged(OutboxChange change) implements Event {}
}
