package dev.signalbox.server;

import dev.signalbox.armada.Peers;
import dev.signalbox.core.level.BuildVersion;
import dev.signalbox.core.state.State;
import dev.signalbox.core.token.SecretSeal;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.server.access.Gate;
import dev.signalbox.server.access.ServiceLimits;
import dev.signalbox.server.armada.ArmadaPeers;
import dev.signalbox.server.armada.ArmadaServices;
import dev.signalbox.server.audit.AuditLog;
import dev.signalbox.server.backup.BackupSource;
import dev.signalbox.server.backup.Backups;
import dev.signalbox.server.cluster.Cluster;
import dev.signalbox.server.cluster.ClusterOutput;
import dev.signalbox.server.cluster.EarlierRuns;
import dev.signalbox.server.cluster.MemberBlobCalls;
import dev.signalbox.server.cluster.MemberChannels;
import dev.signalbox.server.cluster.MembersCalls;
import dev.signalbox.server.cluster.OutputReplication;
import dev.signalbox.server.cluster.SignOff;
import dev.signalbox.server.cluster.StateCheck;
import dev.signalbox.server.config.Address;
import dev.signalbox.server.config.ServerConfig;
import dev.signalbox.server.datadir.AcceptedReplay;
import dev.signalbox.server.datadir.ClusterEntry;
import dev.signalbox.server.datadir.DataDir;
import dev.signalbox.server.datadir.DataFormat;
import dev.signalbox.server.datadir.MembershipCheck;
import dev.signalbox.server.datadir.StartException;
import dev.signalbox.server.doctor.DoctorService;
import dev.signalbox.server.history.HistoryArchive;
import dev.signalbox.server.history.OpeningHistory;
import dev.signalbox.server.log.Group;
import dev.signalbox.server.log.Log;
import dev.signalbox.server.log.ratis.RatisLog;
import dev.signalbox.server.notify.Receivers;
import dev.signalbox.server.output.OutputStore;
import dev.signalbox.server.replica.HashedState;
import dev.signalbox.server.replica.Node;
import dev.signalbox.server.replica.ReadBarrier;
import dev.signalbox.server.replica.Replay;
import dev.signalbox.server.replica.ServerFacts;
import dev.signalbox.server.replica.StateApplier;
import dev.signalbox.server.replica.Timers;
import dev.signalbox.server.replica.Wakeups;
import dev.signalbox.server.runtime.Closing;
import dev.signalbox.server.runtime.CompilerPriority;
import dev.signalbox.server.runtime.SystemdService;
import dev.signalbox.server.runtime.Ticker;
import dev.signalbox.server.runtime.WarmUpThreads;
import dev.signalbox.server.secret.DataSources;
import dev.signalbox.server.secret.NamespaceSecrets;
import dev.signalbox.server.service.Services;
import dev.signalbox.server.service.SubmissionRules;
import dev.signalbox.server.session.WorkerCalls;
import dev.signalbox.server.tls.ServerTls;
import dev.signalbox.server.upkeep.IdleWatch;
import dev.signalbox.server.worker.LocalWorker;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All rooms of one server, opened in order and closed in reverse. */
final class Server implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Server.class);

  /** A member that finds no leader for so long answers with what it knows. */
  private static final long LEADER_WAIT_NS = 15_000_000_000L;

  private final ServerConfig config;
  private final DataDir dataDir;
  private final DataFormat format;
  private final SystemdService service;
  private final Closing closing = new Closing();
  private final CompletableFuture<Boolean> end = new CompletableFuture<>();
  private final long startMs = System.currentTimeMillis();
  private final Ticker ticker = new Ticker("signalbox-ticks");

  private final Wakeups wakeups = new Wakeups();
  private final ExecutorService blocking =
      Executors.newThreadPerTaskExecutor(
          WarmUpThreads.withCurrentMark(Thread.ofVirtual().name("signalbox-call-", 0).factory()));
  private final FileParts files;
  private final BackgroundWork background;
  private volatile @Nullable Throwable failure;
  private String member = "";

  private volatile String grpcAddress = "";
  private volatile String httpAddress = "";
  private volatile Supplier<ServerFacts.Web> web = () -> ServerFacts.Web.NONE;

  private Server(ServerConfig config, DataDir dataDir, SystemdService service) {
    this.service = service;
    this.files = new FileParts(config, dataDir);
    this.background = new BackgroundWork(config, dataDir, files, ticker, closing);
    this.config = config;
    this.dataDir = dataDir;
    this.format = new DataFormat(dataDir);
  }

  /** Comes back when it is ready; nothing is left behind if it cannot start. */
  static Server start(
      ServerConfig config, boolean local, SystemdService service, LocalWorker.Factory workers)
      throws IOException, DataDir.TakenException, StartException {
    DataDir dataDir = DataDir.take(config.dataDir());
    Server server = new Server(config, dataDir, service);
    server.closing.add("data directory", dataDir);
    try {
      service.status(StatusLine.opening(config, dataDir.isNew()));
      dataDir.writePid();
      server.open(local, workers);
      return server;
    } catch (IOException | RuntimeException e) {
      boolean full = dataDir.isFull();
      server.close();
      String reason = StartException.reason(e);
      if (!reason.startsWith("SB-")) {
        reason =
            full
                ? "SB-DISK-507: the disk of %s is full, and the server cannot start (%s). Free some space, and start it again"
                    .formatted(dataDir.root(), reason)
                : "SB-SERVER-500: the server cannot start: " + reason;
      }
      throw new StartException(reason, e);
    }
  }

  private void open(boolean local, LocalWorker.Factory workers) throws IOException {
    enterCluster();
    Gate gate = new Gate(ServiceLimits.DEFAULT.withFakeTasks(config.fake()));
    SecurityParts ownSecurity = new SecurityParts(config, dataDir, local);
    WebAddress address = new WebAddress(config, local);
    Listeners listeners = listen(address, ownSecurity.tls(), gate);
    OutputStore output = new OutputStore(dataDir.dir("output"));
    OpeningHistory history = openHistory();
    LocalWorker.Stores stores = stores(output, new SecretSeal(ownSecurity.secretKeys()));
    HistoryArchive archive = history.await();
    LocalWorker worker = worker(local, workers.create(config, dataDir, stores, ticker));
    StateApplier.Ports ports =
        new StateApplier.Ports(
            archive, worker.port(), MemberSettings.clock(), wakeups::wake, settings().node());
    StateApplier loop = applier(ports, archive);
    MemberChannels channels = channels();
    HashedState state = new HashedState(loop, config.cluster().compareEvery());
    RatisLog log = log(channels, state);
    Node node = new Node(loop, log, wakeups, Timers.on(blocking), () -> facts(archive, loop, log));
    closing.add("virtual threads", blocking::shutdownNow);
    Cluster cluster = new Cluster(self(listeners), log.group(), node, channels, blocking);
    node.reach(cluster);
    web = () -> address.describe(node.state().auth(), ownSecurity.tls().isOn(), httpAddress);
    var security = ownSecurity.connect(node, cluster, log.group(), channels);
    ClusterOutput outputs = outputs(cluster, node, channels, output);
    StateCheck states = stateCheck(log, channels, state);
    files.connect(member, log.group(), channels, node, archive);
    SubmissionRules rules = rules(gate, stores, worker);
    var parts = new WorkerCalls.Parts(node, cluster, outputs, rules.secrets()::open);
    ArmadaServices armada = armada(new ArmadaPeers(member, log.group(), channels));
    Backups backups = backups(parts, output, ownSecurity, log.group(), channels);
    audit(listeners, node, AuditParts.member(member, log.group(), channels));
    var doctor = new DoctorService(checked(ownSecurity, worker), node, log.group(), channels);
    var apis = new Apis(armada, backups, security, doctor);
    Services services = serve(listeners, node.barrier(), api(rules, parts, states, apis));
    worker.reportTo(node, new OutputReplication(cluster, outputs, blocking), services.submits());
    background.watch(cluster, node, loop, log.group(), listeners.metrics());
    log.start();
    MembershipCheck.refuseLocalMember(local && config.cluster().join().isEmpty(), cluster, dataDir);
    security.start(listeners.dispatcher(), closing, this::broken);
    replay(parts, loop, log, states, listeners);
    security.replayed();
    serve(listeners, gate);
    background.timers(node, archive, outputs);
    background.sendAlerts(rules.alerts(), node, listeners, blocking);
    background.fetchEarlier(new EarlierRuns(node, cluster, outputs, archive, files.upkeep()));
    ready(local, worker, node);
    closing.add("sign-off", new SignOff(cluster, node));
    endWhenIdle(local, gate, loop);
  }

  private void enterCluster() throws IOException {
    new ClusterEntry(config, dataDir, format).enter(blocking);
    member = dataDir.member();
  }

  private DoctorService.Self checked(SecurityParts security, LocalWorker worker) {
    return new DoctorService.Self(member, config, security.tls(), worker::supervisorPid);
  }

  private OpeningHistory openHistory() throws IOException {
    OpeningHistory history = new OpeningHistory(dataDir.dir("history"));
    closing.add("history", history);
    return history;
  }

  private Listeners listen(WebAddress address, ServerTls tls, Gate gate) {
    Listeners listeners = new Listeners(config.listen(), address.hostNames(), tls, gate, blocking);
    closing.add("listeners of a start that failed", listeners);
    return listeners;
  }

  private void replay(
      WorkerCalls.Parts parts,
      StateApplier loop,
      RatisLog log,
      StateCheck states,
      Listeners listeners)
      throws IOException {
    service.status(new StatusLine(parts.cluster(), log, () -> grpcAddress));
    parts.node().begin();
    background.membership(parts.cluster(), parts.outputs(), states, this::broken);
    awaitReplay(loop, parts.cluster(), listeners);
    followLevel(loop, parts.node(), log);
  }

  private void audit(Listeners listeners, Node node, AuditLog.Member self) {
    new AuditParts(config, self, node, blocking).attach(listeners, ticker, closing);
  }

  private Backups backups(
      WorkerCalls.Parts parts,
      OutputStore own,
      SecurityParts security,
      Group group,
      MemberChannels channels)
      throws IOException {
    var source =
        new BackupSource(
            parts.node(),
            parts.outputs(),
            own,
            security.secretKeys(),
            dataDir.defaultDatabase(),
            files);
    return new Backups(member, group, channels, source);
  }

  private MemberChannels channels() throws IOException {
    MemberChannels channels = new MemberChannels(dataDir.key(), blocking);
    closing.add("member channels", channels);
    return channels;
  }

  private SubmissionRules rules(Gate gate, LocalWorker.Stores stores, LocalWorker worker) {
    return new SubmissionRules(
        gate.limits(),
        stores.sources(),
        stores.secrets(),
        new Receivers(config.alerts(), System::getenv, this::uiUrl),
        worker.suspensions(),
        files,
        settings().pinning(stores.sources()));
  }

  /** The handlers that are wired apart from the services. */
  private record Apis(
      ArmadaServices armada,
      Backups backups,
      SecurityParts.Connected security,
      DoctorService doctor) {}

  private ApiParts api(SubmissionRules rules, WorkerCalls.Parts parts, StateCheck states, Apis apis)
      throws IOException {
    TokenCodec tokens = new TokenCodec(dataDir.key());
    var workers = new WorkerCalls(parts, blocking);
    ticker.every(BackgroundWork.MEMBER_ROUND_MS, workers::endSilent);
    return new ApiParts(
        Services.of(parts.node(), parts.outputs(), tokens, rules, blocking),
        apis.armada(),
        apis.backups(),
        new ApiParts.Internal(
            new MembersCalls(parts.cluster(), parts.outputs(), states, blocking),
            new MemberBlobCalls(files.blobs()),
            workers),
        apis.security(),
        apis.doctor(),
        blocking);
  }

  private Services serve(Listeners listeners, ReadBarrier barrier, ApiParts api) {
    listeners.dispatcher().readThrough(barrier);
    listeners.serve(api);
    closing.add("listeners", listeners);
    closing.add("streams of other servers", api.internal().members());
    closing.add("sessions of workers", api.internal().workers());
    return api.services();
  }

  private StateApplier applier(StateApplier.Ports ports, HistoryArchive archive)
      throws IOException {
    Replay replay = format.replay();
    AcceptedReplay.resolveIfAsked(dataDir, archive, replay.first());
    return new StateApplier(ports, replay);
  }

  private void followLevel(StateApplier loop, Node node, RatisLog log) throws IOException {
    // The first request must already see the new level, unless a full disk delays it.
    while (loop.leadingNow()
        && loop.raisesLevelAtOnce()
        && log.refusal().isEmpty()
        && !end.isDone()) {
      LockSupport.parkNanos(1_000_000);
    }
    format.follow(node, log);
    Ticker upgrades = new Ticker("signalbox-upgrades");
    closing.add("upgrades", upgrades);
    upgrades.every(BackgroundWork.MEMBER_ROUND_MS, () -> format.follow(node, log));
    closing.add("format of the data directory", () -> format.follow(node, log));
  }

  private LocalWorker.Stores stores(OutputStore output, SecretSeal seal) {
    var sources = new DataSources(config.dataSources(), seal, System::getenv);
    return new LocalWorker.Stores(output, files, sources, new NamespaceSecrets(seal));
  }

  private StateCheck stateCheck(RatisLog log, MemberChannels channels, HashedState state) {
    return new StateCheck(member, log.group(), channels, state.hashes(), this::differs);
  }

  private void endWhenIdle(boolean local, Gate gate, StateApplier loop) {
    if (!local) {
      return;
    }
    IdleWatch idle = new IdleWatch(config.localIdle(), gate, loop::busy);
    idle.every(ticker, () -> end.complete(true));
  }

  private RatisLog log(MemberChannels channels, HashedState state) throws IOException {
    RatisLog log = RatisLog.prepare(settings().logConfig(channels), state);
    closing.add("hashes of the state", state);
    closing.add("log", log);
    log.failed().thenAccept(this::broken);
    return log;
  }

  private void ready(boolean local, LocalWorker worker, Node node) throws IOException {
    announce();
    if (!local) {
      // A keeper's start is a JVM's, which would take its part of the processor from ours.
      worker.begin();
      ticker.later(CompilerPriority::lowerOrWarn, 0);
    }
    var warmUp = new WarmUp(dataDir.root(), worker.forWarmUp(), () -> node.read(State::nextRun));
    closing.add("warm-up", warmUp.start(local));
  }

  private LocalWorker worker(boolean local, LocalWorker worker) {
    closing.add("worker", worker);
    if (local) {
      // Somebody waits for the first run.
      worker.begin();
    }
    return worker;
  }

  private ArmadaServices armada(Peers peers) throws IOException {
    ArmadaServices armada = ArmadaServices.open(config.armada(), dataDir.root(), peers);
    closing.add("armada", armada);
    return armada;
  }

  private ClusterOutput outputs(
      Cluster cluster, Node node, MemberChannels channels, OutputStore own) throws IOException {
    OutputStore parts = new OutputStore(dataDir.dir("output-copies"));
    return new ClusterOutput(cluster, node, channels, own, parts);
  }

  private Cluster.Self self(Listeners listeners) {
    ServerConfig.ClusterConfig cluster = config.cluster();
    return new Cluster.Self(
        settings().ownWorker(),
        () -> cluster.advertise().orElseGet(listeners::grpcAddress).toString(),
        cluster.join().stream().map(Address::toString).toList(),
        settings().shared(),
        () -> web.get().uiUrl());
  }

  private void serve(Listeners listeners, Gate gate) throws IOException {
    listeners.await();
    grpcAddress = listeners.grpcAddress().toString();
    httpAddress = listeners.httpAddress().toString();
    gate.open();
    listeners.serving();
    closing.add("waiting readers", wakeups::close);
    closing.add("readers of other systems", listeners::wake);
  }

  private void announce() throws IOException {
    closing.add("ticks", ticker);
    dataDir.writeAddresses(grpcAddress, httpAddress);
    // First of all at the end: whoever looks for a server finds none, rather than one that is
    // leaving.
    closing.add("addresses", dataDir::forgetAddresses);
  }

  /**
   * Nobody is answered before the log has been read to its end: a reader must not see an older
   * state than the one it saw before the restart. A long log takes what it takes; a broken one, or
   * an address that is taken, ends the start.
   */
  private void awaitReplay(StateApplier loop, Cluster cluster, Listeners listeners)
      throws IOException {
    long leaderDueNs = System.nanoTime() + LEADER_WAIT_NS;
    while (!loop.leadingNow() && !cluster.follows()) {
      if (end.isDone()) {
        throw new IOException("the log cannot be read", failure);
      }
      listeners.check();
      if (cluster.isMember() && !cluster.led() && System.nanoTime() > leaderDueNs) {
        LOG.warn("event=no-leader reads=answered writes=refused");
        return;
      }
      LockSupport.parkNanos(1_000_000);
    }
    if (!config.cluster().join().isEmpty() && config.listen().tls().bootstrap().isEmpty()) {
      MembershipCheck.refuseFounder(cluster, dataDir);
    }
  }

  private MemberSettings settings() {
    return new MemberSettings(config, dataDir, member);
  }

  private ServerFacts facts(HistoryArchive archive, StateApplier loop, Log log) {
    return new ServerFacts(
        BuildVersion.TEXT,
        member,
        "local",
        startMs,
        loop.liveRuns(),
        archive.count(),
        log.appliedIndex(),
        log.leading(),
        dataDir.root().toString(),
        httpAddress,
        web.get());
  }

  /** This member's state is not that of the others: it stops, and stays so. */
  private void differs(long entry) {
    String reason =
        "SB-STATE-409: this server's state has diverged from the other servers' at or before log entry %d, so it has stopped. Its disk or memory may be faulty. Move %s away, and start it at the same address with --join to copy the state from the others"
            .formatted(entry, dataDir.root());
    try {
      dataDir.condemn(reason);
    } catch (IOException e) {
      LOG.warn("event=not-condemned", e);
    }
    broken(new IllegalStateException(reason));
  }

  private void broken(Throwable cause) {
    if (StartException.reason(cause).startsWith("SB-")) {
      LOG.error("event=log-failed action=stop reason=\"{}\"", StartException.reason(cause));
    } else {
      LOG.error("event=log-failed action=stop", cause);
    }
    failure = cause;
    end.complete(false);
  }

  String failureReason() {
    Throwable cause = failure;
    return cause == null ? "" : StartException.reason(cause);
  }

  String grpcAddress() {
    return grpcAddress;
  }

  String uiUrl() {
    return web.get().uiUrl();
  }

  String httpAddress() {
    return httpAddress;
  }

  /** Waits until the server is to end by itself; false if something is broken. */
  boolean awaitEnd() {
    return end.join();
  }

  @Override
  public void close() {
    closing.close();
  }
}
