package dev.signalbox.cli.command.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.DiagnoseRequest;
import dev.signalbox.api.v1.DoctorGrpc;
import dev.signalbox.api.v1.GetClusterRequest;
import dev.signalbox.api.v1.GetServerInfoRequest;
import dev.signalbox.api.v1.GetTimeRequest;
import dev.signalbox.api.v1.ServerInfo;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.cli.connect.Credentials;
import dev.signalbox.cli.connect.DirectChannels;
import dev.signalbox.cli.connect.RemoteEndpoint;
import dev.signalbox.core.error.FrozenText;
import dev.signalbox.core.level.BuildVersion;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.wire.doctor.ClockOffset;
import dev.signalbox.wire.doctor.ClusterChecks;
import dev.signalbox.wire.doctor.ConnectionProblem;
import dev.signalbox.wire.doctor.Probes;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Checks a cluster from a client, as far as its servers and the caller's role allow. */
final class ClusterCheck {
  /** Extends the call's deadline, so that the server can report checks that timed out. */
  private static final Duration DIAGNOSE_MARGIN = Duration.ofSeconds(15);

  /** The checks' results, and whether any server has responded, even with an error. */
  record Result(List<Check> checks, boolean reached) {}

  private record Contact(String address, boolean loopback, Channel channel) {}

  private final DirectChannels channels;
  private final Credentials credentials;
  private final Duration timeout;
  private final Map<String, Contact> contacts = new ConcurrentHashMap<>();
  private final Map<Contact, ServerInfo> admitted = new ConcurrentHashMap<>();

  private ClusterCheck(DirectChannels channels, Credentials credentials, Duration timeout) {
    this.channels = channels;
    this.credentials = credentials;
    this.timeout = timeout;
  }

  static Result run(List<String> addresses, Credentials credentials, Duration timeout)
      throws InterruptedException {
    try (DirectChannels channels = new DirectChannels()) {
      return new ClusterCheck(channels, credentials, timeout).run(addresses);
    }
  }

  private Result run(List<String> addresses) throws InterruptedException {
    Probes probes = new Probes(timeout.multipliedBy(2));
    for (String address : addresses) {
      probes.start("port", "Check DNS for " + address + ".", () -> logIn(address));
    }
    List<Check> checks = new ArrayList<>(probes.results().stream().distinct().toList());
    Optional<Map.Entry<Contact, ServerInfo>> best =
        admitted.entrySet().stream()
            .min(
                Comparator.comparing(
                        (Map.Entry<Contact, ServerInfo> e) -> !e.getValue().getLeader())
                    .thenComparing(e -> !e.getValue().getAccepting())
                    .thenComparingInt(e -> addresses.indexOf(e.getKey().address())));
    if (best.isPresent()) {
      checks.addAll(clock(best.get().getKey()));
      checks.add(version(BuildVersion.TEXT, best.get().getValue().getVersion()));
      checks.addAll(ask(best.get().getKey(), addresses));
    } else {
      contacts.values().stream().findAny().ifPresent(any -> checks.addAll(clock(any)));
      checks.add(
          notChecked(
              "the cluster was not checked",
              "On a server's machine, run as the server's user: signalbox doctor --data-dir DIR"));
    }
    return new Result(Checks.on("client", checks), !contacts.isEmpty());
  }

  private static Check notChecked(String summary, String advice) {
    return Checks.on("cluster", Checks.unknown("server", summary, advice));
  }

