package dev.signalbox.server.cluster;

import dev.signalbox.api.members.v1.AdmitRequest;
import dev.signalbox.api.members.v1.DescribeRequest;
import dev.signalbox.api.members.v1.InputRequest;
import dev.signalbox.api.members.v1.InputResponse;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.PositionRequest;
import dev.signalbox.api.members.v1.RemoveRequest;
import dev.signalbox.api.members.v1.RenewRequest;
import dev.signalbox.api.members.v1.RenewResponse;
import dev.signalbox.api.v1.Build;
import dev.signalbox.api.v1.ClusterInfo;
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
import dev.signalbox.server.log.Group.Members;
import dev.signalbox.server.log.Log.Origin;
import dev.signalbox.server.replica.Node;
import dev.signalbox.server.replica.OtherMembers;
import dev.signalbox.server.replica.RunQuery;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's part in its cluster: it stays a member under its address, keeps its own worker
 * going while the leader allows it, and answers other members.
 */
public final class Cluster implements OtherMembers {
  private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
  private static final long CALL_MS_MAX = 2_000;

  private static final int ATTEMPTS_TOLD_MAX = 100;

  /** A newcomer has read the whole log before it is in. */
  private static final long CHANGE_MS_MAX = 60_000;

  /**
   * Who this server is.
   *
   * @param worker its own, which has the member's id
   * @param address host:port, where other members reach it
   * @param lease how long its worker goes on without the leader
   * @param seeds addresses of members to ask while it knows none
   */
  public record Self(
      Command.RegisterWorker worker, Supplier<String> address, Duration lease, List<String> seeds) {
    String id() {
      return worker.worker().value();
    }
  }

