package dev.signalbox.server.ops.doctor;

import dev.signalbox.api.v1.AuthGrpc;
import dev.signalbox.api.v1.Check;
import dev.signalbox.api.v1.DoctorGrpc;
import dev.signalbox.api.v1.GetLoginOptionsRequest;
import dev.signalbox.api.v1.GetTimeRequest;
import dev.signalbox.server.cluster.MemberChannels;
import dev.signalbox.server.platform.config.Address;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.platform.tls.ClientTls;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.wire.doctor.ClockOffset;
import dev.signalbox.wire.doctor.ConnectionProblem;
import io.grpc.Deadline;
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

/** Checks the configured addresses while the server is stopped. */
final class PortChecks {
  private PortChecks() {}

  /**
   * Checks that the address can be bound.
   *
   * @param holder the pid that has locked the data directory, and may be using the port
   * @param severity the status to report if the port cannot be used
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
   * Asks a join address for its time, which needs no credentials. TLS comes first, because a
   * secured server would record a plaintext call as a denial.
   *
   * @param lacksToken whether this node is new and has no join token
   */
  static List<Check> join(Address address, boolean lacksToken, Duration timeout)
      throws IOException {
    ManagedChannel channel = ClientTls.unverified(address.toString()).build();
    Deadline deadline = Deadline.after(timeout.toMillis(), TimeUnit.MILLISECONDS);
    try {
      Check clock = clock(address, DoctorGrpc.newBlockingStub(channel).withDeadline(deadline));
      boolean shutOut =
          lacksToken
              && AuthGrpc.newBlockingStub(channel)
                  .withDeadline(deadline)
                  .getLoginOptions(GetLoginOptionsRequest.getDefaultInstance())
                  .getEnforced();
      return List.of(
          shutOut ? needsToken(address) : Checks.ok("join", address + " responds"), clock);
    } catch (StatusRuntimeException e) {
      return deadline.isExpired()
          ? unreachable(address, e)
          : joinInPlaintext(address, lacksToken, deadline);
    } finally {
      channel.shutdownNow();
    }
  }

  private static Check clock(Address address, DoctorGrpc.DoctorBlockingStub stub) {
    return ClockOffset.measure(() -> stub.getTime(GetTimeRequest.getDefaultInstance()).getTime())
        .reversed()
        .judge(address.toString());
  }

  private static Check needsToken(Address address) {
    return Checks.failed(
        "join",
        address + " is secured, and this new node has no join token",
        "Create one with signalbox auth join-token server (or worker), and set join-token.");
  }

  private static List<Check> unreachable(Address address, StatusRuntimeException failure) {
    ConnectionProblem problem = ConnectionProblem.of(failure);
    return List.of(
        Checks.warning(
            "join", "cannot reach " + address + ": " + problem.cause(), problem.advice()));
  }

  private static List<Check> joinInPlaintext(
      Address address, boolean lacksToken, Deadline deadline) {
    ManagedChannel channel =
        MemberChannels.connect(address.toString(), Optional.empty(), Runnable::run);
    var stub = DoctorGrpc.newBlockingStub(channel).withDeadline(deadline);
    Check responds = Checks.ok("join", address + " responds");
    try {
      return List.of(responds, clock(address, stub));
    } catch (StatusRuntimeException e) {
      if (!ConnectionProblem.isResponse(e)) {
        return unreachable(address, e);
      }
      if (lacksToken && e.getStatus().getCode() == Status.Code.UNAUTHENTICATED) {
        return List.of(needsToken(address));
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

  /** Turns join warnings into failures if no server is reachable, since nothing can work then. */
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
