package dev.signalbox.server;

import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.Command;
import dev.signalbox.core.text.Spans;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.server.config.ServerConfig;
import dev.signalbox.server.datadir.DataDir;
import dev.signalbox.server.leader.LeaderClock;
import dev.signalbox.server.leader.NodeClock;
import dev.signalbox.server.leader.NodeSettings;
import dev.signalbox.server.log.DiskGate;
import dev.signalbox.server.log.MemberCalls;
import dev.signalbox.server.log.ratis.RatisConfig;
import dev.signalbox.server.secret.DataSources;
import dev.signalbox.server.service.Pinning;
import dev.signalbox.server.worker.Containers;
import dev.signalbox.worker.posix.BootClock;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Derives the settings of a server's log, state machine and worker from its configuration. */
record MemberSettings(ServerConfig config, DataDir dataDir, String member) {
  /** A snapshot, entries on their way and answers need the rest. */
  private static final int LIVE_PART_OF_HEAP = 3;

  RatisConfig logConfig(MemberCalls calls) throws IOException {
    long free = config.diskFreeMin().value();
    DiskGate.Limits disk =
        new DiskGate.Limits(free, Math.min(free, DiskGate.Limits.DEFAULT.hardFreeMin()));
    return new RatisConfig(
        dataDir.dir("raft"),
        dataDir.founded()
            ? RatisConfig.Membership.founder(member, "", calls)
            : RatisConfig.Membership.joiner(member, calls),
        RatisConfig.Snapshots.DEFAULT,
        disk);
  }

  NodeSettings node() {
    return new NodeSettings(
        ownWorker(),
        new NodeSettings.Limits(
            config.limits().liveRuns(),
            config.limits().jobs(),
            Runtime.getRuntime().maxMemory() / LIVE_PART_OF_HEAP),
        config.cluster().lease(),
        config.queues(),
        config.engines().defaults());
  }

  Command.RegisterWorker ownWorker() {
    List<String> labels = new ArrayList<>(List.of(Labels.SERVER));
    labels.addAll(Containers.labels(config.worker()));
    config.engines().argo().ifPresent(argo -> labels.add(Engines.ARGO));
    return new Command.RegisterWorker(new WorkerId(member), config.worker().slots(), labels);
  }

  /** Reported to the leader, which warns of differences. Values of data sources may be secret. */
  Map<String, String> shared() {
    return Map.of(
        "lease", Spans.text(config.cluster().lease().toMillis()),
        "compare-every", Integer.toString(config.cluster().compareEvery()),
        "retention", Spans.text(config.retention().toMillis()),
        "queues", config.queues().toString(),
        "datasources", config.dataSources().keySet().toString(),
        "alerts", config.alerts().keySet().toString());
  }

  Pinning pinning(DataSources sources) {
    return new Pinning(!config.listen().grpc().isLoopback(), config.engines().defaults(), sources);
  }

  static NodeClock clock() {
    return new NodeClock(
        new LeaderClock(InstantSource.system(), System::nanoTime),
        System::nanoTime,
        BootClock::nanos);
  }
}
