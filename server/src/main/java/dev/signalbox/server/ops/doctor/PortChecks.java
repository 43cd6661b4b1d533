package dev.signalbox.server.ops.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.api.v1.DoctorGrpc;
import dev.signalbox.api.v1.GetTimeRequest;
import dev.signalbox.server.cluster.MemberChannels;
import dev.signalbox.server.platform.config.Address;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.wire.doctor.ClockOffset;
import dev.signalbox.wire.doctor.ConnectionProblem;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Checks the addresses of a server that does not run. */
final class PortChecks {
  private PortChecks() {}

  /**
   * Tries to listen.
   *
   * @param holder the process that has the data directory, which may also have its ports
   * @param severity of a port that cannot be used
   */
  static Check listen(String key, Address address, Optional<Long> holder, Check.Status severity) {
    if (address.port() == 0 && address.isLoopback()) {
      return Checks.ok("port", key + " takes any free port");
    }
    String reason = "";
    for (int port : address.ports().toArray()) {
      try (ServerSocket socket = new ServerSocket()) {
        socket.bind(new InetSocketAddress(address.host(), port));
        return Checks.ok("port", key + " " + address + " is free");
      } catch (IOException e) {
        reason = DirectoryChecks.reason(e);
      }
    }
    String what = key + " " + address;
    if (!reason.contains("in use")) {
      return Checks.of(
          severity,
          "port",
          "cannot listen at " + what + ": " + reason,
          "Set " + key + " to an address of this machine. Ports below 1024 need privileges.");
    }
    Optional<Long> listener = Processes.listener(address.port());
    if (holder.isPresent() && listener.equals(holder)) {
      return Checks.ok("port", what + " is in use by the directory's own server");
    }
    return Checks.of(
        severity,
        "port",
        what
            + " is in use by "
            + listener.map(Processes::describe).orElse("another user's process"),
        "Stop that process, or set " + key + " to another port.");
  }

  /** Whether a join address is this server's own, as in a list that all servers share. */
  static boolean isOwn(Address join, ServerConfig config) {
    if (config.cluster().advertise().equals(Optional.of(join))) {
      return true;
    }
    Address listen = config.listen().grpc();
    if (join.port() != listen.port() || listen.orNext()) {
      return false;
    }
    try {
      InetAddress host = InetAddress.getByName(join.host());
      return listen.isWildcard()
          ? host.isLoopbackAddress() || NetworkInterface.getByInetAddress(host) != null
          : host.equals(InetAddress.getByName(listen.host()));
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Calls a join address without credentials, so a secured server answers with an error.
   *
   * @param lacksToken whether this node is new and has no join token
   */
  static List<Check> join(Address address, boolean lacksToken, Duration timeout) {
    ManagedChannel channel =
        MemberChannels.connect(address.toString(), Optional.empty(), Runnable::run);
    var stub =
        DoctorGrpc.newBlockingStub(channel)
            .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    Check responds = Checks.ok("join", address + " responds");
    try {
      ClockOffset offset =
          ClockOffset.measure(() -> stub.getTime(GetTimeRequest.getDefaultInstance()).getTime());
      return List.of(responds, offset.reversed().judge(address.toString()));
    } catch (StatusRuntimeException e) {
      if (!ConnectionProblem.isResponse(e)) {
        ConnectionProblem problem = ConnectionProblem.of(e);
        return List.of(
            Checks.warning(
                "join", "cannot reach " + address + ": " + problem.cause(), problem.advice()));
      }
      if (lacksToken && e.getStatus().getCode() == Status.Code.UNAUTHENTICATED) {
        return List.of(
            Checks.failed(
                "join",
                address + " is secured, and this new node has no join token",
                "Create one with signalbox auth join-token server (or worker), and set join-token."));
      }
      return List.of(
          responds,
          Checks.unknown(
              "clock",
              "not compared with " + address + ", which is secured or of an earlier release",
              "Run signalbox doctor --server " + address + " with a token."));
    } finally {
      channel.shutdownNow();
    }
  }

  /** One missing server is a warning, but a node that reaches none cannot do anything. */
  static List<Check> withoutAnyPeer(List<Check> checks) {
    boolean none =
        checks.stream()
            .filter(check -> check.getName().equals("join"))
            .allMatch(check -> check.getStatus() == Check.Status.WARNING);
    return checks.stream()
        .map(
            check ->
                none && check.getName().equals("join")
                    ? check.toBuilder().setStatus(Check.Status.FAILED).build()
                    : check)
        .toList();
  }
}
