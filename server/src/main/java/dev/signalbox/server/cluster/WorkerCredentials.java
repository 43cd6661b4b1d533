package dev.signalbox.server.cluster;

import dev.signalbox.api.members.v1.EnrollRequest;
import dev.signalbox.api.members.v1.EnrollResponse;
import dev.signalbox.api.members.v1.GoOnResponse;
import dev.signalbox.api.members.v1.RenewCertificateRequest;
import dev.signalbox.api.members.v1.WorkersGrpc;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.platform.config.Address;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.platform.config.TlsConfig;
import dev.signalbox.server.platform.tls.BootstrapDirectory;
import dev.signalbox.server.platform.tls.CertificateAuthority;
import dev.signalbox.server.platform.tls.CertifiedKey;
import dev.signalbox.server.platform.tls.ClientTls;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.platform.tls.TlsDirectory;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A separate worker's credentials: its own certificate, or the cluster's shared key. */
public final class WorkerCredentials {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerCredentials.class);
  private static final long CALL_MS_MAX = 5_000;

  private final ServerConfig config;
  private final DataDir dataDir;
  private final TlsDirectory files;
  private final Executor blocking;

  private record Certified(X509Certificate certificate, int caVersion, ClientTls tls) {}

  private Optional<Certified> certified = Optional.empty();

  public WorkerCredentials(ServerConfig config, DataDir dataDir, Executor blocking) {
    this.config = config;
    this.dataDir = dataDir;
    this.files = new TlsDirectory(dataDir.root());
    this.blocking = blocking;
  }

  /** Enrolls a new worker or, given a join token, one whose certificate is missing or expired. */
  public void open() throws IOException, GeneralSecurityException {
    boolean known = dataDir.worker().isPresent();
    if (!known && !dataDir.isNew()) {
      throw new CodedIOException(
          ErrorCode.WORKER_WRONG_DATA_DIR,
          dataDir.root() + " belongs to a server; choose another --data-dir for the worker");
    }
    load();
    boolean valid =
        certified
            .filter(own -> own.certificate().getNotAfter().toInstant().isAfter(Instant.now()))
            .isPresent();
    TlsConfig tls = config.listen().tls();
    if (known && (valid || (tls.joinToken().isEmpty() && tls.bootstrap().isEmpty()))) {
      return;
    }
    String id = known ? dataDir.member() : JoiningServer.newId("w");
    List<String> servers = config.cluster().join().stream().map(Address::toString).toList();
    Optional<Credential> token = JoinToken.of(config, BootstrapDirectory.Joiner.WORKER);
    EnrollResponse response =
        new JoiningServer(servers, token, blocking)
            .withoutDeadline(tls.bootstrap().isPresent())
            .enroll(id, token.isPresent() ? publicKey() : "");
    save(response);
    dataDir.enroll(id, response.getKey());
  }

  public ManagedChannel connect(String server) throws IOException {
    return certified.isPresent()
        ? MemberChannels.connect(server, certified.map(Certified::tls), blocking)
        : MemberChannels.connect(server, dataDir.workerKey(), blocking);
  }

  /**
   * Obtains the worker's first certificate if the server's lease response asks for that. Renews an
   * existing one if it is near expiry or the CA has changed. A failure is logged, and the next call
   * retries.
   *
   * @return true if the worker got its first certificate, and so must reconnect with TLS
   */
  public boolean refresh(Channel channel, GoOnResponse leaseResponse) {
    var server =
        WorkersGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_MS_MAX, TimeUnit.MILLISECONDS);
    try {
      if (certified.isEmpty() && leaseResponse.getEnroll()) {
        save(
            server.enroll(
                EnrollRequest.newBuilder()
                    .setBuild(Builds.OWN)
                    .setId(dataDir.member())
                    .setPublicKey(publicKey())
                    .build()));
        return certified.isPresent();
      }
      if (certified
          .filter(
              own ->
                  own.caVersion() < leaseResponse.getCaVersion()
                      || CertificateAuthority.isDue(own.certificate(), Instant.now()))
          .isPresent()) {
        save(server.renewCertificate(RenewCertificateRequest.getDefaultInstance()));
      }
    } catch (IOException | GeneralSecurityException | StatusRuntimeException e) {
      LOG.warn("event=certificate-not-issued reason=\"{}\"", e.getMessage());
    }
    return false;
  }

  private String publicKey() throws IOException, GeneralSecurityException {
    return Pem.base64(files.keys().getPublic());
  }

  private void save(EnrollResponse response) throws IOException, GeneralSecurityException {
    if (!response.getCertificate().isEmpty()) {
      files.saveWorkerIdentity(response.getCertificate(), response.getCaCertificate());
      load();
      LOG.info(
          "event=certificate-issued expires={}",
          certified.orElseThrow().certificate().getNotAfter().toInstant());
    }
  }

  private void load() throws IOException, GeneralSecurityException {
    Optional<CertifiedKey> identity = files.workerIdentity();
    if (identity.isPresent()) {
      certified =
          Optional.of(
              new Certified(
                  identity.get().certificate(),
                  files.workerCaVersion(),
                  ClientTls.of(identity.get(), ClientTls.NodeCheck.NONE)));
    }
  }
}
