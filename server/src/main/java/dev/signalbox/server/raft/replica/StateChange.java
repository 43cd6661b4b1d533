package dev.signalbox.server.raft.replica;

import dev.signalbox.core.access.ValueEvent;
import dev.signalbox.core.alert.AlertsChanged;
import dev.signalbox.core.auth.ApiToken;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.failure.FailuresChanged;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.machine.ClusterEvent;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.note.NoteChanged;
import dev.signalbox.core.queue.QueueEvent;
import dev.signalbox.core.registry.RegistryEvent;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.schedule.ScheduleEvent;
import dev.signalbox.core.setting.Setting;
import dev.signalbox.core.setting.SettingsChanged;
import dev.signalbox.core.state.State;
import dev.signalbox.core.taskstate.TaskStateStored;
import java.util.ArrayList;
import java.util.List;

/** A change that clients can see. It holds no run or job, so that it is small. */
public sealed interface StateChange {
  /** The {@link #name} of changes that a user with a role in any namespace may see. */
  String SHARED = "";

  /** The name for changes that are visible only with a role in all namespaces. */
  String CLUSTER_WIDE = Grants.EVERY + "/";

  /** The log entry that made the change. */
  long index();

  /** The changed object's full name. Its namespace decides who may see the change. */
  String name();

  record OfRun(long index, String name, RunId run, RunState state) implements StateChange {}

  record OfTopic(long index, String name, Topic topic) implements StateChange {}

  /** The kinds of changed objects other than runs. */
  enum Topic {
    JOBS,
    BACKFILLS,
    QUEUES,
    CLUSTER,
    VALUES,
    AUTH,
    DATASETS,
    NOTES
  }

  /** The changes of the entry that the state has just applied. */
  static List<StateChange> of(State state, List<Decision> decisions) {
    Collector collector = new Collector(state, new ArrayList<>());
    for (Decision decision : decisions) {
      if (decision instanceof Decision.Accepted accepted) {
        collector.add(accepted);
      }
    }
    return collector.changes();
  }

  record Collector(State state, List<StateChange> changes) {
    private void add(Decision.Accepted accepted) {
      RunId last = null;
      for (Event event : accepted.events()) {
        if (!(event instanceof Event.OfRun(RunEvent ofRun))) {
          add(event);
        } else if (!ofRun.run().equals(last)) {
          last = ofRun.run();
          if (ofRun instanceof RunEvent.RunSubmitted(Run submitted)) {
            add(submitted);
          } else {
            // A run that is no longer in the state is reported through accepted.ended().
            state.run(last).ifPresent(this::add);
          }
        }
      }
      for (Run run : accepted.ended()) {
        add(run);
        if (run.submission().origin().backfill() > 0) {
          add(Topic.BACKFILLS, run.spec().name());
        }
      }
    }

    private void add(Event event) {
      switch (event) {
        case RegistryEvent.JobsChanged e -> {
          e.jobs().forEach(job -> add(Topic.JOBS, job.name()));
          e.gone().forEach(job -> add(Topic.JOBS, job));
          e.gone().forEach(job -> add(Topic.BACKFILLS, job));
        }
        case ScheduleEvent.TickDecided e -> add(Topic.JOBS, e.job());
        case ScheduleEvent.TickQueued e -> add(Topic.JOBS, e.job());
        case ScheduleEvent.TickWaits e -> add(Topic.JOBS, e.job());
        case RegistryEvent.TicksSkipped e -> add(Topic.JOBS, e.job());
        case RegistryEvent.ScheduleMoved e -> add(Topic.JOBS, e.job());
        case RegistryEvent.TickReplaced e -> add(Topic.JOBS, e.job());
        case ScheduleEvent.TickLate e -> add(Topic.JOBS, e.job());
        case ScheduleEvent.BackfillBegun e -> add(Topic.BACKFILLS, e.order().job());
        case ScheduleEvent.BackfillChanged e -> addBackfill(e.backfill());
        case ScheduleEvent.BackfillRan e -> addBackfill(e.backfill());
        case QueueEvent.QueueConfigured e ->
            add(Topic.QUEUES, e.name().equals(JobSpec.QUEUE_DEFAULT) ? SHARED : e.name());
        case QueueEvent.PoolConfigured e -> add(Topic.QUEUES, e.name());
        case TaskStateStored e -> add(Topic.JOBS, e.state().key().job());
        case DatasetsChanged e -> add(Topic.DATASETS, e.record().name());
        // The run, note or dataset that has caused it is reported.
        case FailuresChanged _ -> {}
        case NoteChanged e -> add(Topic.NOTES, e.note().job());
        case QueueEvent.NamespaceWeighed e -> add(Topic.QUEUES, e.name() + "/");
        case ValueEvent.ValueShared e -> add(Topic.VALUES, e.value().name());
        case ValueEvent.ValueGone e -> add(Topic.VALUES, e.value().name());
        case SettingsChanged e -> {
          e.removed().forEach(this::add);
          e.added().forEach(this::add);
        }
        case QueueEvent.WorkerRegistered _,
            QueueEvent.WorkerLost _,
            QueueEvent.EnginesConfigured _,
            ClusterEvent.LevelRaised _,
            QueueEvent.CapabilitiesChanged _,
            QueueEvent.ServerForgotten _,
            QueueEvent.OutputExpired _,
            QueueEvent.PolicyChanged _ ->
            add(Topic.CLUSTER, SHARED);
        case AlertsChanged _ -> add(Topic.CLUSTER, CLUSTER_WIDE);
        default -> {}
      }
    }

    private void add(Setting record) {
      add(Topic.AUTH, CLUSTER_WIDE);
      if (record instanceof ApiToken token) {
        token.holder().grants().roles().keySet().forEach(each -> add(Topic.AUTH, each + "/"));
      } else if (record instanceof NamespacePolicy policy) {
        add(Topic.AUTH, policy.namespace() + "/");
      }
    }

    private void add(Run run) {
      changes.add(new OfRun(state.index(), run.spec().name(), run.id(), run.state()));
    }

    private void add(Topic topic, String name) {
      changes.add(new OfTopic(state.index(), name, topic));
    }

    private void addBackfill(long number) {
      state.backfills().get(number).ifPresent(each -> add(Topic.BACKFILLS, each.order().job()));
    }
  }
}
