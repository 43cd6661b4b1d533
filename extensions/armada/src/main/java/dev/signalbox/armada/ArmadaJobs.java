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
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The module's entry point: wires the Armada job cache and the services that use it. */
public final class ArmadaJobs implements AutoCloseable {
  /** Armada's messages include pod specs, which can be large. */
  private static final int MESSAGE_BYTES_MAX = 64 * 1024 * 1024;

  /** Silenced: each call already reports connection errors, and this only adds stack traces. */
  private final Logger quiet = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

  private final Connections connections;
  private final EventStreams streams;
  private final CacheStorage storage;
  private final JobSets sets;
  private final FollowCalls follow;
  private final JobQueries queries;
  private final JobSetList list;
  private final ArmadaMethods methods;

  ArmadaJobs(ArmadaConfig config, Path file, Subscription.Timeouts timeouts, Peers peers)
      throws IOException {
    quiet.setLevel(Level.SEVERE);
    InstantSource clock = InstantSource.system();
    ChannelCredentials security = security(config);
    connections = new Connections(() -> channel(config.target(), security));
    Credentials credentials = Credentials.of(config.login());
    JobCache cache = new JobCache(timeouts, config.jobs());
    EventStreams.Source source = new EventStreams.Source(connections, credentials, peers);
    streams = new EventStreams(cache, source, config.streams(), clock);
    storage = new CacheStorage(file, cache, config.retention().toMillis(), streams::close, clock);
    storage.loaded().thenRun(streams::begin);
    sets = new JobSets(cache, streams, storage, timeouts, clock);
    JobFinder finder = new JobFinder(connections, credentials, sets::ask);
    queries = new JobQueries(sets);
    list = new JobSetList(cache, streams, storage, sets, peers);
    follow = new FollowCalls(sets, list::forgetHere);
    methods =
        new ArmadaMethods(
            connections, credentials, new JobsApi(sets, finder), new JobQueues(sets, finder));
  }

  /**
   * Starts the cache, and loads the saved states in the background.
   *
   * @param file the database of job states; created if missing
   * @param peers the servers that may stream job sets to this one
   */
  public static ArmadaJobs open(ArmadaConfig config, Path file, Peers peers) throws IOException {
    return new ArmadaJobs(config, file, Subscription.Timeouts.DEFAULT, peers);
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

  /** Checks that the file has a certificate, because gRPC checks too late for a useful error. */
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
        // Run callbacks on the I/O thread, because handling a message takes only microseconds.
        .directExecutor()
        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
        // Armada allows at most one keep-alive ping every ten seconds, so stay well within that.
        .keepAliveTime(20, TimeUnit.SECONDS)
        .keepAliveTimeout(10, TimeUnit.SECONDS)
        .build();
  }

  /** Armada's former Job Service. */
  public JobServiceGrpc.JobServiceImplBase jobService(ArmadaCaller caller) {
    return new JobServiceCalls(sets, caller);
  }

  /** The internal service through which other servers of the cluster get job state changes. */
  public ServerServiceDefinition follow() {
    return follow.bindService();
  }

  public ArmadaMethods armadaMethods() {
    return methods;
  }

  /** An invalid request throws {@link IllegalArgumentException} with a message for the caller. */
  public ArmadaJobsResponse getJobs(ArmadaJobsRequest request) throws InterruptedException {
    return queries.jobs(request);
  }

  public ArmadaFigures figures() {
    return list.figures();
  }

  public ListArmadaJobSetsResponse listJobSets(Predicate<String> queues, String token, int size) {
    return list.page(queues, token, size);
  }

  /** An unknown job set throws {@link IllegalArgumentException} with a message for the caller. */
  public ForgetArmadaJobSetResponse forgetJobSet(ForgetArmadaJobSetRequest request) {
    return list.forget(request);
  }

  /** Completes all pending long polls. */
  public void wake() {
    queries.close();
  }

  /** Closes the connections, and saves pending changes. */
  @Override
  public void close() throws IOException {
    streams.close();
    storage.close();
    connections.close();
  }
}