  private <S extends AbstractStub<S>> S limited(S stub) {
    return stub.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Calls an RPC that needs no login. Returns the problem, or records the server as reachable. */
  private Optional<ConnectionProblem> connect(String address) {
    InetSocketAddress resolved = RemoteEndpoint.parse(address).address();
    if (resolved.isUnresolved()) {
      return Optional.of(ConnectionProblem.UNKNOWN_HOST);
    }
    Channel channel = channels.open(resolved, credentials);
    try {
      var _ =
          limited(DoctorGrpc.newBlockingStub(channel)).getTime(GetTimeRequest.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      if (!ConnectionProblem.isResponse(e)) {
        return Optional.of(ConnectionProblem.of(e));
      }
    }
    contacts.put(address, new Contact(address, resolved.getAddress().isLoopbackAddress(), channel));
    return Optional.empty();
  }

  private static Check port(String address, Optional<ConnectionProblem> problem) {
    return problem
        .map(p -> Checks.failed("port", "cannot reach " + address + ": " + p.cause(), p.advice()))
        .orElse(Checks.ok("port", "reaches " + address));
  }

  private List<Check> logIn(String address) {
    Check port = port(address, connect(address));
    Contact contact = contacts.get(address);
    if (contact == null) {
      return List.of(port);
    }
    try {
      admitted.put(
          contact,
          limited(SignalboxGrpc.newBlockingStub(contact.channel()))
              .getServerInfo(GetServerInfoRequest.getDefaultInstance()));
      return List.of(port);
    } catch (StatusRuntimeException e) {
      return List.of(port, rejected(address, e));
    }
  }

  private static Check rejected(String address, StatusRuntimeException e) {
    String cause = ConnectionProblem.of(e).cause();
    if (cause.contains(FrozenText.NO_LEADER)) {
      // The server restarted without a quorum, so it has not replayed the Raft log that contains
      // the tokens. Report a quorum problem instead of a failed login.
      return Checks.failed(
          "quorum",
          address + " has no leader, and cannot verify the token without one",
          "Start or reconnect the other servers.");
    }
    return switch (e.getStatus().getCode()) {
      case UNAUTHENTICATED, PERMISSION_DENIED ->
          Checks.failed(
              "login", cause, "Run signalbox login with a valid token, or set SIGNALBOX_TOKEN.");
      case UNIMPLEMENTED ->
          Checks.failed("server", address + " is not a Signalbox server", "Correct the address.");
      default ->
          Checks.failed(
              "server",
              address + " is not ready: " + cause,
              "If that lasts, read its log, and check that a quorum of its cluster is running.");
    };
  }

  private List<Check> clock(Contact server) {
    var stub = limited(DoctorGrpc.newBlockingStub(server.channel()));
    try {
      ClockOffset offset =
          ClockOffset.measure(() -> stub.getTime(GetTimeRequest.getDefaultInstance()).getTime());
      return List.of(offset.reversed().judge(server.address()));
    } catch (StatusRuntimeException e) {
      return List.of(
          Checks.unknown(
              "clock",
              "not checked: " + server.address() + " did not report its time",
              "Run on each machine: timedatectl status"));
    }
  }

  static Check version(String client, String server) {
    return client.equals(server)
        ? Checks.ok("version", "client and server run " + client)
        : Checks.warning(
            "version",
            "the client runs " + client + ", and the server " + server,
            "Upgrade the older one (docs/operations/upgrade.md).");
  }

  private List<Check> ask(Contact server, List<String> known) throws InterruptedException {
    Optional<ClusterInfo> info = describe(server);
    Probes probes = new Probes(timeout.plus(DIAGNOSE_MARGIN));
    List<ClusterInfo.Member> members = info.map(ClusterInfo::getMembersList).orElse(List.of());
    for (ClusterInfo.Member member : members) {
      if (members.size() > 1 && !known.contains(member.getAddress())) {
        probes.start("port", "Check DNS.", () -> List.of(reach(member, server)));
      }
    }
    probes.start(
        "server", "Read the server's log.", () -> diagnose(server, info, probes.timeout()));
    return probes.results();
  }

  private Optional<ClusterInfo> describe(Contact server) {
    try {
      return Optional.of(
          SignalboxGrpc.newBlockingStub(server.channel())
              .withDeadlineAfter(timeout.plus(DIAGNOSE_MARGIN).toSeconds(), TimeUnit.SECONDS)
              .getCluster(GetClusterRequest.getDefaultInstance()));
    } catch (StatusRuntimeException e) {
      return Optional.empty();
    }
  }

  /**
   * Checks that a member is reachable. A failure is only a warning, because clients need not reach
   * the addresses that servers use.
   */
  private Check reach(ClusterInfo.Member member, Contact asked) {
    String peer = member.getId() + " at " + member.getAddress();
    if (member.getAddress().isEmpty()
        || (!asked.loopback() && RemoteEndpoint.parse(member.getAddress()).loopback())) {
      return Checks.unknown(
          "port",
          member.getId() + " was not called: it advertises no address for other machines",
          "Set advertise on that server.");
    }
    return connect(member.getAddress())
        .map(
            problem ->
                Checks.warning(
                    "port",
                    "cannot reach " + peer + ": " + problem.cause(),
                    "Clients here cannot fail over to it. That is harmless if the server is healthy"
                        + " and they use a load balancer."))
        .orElse(Checks.ok("port", "reaches " + peer));
  }

  private List<Check> diagnose(Contact server, Optional<ClusterInfo> info, Duration deadline) {
    var request = DiagnoseRequest.newBuilder().setTimeoutSeconds((int) timeout.toSeconds());
    try {
      return DoctorGrpc.newBlockingStub(server.channel())
          .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)
          .diagnose(request.build())
          .getChecksList();
    } catch (StatusRuntimeException e) {
      List<Check> checks = new ArrayList<>();
      info.ifPresent(cluster -> checks.addAll(ClusterChecks.judge(cluster, false)));
      checks.add(withoutDiagnosis(e, info.isPresent()));
      return checks;
    }
  }

  private static Check withoutDiagnosis(StatusRuntimeException e, boolean hasStatus) {
    String what =
        (hasStatus ? "" : "quorum, ")
            + "disks, certificates, engines and data sources were not checked: ";
    if (e.getStatus().getCode() == Status.Code.PERMISSION_DENIED) {
      return notChecked(
          what + "that needs the admin role in all namespaces",
          "Use a cluster admin's token, or run on a server's machine: signalbox doctor --data-dir DIR");
    }
    if (ConnectionProblem.isUnimplemented(e)) {
      return notChecked(
          what + "the server runs an earlier release",
          "Upgrade it, or run on its machine: signalbox doctor --config FILE");
    }
    ConnectionProblem problem = ConnectionProblem.of(e);
    return Checks.on("cluster", Checks.failed("server", what + problem.cause(), problem.advice()));
  }
}
