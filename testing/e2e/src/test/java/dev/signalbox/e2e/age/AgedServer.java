package dev.signalbox.e2e.age;

import static com.google.common.base.CaseFormat.LOWER_CAMEL;
import static com.google.common.base.CaseFormat.LOWER_UNDERSCORE;
import static com.google.common.hash.Hashing.sha256;
import static io.grpc.Metadata.ASCII_STRING_MARSHALLER;
import static io.grpc.stub.MetadataUtils.newAttachHeadersInterceptor;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import dev.signalbox.api.members.v1.FindRequest;
import dev.signalbox.api.members.v1.GoOnRequest;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.WorkersGrpc;
import dev.signalbox.api.v1.ArmadaGrpc;
import dev.signalbox.api.v1.ArmadaJobsRequest;
import dev.signalbox.api.v1.AuthGrpc;
import dev.signalbox.api.v1.GetCaStatusRequest;
import dev.signalbox.armada.scripted.ScriptedArmada;
import dev.signalbox.bench.OldCluster;
import dev.signalbox.core.attempt.AttemptCommand.ReportEnded;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.state.Entry;
import dev.signalbox.e2e.security.MatrixRow;
import dev.signalbox.e2e.security.RoleFixtures;
import dev.signalbox.e2e.support.ApiUser;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.rows.sql.DatabaseFrame;
import dev.signalbox.server.cluster.Builds;
import dev.signalbox.server.platform.tls.CertificateAuthority;
import dev.signalbox.server.platform.tls.CertifiedKey;
import dev.signalbox.server.platform.tls.ClientTls;
import dev.signalbox.server.platform.tls.NodeName;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.platform.tls.TlsDirectory;
import dev.signalbox.sso.FakeProvider;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A secured server in this JVM on a generated state, and a client for each kind of caller. */
final class AgedServer implements AutoCloseable {
  private static final String WORKER = "wprobe";
  private static final String NAMESPACE = "team";

  /** These streams stay open, so their first response is the answer. */
  private static final Set<String> ENDLESS = Set.of("Workers/Work", "ArmadaMembers/Follow");

  /** Some calls report a failure in a field of their response. */
  private static final String REFUSED = "(?m)^ *(refusal|failure|unavailable|error)\\b";

  private static final String TABLES =
      """
      name: tables
      tasks:
        query: {sql: select 1}
        files:
          sql: copy (select 1) to 'a.parquet'; copy (select 1) to 'a.csv'
          artifacts: [a.parquet, a.csv]
      """;

  private final FakeProvider provider;
  private final SecuredServer server;
  private final RoleFixtures fixtures;
  private final Channel anonymous;
  private final ManagedChannel member;
  private final KeyPair workerKeys = CertificateAuthority.newKeys();
  private final Map<String, String> values = new HashMap<>();
  private @Nullable ManagedChannel worker;

  AgedServer(OldCluster cluster, Path directory, ScriptedArmada armada, FakeProvider provider)
      throws Exception {
    this.provider = provider;
    Path dataDir = directory.resolve("data");
    cluster.write(dataDir);
    String config =
        """
        retention: 2000d
        docker: {host: none}
        armada: {target: '%s'}
        alerts: {hook: {url: '%s/hook', on: [late], for: [%s]}}
        """
            .formatted(armada.address(), provider.issuer(), NAMESPACE);
    Path file = Files.writeString(directory.resolve("config.yaml"), config);
    server = SecuredServer.embedded(dataDir, "--config", file.toString());
    anonymous = server.channel("");
    var tls = new TlsDirectory(dataDir);
    member =
        connect(
            tls.authority()
                .orElseThrow()
                .certify(new NodeName("n1", true), tls.keys(), List.of(), Duration.ofDays(1)));
    fixtures = new RoleFixtures(server, NAMESPACE);
    values.put("credential", server.admin);
    values.put("joinServer", server.joinToken("server"));
    values.put("joinWorker", server.joinToken("worker"));
    values.put("provider", provider.issuer());
    values.put("backups", Files.createDirectory(directory.resolve("backups")).toString());
    values.put("build", JsonFormat.printer().print(Builds.OWN));
    values.put("publicKey", Pem.base64(workerKeys.getPublic()));
    values.put(
        "byte",
        "{\"sha256\": \"%s\", \"size\": 1}".formatted(sha256().hashBytes(new byte[] {'x'})));
    values.put("passTime", base64(new Entry(0, List.of(new ClusterCommand.PassTime())).encode()));
    values.put("database", emptyDatabase(directory.resolve("empty.duckdb")));
    values.put("tables", new ApiUser("", admin()).finished(Client.document(TABLES).toBuilder()));
    values.put("tablesNumber", value("tables").substring(1));
  }

