package dev.signalbox.server.ops.doctor;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.members.v1.MemberDoctorGrpc;
import dev.signalbox.api.members.v1.PingRequest;
import dev.signalbox.api.members.v1.PingResponse;
import dev.signalbox.api.v1.Check;
import dev.signalbox.api.v1.DiagnoseRequest;
import dev.signalbox.api.v1.Diagnosis;
import dev.signalbox.api.v1.DoctorGrpc;
import dev.signalbox.api.v1.ServerTime;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.openlineage.LineageOutbox;
import dev.signalbox.server.cluster.Cluster;
import dev.signalbox.server.ops.watcher.WatchedFolders;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.platform.tls.ServerTls;
import dev.signalbox.server.platform.tls.TlsDirectory;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ReadPool;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.security.auth.ExpiringTokens;
import dev.signalbox.server.store.Archiver;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.wire.doctor.ClockOffset;
import dev.signalbox.wire.doctor.ClusterChecks;
import dev.signalbox.wire.doctor.ConnectionProblem;
import dev.signalbox.wire.doctor.Probes;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Runs health checks on this server, and collects the other servers' results. Needs no leader. */
public record DoctorService(Self self, Archiver archiver, WatchedFolders folders, Cluster cluster) {
  /** Extra time to wait for another server, so that it can report its own timed-out checks. */
  private static final Duration COLLECT_MARGIN = Duration.ofSeconds(3);

  private static final Duration DESCRIBE_TIMEOUT = Duration.ofSeconds(8);

  /** This server. The pid is 0 while no supervisor is connected. */
  public record Self(
      String id,
      ServerConfig config,
      ServerTls tls,
      LongSupplier supervisorPid,
      ExpiringTokens tokens) {}

  public void register(OperationTable table) {
    table.nonBlocking(
        DoctorGrpc.getDiagnoseMethod(),
        (call, request) -> call.offload(() -> diagnose(request, table.reads(), call.client())));
    table.nonBlocking(
        DoctorGrpc.getGetTimeMethod(),
        (_, _) -> CompletableFuture.completedStage(ServerTime.newBuilder().setTime(now()).build()));
    table.blocking(
        MemberDoctorGrpc.getCheckSelfMethod(),
        (_, request) -> diagnosis(checkSelf(timeout(request), new ConcurrentSkipListMap<>())));
    table.nonBlocking(
        MemberDoctorGrpc.getPingMethod(),
        (_, _) ->
            CompletableFuture.completedStage(
                PingResponse.newBuilder().setId(self.id()).setTime(now()).build()));
  }

  private static Timestamp now() {
    return Timestamps.fromMillis(System.currentTimeMillis());
  }

  private static Diagnosis diagnosis(List<Check> checks) {
    return Diagnosis.newBuilder().addAllChecks(checks).build();
  }

  private static Duration timeout(DiagnoseRequest request) {
    if (request.getTimeoutSeconds() == 0) {
      return Checks.TIMEOUT_DEFAULT;
    }
    long seconds = request.getTimeoutSeconds();
    if (seconds < Checks.TIMEOUT_MIN.toSeconds() || seconds > Checks.TIMEOUT_MAX.toSeconds()) {
      throw new ServiceException(
          ErrorCode.REQUEST_INVALID, "timeout_seconds must be from 1 to 120");
    }
    return Duration.ofSeconds(seconds);
  }

  private Diagnosis diagnose(DiagnoseRequest request, ReadPool reads, Presence client)
      throws InterruptedException {
    Duration timeout = timeout(request);
    Probes probes = new Probes(timeout.plus(COLLECT_MARGIN));
    String busy = "Check the load and the log of the server " + self.id() + ".";
    SortedMap<String, ClockOffset> clocks = new ConcurrentSkipListMap<>();
    clocks.put(self.id(), ClockOffset.NONE);
    probes.start("server", busy, () -> checkSelf(timeout, clocks));
    for (Group.Member other : others()) {
      probes.start("server", busy, () -> collect(other, request, probes.timeout()));
    }
    List<Check> ofServers = probes.results();
    // These run last, so the leader has had time to notice a server that did not respond above.
    Probes ofCluster = new Probes(DESCRIBE_TIMEOUT);
    ofCluster.start("quorum", busy, () -> ClusterChecks.judge(cluster.admin().describe(), true));
    ofCluster.start("state", busy, () -> checkState(reads, client));
    List<Check> checks = new ArrayList<>(Checks.on("cluster", ofCluster.results()));
    checks.addAll(Checks.on("cluster", ofServers));
    checks.addAll(ClockOffset.judge(clocks));
    for (Group.Member other : others()) {
      if (!clocks.containsKey(other.id())) {
        String summary = "not checked: " + self.id() + " could not ask for its time";
        checks.add(
            Checks.on(
                other.id(), Checks.unknown("clock", summary, "Run there: timedatectl status")));
      }
    }
    return diagnosis(checks);
  }

