package dev.signalbox.armada;

import dev.signalbox.api.jobservice.JobServiceGrpc;
import dev.signalbox.api.jobservice.JobServiceRequest;
import dev.signalbox.api.jobservice.JobServiceResponse;
import dev.signalbox.api.jobservice.JobServiceResponse.State;
import dev.signalbox.armada.scripted.ScriptedArmada;
import io.grpc.Channel;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs the job cache as a gRPC server, connected to a fake Armada. */
final class Fixture implements AutoCloseable {
  static final Peers NO_PEERS =
      new Peers() {
        @Override
        public Optional<Peer> follower(String queue, String jobSet) {
          return Optional.empty();
        }

        @Override
        public List<Channel> all() {
          return List.of();
        }
      };

  /** A caller with full access, as in an unsecured cluster. */
  private static final ArmadaCaller ANYONE =
      new ArmadaCaller() {
        @Override
        public boolean allowedIn(String queue) {
          return true;
        }

        @Override
        public Status denied(String queue) {
          throw new AssertionError(queue);
        }

        @Override
        public Status deniedJob(String id) {
          throw new AssertionError(id);
        }

        @Override
        public Metadata forwarded(Metadata headers) {
          return headers;
        }

        @Override
        public boolean authenticated() {
          return false;
        }
      };

  /** Short retry delays and long timeouts. */
  static final Subscription.Timeouts TIMEOUTS =
      new Subscription.Timeouts(600_000, 60_000, 20, 200, 60_000, 200);

  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);

  final ScriptedArmada armada;
  private final Path file;
  private final Peers peers;
  private @Nullable ArmadaJobs jobs;
  private @Nullable Server server;
  private @Nullable ManagedChannel channel;

  Fixture(Path dir) throws IOException {
    this(dir, ScriptedArmada.start(), NO_PEERS);
  }

  private Fixture(Path dir, ScriptedArmada armada, Peers peers) throws IOException {
    this.armada = armada;
    this.file = dir.resolve("armada.db");
    this.peers = peers;
    begin();
  }

  /** A second server, which receives all job sets through the first. */
  static Fixture following(Fixture first, Path dir) throws IOException {
    Peers.Peer peer = new Peers.Peer(first.channel(), () -> {});
    return new Fixture(
        dir,
        first.armada,
        new Peers() {
          @Override
          public Optional<Peer> follower(String queue, String jobSet) {
            return Optional.of(peer);
          }

          @Override
          public List<Channel> all() {
            return List.of(peer.channel());
          }
        });
  }

  /** Starts or restarts the cache. */
  void begin() throws IOException {
    begin(TIMEOUTS);
  }

  void begin(Subscription.Timeouts timeouts) throws IOException {
    begin(timeouts, new ArmadaConfig.Login.None());
  }

  void begin(Subscription.Timeouts timeouts, ArmadaConfig.Login login) throws IOException {
    begin(timeouts, login, Duration.ofHours(1));
  }

  void begin(Subscription.Timeouts timeouts, ArmadaConfig.Login login, Duration retention)
      throws IOException {
    ArmadaConfig config =
        new ArmadaConfig(
            armada.address(), false, Optional.empty(), login, retention, 1_000, 1_000_000);
    ArmadaJobs begun = new ArmadaJobs(config, file, timeouts, peers);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .fallbackHandlerRegistry(relayed(begun));
    builder.addService(begun.jobService(ANYONE)).addService(new ArmadaCalls(begun));
    builder.addService(begun.follow());
    Server listening = builder.build().start();
    jobs = begun;
    server = listening;
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", listening.getPort()).usePlaintext().build();
  }

  private static HandlerRegistry relayed(ArmadaJobs jobs) {
    return new HandlerRegistry() {
      @Override
      public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
          String name, @Nullable String authority) {
        return ArmadaMethods.named(name)
            .map(
                method ->
                    ServerMethodDefinition.create(method, jobs.armadaMethods().handler(ANYONE)))
            .orElse(null);
      }
    };
  }

  /** Stops the cache, but leaves the fake Armada running. */
  void end() throws IOException {
    if (channel != null && server != null && jobs != null) {
      channel.shutdownNow();
      server.shutdownNow();
      jobs.close();
    }
  }

  ManagedChannel channel() {
    return Optional.ofNullable(channel).orElseThrow();
  }

  /** Queries a job's status through Armada's old Job Service API. */
  JobServiceResponse ask(String queue, String set, String job) {
    return JobServiceGrpc.newBlockingStub(channel())
        .getJobStatus(
            JobServiceRequest.newBuilder().setQueue(queue).setJobSetId(set).setJobId(job).build());
  }

  State state(String queue, String set, String job) {
    return ask(queue, set, job).getState();
  }

  /** Waits for the condition, and fails after a timeout. */
  static void until(BooleanSupplier so) {
    long endNs = System.nanoTime() + TIMEOUT_NS;
    while (!so.getAsBoolean()) {
      if (System.nanoTime() > endNs) {
        throw new AssertionError("it has not come to be so");
      }
      LockSupport.parkNanos(2_000_000);
    }
  }

  @Override
  public void close() throws IOException {
    end();
    armada.close();
  }
}
