package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.ChangeServiceGrpc;
import dev.signalbox.api.v1.Changes;
import dev.signalbox.api.v1.WatchChangesRequest;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.replica.ChangeLog;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.raft.replica.StateChange;
import dev.signalbox.server.raft.replica.StateChange.Topic;
import dev.signalbox.server.raft.replica.Wakeups;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.CallContext;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunMessages;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Streams the changes of the cluster that a caller may see. */
public record ChangeService(ReplicatedState replica) {
  static final int RUNS_MAX = 500;
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration HEARTBEAT = Duration.ofMillis(2_500);

  public void register(OperationTable table) {
    table.streaming(ChangeServiceGrpc.getWatchMethod(), this::watch);
  }

  void watch(CallContext call, WatchChangesRequest request, Handler.Sink<Changes> out)
      throws InterruptedException {
    if (request.getAfter() < 0) {
      throw ApiErrors.badRequest("after must be the index of an earlier message, or 0");
    }
    try (Wakeups.Waiter waiter = replica.wakeups().listen();
        ChangeLog.Reader reader = replica.changes().open(waiter)) {
      call.client().wakeOnDisconnect(waiter);
      long index = request.getAfter() == 0 ? replica.changes().index() : request.getAfter();
      long heartbeatNs = System.nanoTime();
      while (!call.client().left()) {
        boolean due = System.nanoTime() - heartbeatNs >= 0;
        Changes changes = next(call.caller(), reader, index);
        index = changes.getIndex();
        if (due || changes.getReset() || changes.getRunsCount() + changes.getTopicsCount() > 0) {
          if (!out.put(changes) || request.getOnce()) {
            return;
          }
          heartbeatNs = System.nanoTime() + HEARTBEAT.toNanos();
        }
        // Always pause, or changes that the caller cannot see could keep this thread busy.
        Thread.sleep(PAUSE);
        waiter.await(Duration.ofNanos(heartbeatNs - System.nanoTime()));
        if (replica.wakeups().closed()) {
          throw new ServiceException(
              ErrorCode.SERVER_UNAVAILABLE,
              "this server is stopping; watch again with the last index");
        }
      }
    }
  }

  /** The changes after a log index. The returned index decreases only if {@code reset} is set. */
  private Changes next(Caller caller, ChangeLog.Reader reader, long after) {
    // A stream is long-lived, so catch up with the leader again for each message.
    boolean fresh = replica.barrier().await();
    // An index ahead of an up-to-date server dates from before a restore from a backup.
    boolean otherLog = fresh && after > replica.changes().index();
    ChangeLog.Slice slice = reader.after(after);
    return visible(caller, slice.changes())
        .setIndex(otherLog ? slice.index() : Math.max(after, slice.index()))
        .setReset(otherLog || !slice.complete())
        .setStale(!fresh)
        .setTime(RunMessages.time(System.currentTimeMillis()))
        .build();
  }

  static Changes.Builder visible(Caller caller, List<StateChange> changes) {
    Changes.Builder message = Changes.newBuilder();
    Set<RunId> listed = new HashSet<>();
    Set<Topic> topics = EnumSet.noneOf(Topic.class);
    for (StateChange change : changes.reversed()) {
      switch (change) {
        case StateChange.OfTopic(long _, String name, Topic topic) -> {
          Role role = topic == Topic.AUTH ? Role.ADMIN : Role.VIEWER;
          if (name.equals(StateChange.SHARED) || Roles.has(caller, role, name)) {
            topics.add(topic);
          }
        }
        case StateChange.OfRun run -> {
          if (!message.getMoreRuns() && Roles.sees(caller, run.name()) && listed.add(run.run())) {
            add(message, run);
          }
        }
      }
    }
    topics.forEach(topic -> message.addTopics(topic.name().toLowerCase(Locale.ROOT)));
    return message;
  }

  private static void add(Changes.Builder message, StateChange.OfRun run) {
    if (message.getRunsCount() == RUNS_MAX) {
      message.setMoreRuns(true);
    } else {
      message.addRuns(
          Changes.RunChange.newBuilder()
              .setId(run.run().toString())
              .setName(run.name())
              .setState(run.state().name()));
    }
  }
}
