package dev.signalbox.armada;

import dev.signalbox.api.jobservice.JobServiceGrpc;
import dev.signalbox.api.v1.ArmadaFigures;
import dev.signalbox.api.v1.ArmadaJobsRequest;
import dev.signalbox.api.v1.ArmadaJobsResponse;
import dev.signalbox.api.v1.ForgetArmadaJobSetRequest;
import dev.signalbox.api.v1.ForgetArmadaJobSetResponse;
import dev.signalbox.api.v1.ListArmadaJobSetsResponse;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ServerServiceDefinition;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The whole of it: what it takes to answer for Armada, and the services that do. */
public final class ArmadaJobs implements AutoCloseable {
  /** Some jobs have large pods. */
  private static final int MESSAGE_BYTES_MAX = 64 * 1024 * 1024;

  /** Each call tells its caller what is wrong with the connection; this one adds stack traces. */
  private final Logger quiet = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

  private final Connections connections;
  private final EventStreams streams;
  private final StateKeeper keeper;
  private final JobSets sets;
  private final FollowCalls follow;
  private final JobQueries queries;
  private final JobSetList list;
  private final ArmadaMethods methods;

  ArmadaJobs(ArmadaConfig config, Path file, Subscription.Patience patience, Peers peers)
      throws IOException {
    quiet.setLevel(Level.SEVERE);
    InstantSource clock = InstantSource.system();
    ChannelCredentials security = security(config);
    connections = new Connections(() -> channel(config.target(), security));
    Credentials credentials = Credentials.of(config.login());
    JobCache cache = new JobCache(patience, config.jobs());
    EventStreams.Source source = new EventStreams.Source(connections, credentials, peers);
    streams = new EventStreams(cache, source, config.streams(), clock);
    keeper = new StateKeeper(file, cache, config.retention().toMillis(), streams::close, clock);
    keeper.loaded().thenRun(streams::begin);
    sets = new JobSets(cache, streams, keeper, patience, clock);
    JobFinder finder = new JobFinder(connections, credentials, sets::ask);
    queries = new JobQueries(sets);
    list = new JobSetList(cache, streams, keeper, sets, peers);
    follow = new FollowCalls(sets, list::forgetHere);
    methods =
        new ArmadaMethods(
            connections, credentials, new JobsApi(sets, finder), new JobQueues(sets, finder));
  }

  /**
   * Begins. What was known before a restart is read meanwhile.
   *
   * @param file where states are kept; made if there is none
   * @param peers who may follow job sets for this server
   * @throws IOException if the file or the certificates cannot be used
   */
  public static ArmadaJobs open(ArmadaConfig config, Path file, Peers peers) throws IOException {
    return new ArmadaJobs(config, file, Subscription.Patience.DEFAULT, peers);
  }

  static ChannelCredentials security(ArmadaConfig config) throws IOException {
    if (!config.tls()) {
      return InsecureChannelCredentials.create();
    }
    TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
    if (config.ca().isPresent()) {
      tls.trustManager(new ByteArrayInputStream(certificates(config.ca().get())));
    }
    return tls.build();
  }

  /**
   * The bytes of a file that has at least one; gRPC looks at them too late to say what is wrong.
   */
  private static byte[] certificates(Path file) throws IOException {
    try {
      byte[] bytes = Files.readAllBytes(file);
      CertificateFactory parser = CertificateFactory.getInstance("X.509");
      if (!parser.generateCertificates(new ByteArrayInputStream(bytes)).isEmpty()) {
        return bytes;
      }
    } catch (IOException e) {
      throw new CodedIOException(
          ErrorCode.ARMADA_CREDENTIALS_UNREADABLE, "armada.ca cannot be read: " + e, e);
    } catch (CertificateException e) {
      throw new IOException(noCertificate(file), e);
    }
    throw new IOException(noCertificate(file));
  }

  private static String noCertificate(Path file) {
    return ErrorCode.ARMADA_CREDENTIALS_UNREADABLE.message(
        "armada.ca: " + file + " contains no certificate; it must be a PEM file");
  }

  static ManagedChannel channel(String target, ChannelCredentials security) {
    return NettyChannelBuilder.forTarget(target, security)
        // What is done with a message takes microseconds.
        .directExecutor()
        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
        // Armada allows a ping every ten seconds.
        .keepAliveTime(20, TimeUnit.SECONDS)
        .keepAliveTimeout(10, TimeUnit.SECONDS)
        .build();
  }

  /** Armada's former Job Service. */
  public JobServiceGrpc.JobServiceImplBase jobService(ArmadaCaller caller) {
    return new JobServiceCalls(sets, caller);
  }

  /** For other servers of the cluster, and nobody else. */
  public ServerServiceDefinition follow() {
    return follow.bindService();
  }

  /** Armada's own API. */
  public ArmadaMethods armadaMethods() {
    return methods;
  }

  /**
   * As the call of this name.
   *
   * @throws IllegalArgumentException if it cannot be answered; the text is for the caller
   */
  public ArmadaJobsResponse getJobs(ArmadaJobsRequest request) throws InterruptedException {
    return queries.jobs(request);
  }

  /** What there is in all, and what has been done. */
  public ArmadaFigures figures() {
    return list.figures();
  }

  /** As the call of this name. */
  public ListArmadaJobSetsResponse listJobSets() {
    return list.all();
  }

  /**
   * As the call of this name.
   *
   * @throws IllegalArgumentException if it cannot be done; the text is for the caller
   */
  public ForgetArmadaJobSetResponse forgetJobSet(ForgetArmadaJobSetRequest request) {
    return list.forget(request);
  }

  /** Answers all who wait for a change. */
  public void wake() {
    queries.close();
  }

  /** Writes what is not written yet. */
  @Override
  public void close() throws IOException {
    streams.close();
    keeper.close();
    connections.close();
  }
}