  /** Makes a call, which must succeed. */
  Work call(MatrixRow row) throws Exception {
    if (row.name().equals("Auth/RetireCa")) {
      var auth = AuthGrpc.newBlockingStub(admin());
      Await.until(
          "the server has a certificate from the new CA",
          () ->
              !auth.getCaStatus(GetCaStatusRequest.getDefaultInstance())
                  .getPendingNodesList()
                  .contains("n1"));
    }
    Message request = row.request(this::variable);
    Channel channel = channel(row);
    List<Message> responses = new ArrayList<>();
    Work work = Work.ofOtherThreads(() -> send(channel, row, request, responses));
    if (!responses.isEmpty()) {
      Message response = responses.getLast();
      assertThat(response.toString()).as(row.toString()).doesNotContainPattern(REFUSED);
      remember(response);
    }
    if (row.name().equals("Workers/Enroll") && worker == null) {
      String chain = value("lastCertificate") + value("lastCaCertificate");
      worker = connect(CertifiedKey.parse(chain, Pem.text(workerKeys.getPrivate())));
    } else if (row.name().equals("Auth/CreateToken") && row.json().contains("\"admin\"")) {
      values.put("credential", value("lastToken"));
    }
    if (row.scope() != MatrixRow.Scope.ALL) {
      fixtures.restoreAfter(row);
    }
    return work;
  }

  Work get(String path) throws Exception {
    return Work.ofOtherThreads(
        () -> {
          var response = server.http(value("credential"), "GET", path, "");
          assertThat(response.statusCode()).isEqualTo(200);
          return (long) response.body().length();
        });
  }