  private final Self self;
  private final Group group;
  private final Node node;
  private final MemberChannels channels;
  private final LeaderCalls leader;
  private final OtherHistories histories;
  private final InputRelay inputs;
  private final Upgrades upgrades;
  private final Conditions conditions = new Conditions();
  private final HandOver handOver;
  private volatile boolean wanted;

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
    this.handOver = new HandOver(self.id(), group, node, conditions);
    this.histories = new OtherHistories(self.id(), group, node, channels);
    this.leader = new LeaderCalls(self.id(), group::leader, channels, node::proposeHere, blocking);
  }

  Group group() {
    return group;
  }

  String id() {
    return self.id();
  }

  // ---- being a member ------------------------------------------------------------------------

  /** Called every second or so: asks to be taken in, or tells the others a new address. */
  public void stayMember() throws IOException, InterruptedException {
    Members members = group.members();
    Optional<Member> known = members.find(self.id());
    boolean alone = members.all().count() == 1 && known.isPresent();
    if (alone || known.filter(m -> m.address().equals(self.address().get())).isPresent()) {
      return;
    }
    if (node.leads()) {
      admit(self.id(), self.address().get());
      return;
    }
    List<String> addresses = new ArrayList<>(self.seeds());
    members.all().map(Member::address).filter(a -> !a.isEmpty()).forEach(addresses::add);
    AdmitRequest request =
        AdmitRequest.newBuilder()
            .setBuild(Builds.OWN)
            .setId(self.id())
            .setAddress(self.address().get())
            .build();
    for (String address : addresses) {
      try {
        channels.member(address, CHANGE_MS_MAX).admit(request);
        LOG.info("event=member id={} address={}", self.id(), self.address().get());
        return;
      } catch (StatusRuntimeException e) {
        LOG.info("event=not-admitted by={} reason=\"{}\"", address, e.getMessage());
      }
    }
  }

  /** Takes a member in. Whoever is asked passes it on to the leader. */
  void admit(String id, String address) throws IOException, InterruptedException {
    Optional<Member> leader = group.leader();
    if (leader.isEmpty()) {
      throw new IOException("no member leads");
    }
    if (!leader.get().id().equals(self.id())) {
      AdmitRequest request =
          AdmitRequest.newBuilder().setBuild(Builds.OWN).setId(id).setAddress(address).build();
      channels.member(leader.get().address(), CHANGE_MS_MAX).admit(request);
      return;
    }
    Member newcomer = new Member(id, address);
    Members now = named(group.members());
    Optional<Member> known = now.find(id);
    if (known.filter(newcomer::equals).isPresent()) {
      return;
    }
    if (known.isPresent()) {
      // Ratis keeps the address with which a member came, so it goes and comes again.
      change(Voters.without(now, known.get()));
    }
    Optional<Member> before =
        now.all().filter(each -> each.address().equals(address) && !each.id().equals(id)).findAny();
    if (before.filter(each -> each.id().equals(self.id())).isPresent()) {
      throw new IOException(
          "that is the address of " + self.id() + ", which leads; use --advertise");
    }
    if (before.isPresent()) {
      // Its directory is lost, or it would be there itself.
      now = Voters.without(now, before.get());
      LOG.info("event=replaced id={} by={}", before.get().id(), id);
    }
    change(Voters.with(now, newcomer));
    LOG.info("event=admitted id={} address={}", id, address);
  }

  /**
   * Lets go of a member that is gone for good. Whoever is asked passes it on to the leader.
   *
   * @return why not; empty if it was done
   */
  @Override
  public Optional<String> remove(String id) {
    Optional<Member> leads = group.leader();
    try {
      if (leads.isEmpty()) {
        return Optional.of("SB-CLUSTER-503: no server leads, so the cluster cannot be changed now");
      }
      return leads.get().id().equals(self.id())
          ? removeHere(id)
          : Optional.of(
                  channels
                      .member(leads.get().address(), CHANGE_MS_MAX)
                      .remove(RemoveRequest.newBuilder().setId(id).build())
                      .getRefusal())
              .filter(refusal -> !refusal.isEmpty());
    } catch (IOException | StatusRuntimeException e) {
      return Optional.of("SB-CLUSTER-503: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("SB-CLUSTER-503: this server stops");
    }
  }

  Optional<String> removeHere(String id) throws IOException, InterruptedException {
    Members now = named(group.members());
    Optional<Member> gone = now.find(id);
    if (gone.isEmpty()) {
      String all = now.all().map(Member::id).collect(Collectors.joining(", "));
      return Optional.of("SB-CLUSTER-404: there is no server " + id + "; there are " + all);
    }
    if (!ClusterDescription.silent(id, group.progress())) {
      return Optional.of(
          "SB-CLUSTER-409: " + id + " answers; stop it, and remove it some seconds later");
    }
    change(Voters.after(now, gone.get(), self.id()));
    LOG.info("event=removed id={}", id);
    return Optional.empty();
  }

  private void change(Members members) throws IOException, InterruptedException {
    try {
      group.change(members).toCompletableFuture().get(CHANGE_MS_MAX, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the group could not be changed: " + e.getCause(), e);
    }
  }

  /** A server that was alone had no need of an address. */
  private Members named(Members members) {
    Member me = new Member(self.id(), self.address().get());
    return members.find(self.id()).isPresent() ? Voters.with(members, me) : members;
  }

  /** A call with another cluster's key, or with none, was refused. */
  void deniedTo(String method) {
    wanted |= method.equals(MembersGrpc.getRaftMethod().getFullMethodName());
  }

  /** Whether servers of another cluster take this one for a member of theirs. */
  public boolean wantedElsewhere() {
    return wanted;
  }

  public Upgrades upgrades() {
    return upgrades;
  }

  @Override
  public Optional<String> finalizeUpgrade() {
    return upgrades.finalizeUpgrade();
  }

  FeatureLevel firstLevel() {
    return node.levels().first();
  }

  public HandOver handOver() {
    return handOver;
  }

  // ---- its worker ----------------------------------------------------------------------------

  /** Called a few times a second: asks the leader to let this member's worker go on. */
  public void keepWorking() {
    if (!node.leads()) {
      long askedNs = System.nanoTime();
      var _ =
          mayGoOn(self.worker(), Builds.OWN, 0)
              .thenAccept(lease -> lease.ifPresent(l -> node.mayWork(askedNs + l.toNanos())));
    }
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
    RenewRequest.Builder request =
        RenewRequest.newBuilder()
            .setWorker(worker.worker().value())
            .setSlots(worker.slots())
            .setBuild(build)
            .addAllLabels(worker.labels())
            .setRefusal(node.refusalHere().orElse(""))
            .setLacksRuns(!node.knowsAll());
    Optional<Member> leader = group.leader().filter(member -> !member.id().equals(self.id()));
    RenewResponse answer = RenewResponse.getDefaultInstance();
    if (node.leads()) {
      answer = renew(request.build());
    } else if (leader.isPresent()) {
      node.takeFetched().forEach(run -> request.addFetched(run.value()));
      try {
        answer = channels.member(leader.get().address(), CALL_MS_MAX).renew(request.build());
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

  RenewResponse renew(RenewRequest request) {
    request.getFetchedList().forEach(run -> node.fetched(new RunId(run)));
    conditions.tell(request.getWorker(), request.getRefusal(), request.getLacksRuns());
    boolean may =
        upgrades.report(request.getWorker(), request.getBuild())
            && node.renew(
                new Command.RegisterWorker(
                    new WorkerId(request.getWorker()), request.getSlots(), request.getLabelsList()),
                request.getRefusal().isEmpty());
    return RenewResponse.newBuilder()
        .setLeaseMs(may ? self.lease().toMillis() : 0)
        .setIndex(node.index())
        .build();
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

  OtherHistories histories() {
    return histories;
  }

  // ---- what the leader knows -----------------------------------------------------------------

  @Override
  public List<CompletableFuture<Decision>> propose(List<Command> commands, Origin origin) {
    return leader.propose(commands, origin);
  }

  List<CompletableFuture<Decision>> decide(List<Command> commands, Origin origin) {
    return node.proposeHere(commands, origin);
  }

  /** Who has applied this entry knows all that any reader can have seen. */
  long position() throws IOException {
    if (!group.confirmed()) {
      throw new IOException("this member does not lead");
    }
    return node.index();
  }

  /** How all members keep up; only the leader knows. */
  ClusterInfo described() throws IOException {
    if (!node.leads()) {
      throw new IOException("this member does not lead");
    }
    conditions.tell(self.id(), node.refusalHere().orElse(""), !node.knowsAll());
    return upgrades.describe(
        withWorkers(
            ClusterDescription.ofLeader(
                named(group.members()), self.id(), group.progress(), conditions)));
  }

  @Override
  public ClusterInfo describe() {
    Optional<Member> leads = group.leader();
    try {
      return leads.isEmpty() || leads.get().id().equals(self.id())
          ? described()
          : channels
              .member(leads.get().address(), CALL_MS_MAX)
              .describe(DescribeRequest.getDefaultInstance());
    } catch (IOException | StatusRuntimeException e) {
      LOG.debug("event=cluster-not-described reason=\"{}\"", e.getMessage());
      return withWorkers(
          ClusterDescription.ofFollower(
              group.members(), leads.filter(member -> !member.id().equals(self.id()))));
    }
  }

  private ClusterInfo withWorkers(ClusterInfo servers) {
    return ClusterDescription.with(servers, node.workers(ATTEMPTS_TOLD_MAX));
  }

  /** Whether there is no other member. */
  public boolean alone() {
    return group.members().all().count() < 2;
  }

  /** Whether this server has been taken in. */
  public boolean isMember() {
    return group.members().find(self.id()).isPresent();
  }

  /** Whether the others have let go of this server while it was away. May block. */
  public boolean isRemoved() {
    if (!isMember() || led()) {
      return false;
    }
    for (Member other : group.members().all().toList()) {
      try {
        ClusterInfo known =
            channels
                .member(other.address(), CALL_MS_MAX)
                .describe(DescribeRequest.getDefaultInstance());
        return known.getMembersList().stream().noneMatch(each -> each.getId().equals(self.id()));
      } catch (StatusRuntimeException e) {
        LOG.debug("event=not-described by={} reason=\"{}\"", other.id(), e.getMessage());
      }
    }
    return false;
  }

  @Override
  public boolean led() {
    return group.leader().isPresent();
  }

  /** Whether another member leads, and this one has caught up with it. */
  public boolean follows() {
    return isMember()
        && group.leader().filter(member -> !member.id().equals(self.id())).isPresent()
        && catchUp(Duration.ofMillis(CALL_MS_MAX));
  }

  @Override
  public boolean catchUp(Duration max) {
    Optional<Member> leads = group.leader();
    if (group.confirmed()) {
      return true;
    }
    if (leads.isEmpty() || leads.get().id().equals(self.id())) {
      return false;
    }
    try {
      long index =
          channels
              .member(leads.get().address(), max.toMillis())
              .position(PositionRequest.getDefaultInstance())
              .getIndex();
      return node.awaitApplied(index, max).toCompletableFuture().join();
    } catch (StatusRuntimeException e) {
      return false;
    }
  }
}
