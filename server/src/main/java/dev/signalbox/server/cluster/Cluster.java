package dev.signalbox.server.cluster;

import dev.signalbox.api.members.v1.InputRequest;
import dev.signalbox.api.members.v1.InputResponse;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.PositionResponse;
import dev.signalbox.api.members.v1.RenewRequest;
import dev.signalbox.api.members.v1.RenewResponse;
import dev.signalbox.api.v1.Build;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.Command;
import dev.signalbox.core.state.Decision;
import dev.signalbox.server.log.Group;
import dev.signalbox.server.log.Group.Member;
import dev.signalbox.server.log.Log.Origin;
import dev.signalbox.server.replica.ClusterAdmin;
import dev.signalbox.server.replica.Forwarder;
import dev.signalbox.server.replica.Node;
import dev.signalbox.server.replica.OtherMembers;
import dev.signalbox.server.replica.RunQuery;
import dev.signalbox.server.replica.Timers;
import dev.signalbox.server.search.RunFilter;
import dev.signalbox.server.search.RunTally;
import dev.signalbox.worker.background.Uncaught;
import dev.signalbox.worker.posix.BootClock;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's part in its cluster: it stays a member under its address, keeps its own worker
 * going while the leader allows it, and answers other members.
 */
public final class Cluster implements OtherMembers {
  private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
  private static final long CALL_MS_MAX = 2_000;

  /**
   * Who this server is.
   *
   * @param worker its own, which has the member's id
   * @param address host:port, where other members reach it
   * @param seeds addresses of members to ask while it knows none
   * @param settings those that should be the same on all servers
   */
  public record Self(
      Command.RegisterWorker worker,
      Supplier<String> address,
      List<String> seeds,
      Map<String, String> settings,
      Supplier<String> uiUrl) {
    String id() {
      return worker.worker().value();
    }
  }

  private final Self self;
  private final Group group;
  private final Node node;
  private final MemberChannels channels;
  private final LeaderCalls leader;
  private final Forwarder forwarder;
  private final OtherHistories histories;
  private final InputRelay inputs;
  private final Upgrades upgrades;
  private final Conditions conditions = new Conditions();
  private final HandOver handOver;
  private final Membership membership;
  private final Administration admin;
  private volatile boolean wanted;
  private volatile boolean stopping;

  /**
   * @param blocking runs what may block
   */
  public Cluster(Self self, Group group, Node node, MemberChannels channels, Executor blocking) {
    this.self = self;
    this.group = group;
    this.node = node;
    this.channels = channels;
    this.inputs = new InputRelay(self.id(), group, node, channels, blocking);
    this.upgrades = new Upgrades(self.id(), group, node, channels);
    this.membership = new Membership(self, group, channels);
    this.handOver = new HandOver(self.id(), group, node, conditions, membership);
    this.admin = new Administration(this, node, channels, conditions);
    this.histories = new OtherHistories(self.id(), group, node, channels);
    this.leader = new LeaderCalls(self.id(), group::leader, channels, node::proposeHere, blocking);
    // Not a SecureRandom, which would slow the start of every server.
    long sender = ThreadLocalRandom.current().nextLong() ^ self.id().hashCode();
    this.forwarder = new Forwarder(sender, node::level, leader::send, Timers.on(blocking));
  }

  Group group() {
    return group;
  }

  String id() {
    return self.id();
  }

  // ---- being a member ------------------------------------------------------------------------

  /** A call with another cluster's key, or with none, was refused. */
  public void deniedTo(String method) {
    wanted |= method.equals(MembersGrpc.getRaftMethod().getFullMethodName());
  }

  /** Whether servers of another cluster take this one for a member of theirs. */
  public boolean wantedElsewhere() {
    return wanted;
  }

  public Upgrades upgrades() {
    return upgrades;
  }

  public Membership membership() {
    return membership;
  }

  Conditions conditions() {
    return conditions;
  }

  @Override
  public ClusterAdmin admin() {
    return admin;
  }

  /** Only the leader knows how all members keep up. */
  ClusterInfo described() throws IOException {
    return admin.describeAsLeader();
  }

  public FeatureLevel firstLevel() {
    return node.levels().first();
  }

  public HandOver handOver() {
    return handOver;
  }

  // ---- its worker ----------------------------------------------------------------------------

  /** Called a few times a second: asks the leader to let this member's worker go on. */
  public synchronized void keepWorking() {
    if (node.leads()) {
      conditions.tell(ownRenewal());
    } else {
      long askedNs = BootClock.nanos();
      Uncaught.watch(
          lease(ownRenewal(), 0)
              .thenAccept(lease -> lease.ifPresent(l -> node.mayWork(askedNs + l.toNanos()))));
    }
  }

  RenewRequest ownRenewal() {
    return renewal(self.worker(), Builds.OWN)
        .putAllSettings(self.settings())
        .setUiUrl(self.uiUrl().get())
        .build();
  }

  /** Returns when the leader knows. Synchronized, so that no earlier renewal arrives after it. */
  synchronized void stopTakingWork() {
    stopping = true;
    node.signOff(self.worker().worker());
    keepWorking();
  }