  private static long send(Channel channel, MatrixRow row, Message request, List<Message> into) {
    var method =
        MethodDescriptor.<Message, Message>newBuilder()
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .setFullMethodName(row.operation().name())
            .setRequestMarshaller(ProtoUtils.marshaller(request))
            .setResponseMarshaller(
                ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(row.rpc().getOutputType())))
            .build();
    var options = CallOptions.DEFAULT.withDeadlineAfter(Duration.ofMinutes(10));
    try {
      var responses = ClientCalls.blockingServerStreamingCall(channel, method, options, request);
      if (ENDLESS.contains(row.name())) {
        into.add(responses.next());
      } else {
        responses.forEachRemaining(into::add);
      }
    } catch (StatusRuntimeException e) {
      // The server has relayed such a call, but the scripted Armada lacks the method.
      if (!row.name().startsWith("api.") || e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw new AssertionError(row + ": " + e.getMessage(), e);
      }
    }
    return into.stream().mapToLong(Message::getSerializedSize).sum();
  }

  /** A message's own fields take precedence over those of the messages in it. */
  private void remember(Message message) {
    var fields = message.getAllFields();
    for (Object value : fields.values()) {
      if ((value instanceof List<?> list ? list.getFirst() : value) instanceof Message inner) {
        remember(inner);
      }
    }
    fields.forEach(
        (field, value) -> {
          if (value instanceof String text) {
            values.put(LOWER_UNDERSCORE.to(LOWER_CAMEL, "last_" + field.getName()), text);
          }
        });
  }

  private Channel channel(MatrixRow row) {
    boolean ofWorkers = row.name().startsWith("Workers/");
    return switch (row.operation().rule().getPermission()) {
      case PERMISSION_SERVER -> member;
      case PERMISSION_WORKER -> Objects.requireNonNull(worker);
      case PERMISSION_JOIN -> withToken(value(ofWorkers ? "joinWorker" : "joinServer"));
      default -> admin();
    };
  }

  Channel admin() {
    return withToken(value("credential"));
  }

  private Channel withToken(String token) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("authorization", ASCII_STRING_MARSHALLER), "Bearer " + token);
    return ClientInterceptors.intercept(anonymous, newAttachHeadersInterceptor(headers));
  }

  private ManagedChannel connect(CertifiedKey node) throws IOException {
    return ClientTls.of(node, ClientTls.NodeCheck.NONE).channel(server.node.address()).build();
  }

  private String value(String name) {
    return Objects.requireNonNull(values.get(name), name);
  }

  private String variable(String name) {
    try {
      return switch (name) {
        case "runningRun" -> liveAttempt().run().toString();
        case "attempt" -> {
          AttemptKey key = liveAttempt();
          yield "\"run\": %d, \"task\": \"%s\", \"fence\": %d"
              .formatted(key.run().value(), key.task(), key.fence());
        }
        case "ended" ->
            base64(Entry.encode(new ReportEnded(liveAttempt(), Outcome.exited(0), 0, 0)));
        case "grantedState" -> grantLogin();
        case "cachedJobSet" -> cacheJobSet();
        default -> values.containsKey(name) ? value(name) : fixtures.get(name, "", admin());
      };
    } catch (Exception e) {
      throw new AssertionError("$" + name, e);
    }
  }

  /** Waits until the latest submission has an attempt, and meanwhile renews the worker's lease. */
  private AttemptKey liveAttempt() throws Exception {
    var find = FindRequest.newBuilder().setRun(Long.parseLong(value("lastId").substring(1)));
    Callable<Run> run =
        () ->
            RunCodec.decode(
                MembersGrpc.newBlockingStub(member).find(find.build()).getRun().toByteArray());
    Await.until(
        value("lastId") + " has an attempt",
        () -> {
          if (worker != null) {
            var renew = GoOnRequest.newBuilder().setWorker(WORKER);
            var _ = WorkersGrpc.newBlockingStub(worker).goOn(renew.build());
          }
          return run.call()
              .task(0)
              .live()
              .filter(attempt -> worker != null || attempt.startedMs() > 0)
              .isPresent();
        });
    Run found = run.call();
    return found.key(0, found.task(0).live().orElseThrow());
  }

  /** Lets the identity provider grant the latest browser login, and returns its state. */
  private String grantLogin() throws Exception {
    var query = URLUtils.parseParameters(URI.create(value("lastUrl")).getRawQuery());
    provider.issue(
        provider.claims().claim("nonce", query.getOrDefault("nonce", List.of()).getFirst()));
    return query.getOrDefault("state", List.of()).getFirst();
  }

  private String cacheJobSet() {
    var request = ArmadaJobsRequest.newBuilder();
    request.addQueriesBuilder().setQueue(NAMESPACE).setJobSet("set");
    var _ = ArmadaGrpc.newBlockingStub(admin()).getJobs(request.build());
    return "set";
  }

  private static String emptyDatabase(Path file) throws Exception {
    DriverManager.getConnection("jdbc:duckdb:" + file).close();
    var frames = new ByteArrayOutputStream();
    DatabaseFrame.Receiver out = DatabaseFrame.writer(frames);
    DatabaseFrame.FILE.send(Files.newInputStream(file), out);
    out.accept(DatabaseFrame.END, new byte[0]);
    return base64(frames.toByteArray());
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Override
  public void close() throws IOException {
    Stream.of(member, worker).filter(Objects::nonNull).forEach(ManagedChannel::shutdownNow);
    server.close();
  }
}
