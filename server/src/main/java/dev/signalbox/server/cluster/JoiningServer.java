package dev.signalbox.server.cluster;

import com.google.common.base.Throwables;
import dev.signalbox.api.members.v1.EnrollRequest;
import dev.signalbox.api.members.v1.EnrollResponse;
import dev.signalbox.api.members.v1.JoinRequest;
import dev.signalbox.api.members.v1.JoinResponse;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.WorkersGrpc;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.BuildVersion;
import dev.signalbox.server.platform.tls.ClientTls;
import dev.signalbox.wire.ClusterTrust;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Joins a server or worker with an empty data directory to a cluster. */
public final class JoiningServer {
  private static final Logger LOG = LoggerFactory.getLogger(JoiningServer.class);
  private static final String LETTERS = "abcdefghjkmnpqrstuvwxyz23456789";
  private static final int ID_CHARS = 5;
  private static final long ASK_MS_MAX = 5_000;
  private static final long PAUSE_NS = 300_000_000;
  private static final long TIMEOUT_NS = 60_000_000_000L;

  private final List<String> members;
  private final Optional<Credential> token;
  private final Optional<ClientTls> tls;
  private final Executor blocking;
  private boolean endless;

  /** One of the members' addresses must respond. With a join token, all calls use TLS. */
  public JoiningServer(List<String> members, Optional<Credential> token, Executor blocking)
      throws IOException {
    this.members = List.copyOf(members);
    this.token = token;
    this.tls = token.isPresent() ? Optional.of(ClientTls.joining(token.get())) : Optional.empty();
    this.blocking = blocking;
  }

  /**
   * Retries joining indefinitely. Otherwise, processes that exit and are restarted with backoff
   * might never be up at the same time.
   */
  public JoiningServer withoutDeadline(boolean wanted) {
    endless = wanted;
    return this;
  }

  /** Generates a permanent unique id whose first letter is {@code kind}. */
  public static String newId(String kind) {
    SecureRandom random = new SecureRandom();
    StringBuilder id = new StringBuilder(kind);
    for (int i = 0; i < ID_CHARS; i++) {
      id.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return id.toString();
  }

  /**
   * Requests the cluster's key. It retries for a while, because the members may still be starting.
   *
   * @param publicKey in Base64; empty without a join token
   * @param founds decides from the failure at each address whether to found a cluster instead
   * @return empty if this server founds the cluster
   * @throws IOException if no member responds
   */
  public Optional<JoinResponse> join(
      String id, String publicKey, Predicate<Map<String, StatusRuntimeException>> founds)
      throws IOException {
    JoinRequest request =
        JoinRequest.newBuilder()
            .setId(id)
            .setPublicKey(publicKey)
            .setVersion(BuildVersion.TEXT)
            .setBuild(Builds.OWN)
            .build();
    return firstOf(
        founds,
        channel ->
            MembersGrpc.newBlockingStub(channel)
                .withDeadlineAfter(ASK_MS_MAX, TimeUnit.MILLISECONDS)
                .join(request));
  }

  /** Asks for a worker's certificate, or the shared key if the cluster has no CA. */
  public EnrollResponse enroll(String id, String publicKey) throws IOException {
    EnrollRequest request =
        EnrollRequest.newBuilder()
            .setId(id)
            .setPublicKey(publicKey)
            .setVersion(BuildVersion.TEXT)
            .setBuild(Builds.OWN)
            .build();
    return firstOf(
            failures -> false,
            channel ->
                WorkersGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(ASK_MS_MAX, TimeUnit.MILLISECONDS)
                    .enroll(request))
        .orElseThrow();
  }

  private <T> Optional<T> firstOf(
      Predicate<Map<String, StatusRuntimeException>> giveUp, Function<Channel, T> question)
      throws IOException {
    long deadlineNs = System.nanoTime() + TIMEOUT_NS;
    String failures = "";
    do {
      Map<String, StatusRuntimeException> answers = new HashMap<>();
      StringJoiner failed = new StringJoiner("; ");
      for (String address : members) {
        try {
          return Optional.of(ask(address, question));
        } catch (StatusRuntimeException e) {
          Optional<String> mismatch = Builds.mismatchIn(e).or(() -> rejection(address, e));
          if (mismatch.isPresent()) {
            throw new IOException(mismatch.get(), e);
          }
          answers.put(address, e);
          failed.add(address + ": " + (Founding.isNew(e) ? "also new" : e.getStatus().getCode()));
        }
      }
      if (giveUp.test(answers)) {
        return Optional.empty();
      }
      if (!failures.equals(failed.toString())) {
        failures = failed.toString();
        LOG.info("event=no-member-answers reasons=\"{}\"", failures);
      }
      LockSupport.parkNanos(PAUSE_NS);
    } while (endless || System.nanoTime() - deadlineNs < 0);
    throw new CodedIOException(
        ErrorCode.CLUSTER_UNAVAILABLE,
        "no member of the cluster is responding ("
            + failures
            + "). Check that one is running, and that --join has its gRPC address"
            + (token.isPresent()
                ? ". A join token works only with the secured cluster that issued it"
                : ""));
  }

  /** The error message if joining failed permanently, such as for a TLS mismatch. */
  public static Optional<String> rejection(String address, Throwable failure) {
    String description = String.valueOf(Status.fromThrowable(failure).getDescription());
    if (Throwables.getCausalChain(failure).stream()
        .anyMatch(NotSslRecordException.class::isInstance)) {
      return Optional.of(
          ErrorCode.TLS_UNTRUSTED.message(
              "the server at %s does not use TLS; if its cluster is not secured, omit --join-token"
                  .formatted(address)));
    }
    return ErrorCode.parse(description).filter(code -> code.area().equals("AUTH")).isPresent()
        ? Optional.of(description)
        : ClusterTrust.rejection(failure)
            .map(
                cause ->
                    ErrorCode.TLS_UNTRUSTED.message(
                        "cannot trust the server at " + address + ": " + cause));
  }

  private <T> T ask(String address, Function<Channel, T> question) {
    ManagedChannel channel = MemberChannels.connect(address, tls, blocking);
    Metadata headers = new Metadata();
    token.ifPresent(
        given ->
            headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Bearer " + given.text()));
    try {
      return question.apply(
          ClientInterceptors.intercept(
              channel, MetadataUtils.newAttachHeadersInterceptor(headers)));
    } finally {
      channel.shutdownNow();
    }
  }
}