  /** Tells the leader that a worker which was connected here has exited. May block. */
  public void signOff(Command.RegisterWorker worker, Build build) {
    var _ = lease(renewal(worker, build).setStopping(true).build(), 0);
  }

  /**
   * Asks the leader to let a worker go on that this member tells what to do; may block.
   *
   * @param seen the newest entry of the log that the worker was told of
   * @return for how long, from before the call on; completes when this member has heard all that
   *     the leader and the worker had
   */
  public CompletionStage<Optional<Duration>> mayGoOn(
      Command.RegisterWorker worker, Build build, long seen) {
    return lease(renewal(worker, build).build(), seen);
  }

  private RenewRequest.Builder renewal(Command.RegisterWorker worker, Build build) {
    return RenewRequest.newBuilder()
        .setWorker(worker.worker().value())
        .setSlots(worker.slots())
        .setBuild(build)
        .addAllLabels(worker.labels())
        .setRefusal(node.refusalHere().orElse(""))
        .setStopping(stopping)
        .setLacksRuns(!node.knowsAll());
  }

  private CompletionStage<Optional<Duration>> lease(RenewRequest renewal, long seen) {
    RenewRequest.Builder request = renewal.toBuilder();
    Optional<Member> leader = group.leader().filter(member -> !member.id().equals(self.id()));
    RenewResponse answer = RenewResponse.getDefaultInstance();
    if (node.leads()) {
      answer = renew(request.build()).toCompletableFuture().join();
    } else if (leader.isPresent()) {
      node.takeFetched().forEach(run -> request.addFetched(run.value()));
      try {
        answer = channels.renew(leader.get().address(), request.build(), CALL_MS_MAX);
      } catch (StatusRuntimeException e) {
        LOG.debug("event=lease-not-renewed reason=\"{}\"", e.getMessage());
      }
    }
    Duration lease = Duration.ofMillis(answer.getLeaseMs());
    return lease.isZero()
        ? CompletableFuture.completedStage(Optional.empty())
        : node.awaitApplied(Math.max(seen, answer.getIndex()), lease)
            .thenApply(applied -> applied ? Optional.of(lease) : Optional.empty());
  }

  /** Takes the state's lock. The response follows when a quorum has confirmed this leader. */
  CompletionStage<RenewResponse> renew(RenewRequest request) {
    request.getFetchedList().forEach(run -> node.fetched(new RunId(run)));
    conditions.tell(request);
    WorkerId id = new WorkerId(request.getWorker());
    CompletionStage<Duration> lease =
        upgrades.report(request.getWorker(), request.getBuild())
            ? node.renew(
                new Command.RegisterWorker(id, request.getSlots(), request.getLabelsList()),
                request.getRefusal().isEmpty() && !request.getStopping())
            : CompletableFuture.completedStage(Duration.ZERO);
    if (request.getStopping()) {
      node.signOff(id);
    }
    long index = node.index();
    return lease.thenApply(
        granted ->
            RenewResponse.newBuilder().setLeaseMs(granted.toMillis()).setIndex(index).build());
  }

  @Override
  public CompletionStage<InputTaken> input(WorkerId worker, AttemptKey attempt, InputPart part) {
    return inputs.input(worker, attempt, part);
  }

  InputResponse input(InputRequest request) {
    return inputs.input(request);
  }

  // ---- runs that ended before it came --------------------------------------------------------

  @Override
  public Optional<Run> find(RunId run) {
    return histories.find(run);
  }

  @Override
  public Optional<List<RunId>> list(RunQuery query) {
    return histories.list(query);
  }

  @Override
  public boolean count(RunFilter filter, RunTally into) {
    return histories.count(filter, into);
  }

  OtherHistories histories() {
    return histories;
  }

  // ---- what the leader knows -----------------------------------------------------------------

  @Override
  public List<CompletableFuture<Decision>> propose(List<Command> commands, Origin origin) {
    return forwarder.propose(commands, origin);
  }

  List<CompletableFuture<Decision>> decide(List<Command> commands, Origin origin) {
    return node.proposeHere(commands, origin);
  }

  CompletionStage<PositionResponse> position() {
    return node.readIndex()
        .thenApply(index -> PositionResponse.newBuilder().setIndex(index).build());
  }

  @Override
  public CompletionStage<Long> readIndex() {
    return leader.readIndex(node.level().has(Feature.FORWARDED_COMMANDS));
  }

  /** Whether there is no other member. */
  public boolean alone() {
    return group.members().all().count() < 2;
  }

  /** Whether this server has been taken in. */
  public boolean isMember() {
    return group.members().find(self.id()).isPresent();
  }

  /** Whether this server knows a leader. */
  public boolean led() {
    return group.leader().isPresent();
  }

  /** Whether another member leads, and this one has caught up with it. */
  public boolean follows() {
    return isMember()
        && group.leader().filter(member -> !member.id().equals(self.id())).isPresent()
        && node.barrier().await();
  }
}