  private List<Group.Member> others() {
    return cluster.others().group().members().except(self.id()).toList();
  }

  private List<Check> checkState(ReadPool reads, Presence client) {
    if (!cluster.replica().barrier().await()) {
      return List.of(
          Checks.unknown(
              "state",
              "tokens and waiting tasks were not checked: this server's state may be stale",
              "Check again when the cluster has a leader."));
    }
    List<Check> checks =
        new ArrayList<>(
            reads.run(
                client,
                checkpoint ->
                    StateChecks.judge(
                        cluster.replica().state(),
                        self.tokens(),
                        self.config().listen().tls().lifetime(),
                        Instant.now(),
                        checkpoint)));
    checks.addAll(CapacityChecks.judge(cluster.replica().state(), cluster.admin().describe()));
    checks.addAll(
        CertificateChecks.leftovers(
            cluster.replica().state().auth(),
            cluster.others().group().members().all().map(Group.Member::id).toList()));
    checks.addAll(
        PolicyChecks.judge(
            cluster.replica().state(),
            cluster.replica().read(state -> state.readyQueues().quotas().frozen()).all()));
    folders.check().ifPresent(checks::add);
    LineageOutbox.View outbox = cluster.replica().read(state -> state.lineageOutbox().view(1));
    if (outbox.enabled()) {
      checks.add(StateChecks.openLineage(outbox, System.currentTimeMillis()));
    }
    return checks;
  }

  private List<Check> collect(Group.Member other, DiagnoseRequest request, Duration timeout) {
    try {
      return stub(other, timeout).checkSelf(request).getChecksList();
    } catch (StatusRuntimeException e) {
      boolean old = ConnectionProblem.isUnimplemented(e);
      return List.of(
          Checks.on(
              other.id(),
              Checks.unknown(
                  "server",
                  "its disk, certificates, engines and data sources were not checked: "
                      + (old ? "it runs an earlier release" : ConnectionProblem.of(e).cause()),
                  old ? "Upgrade it." : "Run on its machine: signalbox doctor --config FILE")));
    }
  }

  private MemberDoctorGrpc.MemberDoctorBlockingStub stub(Group.Member other, Duration timeout) {
    return MemberDoctorGrpc.newBlockingStub(cluster.others().channels().awake(other.address()))
        .withDeadline(Deadline.after(timeout.toMillis(), TimeUnit.MILLISECONDS));
  }

  /** Also adds the offsets of the other servers' clocks to {@code clocks}. */
  private List<Check> checkSelf(Duration timeout, Map<String, ClockOffset> clocks)
      throws InterruptedException {
    ServerConfig config = self.config();
    Probes probes = new Probes(timeout);
    for (Group.Member other : others()) {
      probes.start("port", "Check DNS.", () -> List.of(reach(other, timeout, clocks)));
    }
    DiskChecks.start(probes, config.dataDir(), config.diskFreeMin().value());
    probes.start("certificate", "Check the disks of the certificate files.", this::checkSecurity);
    EngineChecks.startSupervisor(probes, config, self.supervisorPid());
    EngineChecks.startContainers(probes, config, true);
    new DataSourceChecks(config, true).start(probes);
    EngineChecks.startExtensions(probes, config);
    probes.start("archive", "Check the bucket, and the setting s3.endpoint.", archiver::check);
    return Checks.on(self.id(), probes.results());
  }

  private List<Check> checkSecurity() {
    ServerConfig config = self.config();
    AuthState auth = cluster.replica().state().auth();
    Optional<X509Certificate> issued = Optional.ofNullable(self.tls().certificates().get("node"));
    // Also reads the marker file, because without a leader the state may be stale.
    boolean enforced = auth.enforced() || new TlsDirectory(config.dataDir()).enforced();
    List<Check> checks = new ArrayList<>();
    checks.add(
        CertificateChecks.security(
            issued.isPresent(), enforced, CertificateChecks.exposed(config)));
    checks.addAll(CertificateChecks.check(config, issued, Instant.now()));
    return checks;
  }

  private Check reach(Group.Member other, Duration timeout, Map<String, ClockOffset> clocks) {
    String peer = other.id() + " at " + other.address();
    try {
      var stub = stub(other, timeout);
      String found = stub.ping(PingRequest.getDefaultInstance()).getId();
      if (!found.equals(other.id())) {
        return Checks.failed(
            "port",
            "the server " + found + " responds in place of " + peer,
            "Set advertise on each server to an address that leads to that server only.");
      }
      clocks.put(
          other.id(),
          ClockOffset.measure(() -> stub.ping(PingRequest.getDefaultInstance()).getTime()));
    } catch (StatusRuntimeException e) {
      if (!ConnectionProblem.isUnimplemented(e)) {
        ConnectionProblem problem = ConnectionProblem.of(e);
        return Checks.failed(
            "port", "cannot reach " + peer + ": " + problem.cause(), problem.advice());
      }
    }
    return Checks.ok("port", "reaches " + peer);
  }
}
