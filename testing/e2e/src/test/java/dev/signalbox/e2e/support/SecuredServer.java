package dev.signalbox.e2e.support;

import dev.signalbox.api.v1.AuthGrpc;
import dev.signalbox.api.v1.CreateJoinTokenRequest;
import dev.signalbox.api.v1.CreateTokenRequest;
import dev.signalbox.api.v1.EnforceAuthRequest;
import dev.signalbox.api.v1.GetAuthStatusRequest;
import dev.signalbox.api.v1.GetServerInfoRequest;
import dev.signalbox.api.v1.InitAuthRequest;
import dev.signalbox.api.v1.PoliciesGrpc;
import dev.signalbox.api.v1.Policy;
import dev.signalbox.api.v1.SignalboxGrpc;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A real server that requires TLS and tokens, with clients for any token. */
public final class SecuredServer implements AutoCloseable {
  public final TestServer node;

  /** A cluster admin's token. */
  public final String admin;

  public final Path caFile;
  private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();
  private final HttpClient http;

  private SecuredServer(TestServer node) throws Exception {
    this.node = node;
    var open = node.stub(AuthGrpc::newBlockingStub);
    String ca = open.init(InitAuthRequest.getDefaultInstance()).getCaCertificate();
    caFile =
        Files.writeString(
            node.dataDir().resolveSibling(node.dataDir().getFileName() + ".ca.pem"), ca);
    admin = open.createToken(request("admin", "admin:*").build()).getToken();
    Await.until(
        "all nodes have certificates",
        () ->
            open.getStatus(GetAuthStatusRequest.getDefaultInstance()).getPendingNodesCount() == 0);
    var _ = auth(admin).enforce(EnforceAuthRequest.getDefaultInstance());
    http = httpClient(caFile);
  }

  /**
   * Starts a secured server in this JVM, where any namespace may run tasks as the server's user.
   */
  public static SecuredServer embedded(Path dataDir, String... arguments) throws Exception {
    return secure(TestServer.embedded(dataDir, arguments));
  }

  /** Like {@link #embedded}, but runs the server as a separate process. */
  public static SecuredServer spawn(Path dataDir, String... arguments) throws Exception {
    return secure(TestServer.spawn(dataDir, arguments));
  }

  /** Secures a running server's cluster. Closing the returned object also closes the server. */
  public static SecuredServer secure(TestServer node) throws Exception {
    SecuredServer server = secureWithoutPolicy(node);
    server.allowTasks("*");
    return server;
  }

  /** As {@link #secure}, but sets no default policy. */
  public static SecuredServer secureWithoutPolicy(TestServer node) throws Exception {
    try {
      return new SecuredServer(node);
    } catch (Exception | AssertionError e) {
      node.close();
      throw e;
    }
  }

  /** Lets a namespace run anything as the server's user. */
  public void allowTasks(String namespace) throws IOException {
    setPolicy(Policy.newBuilder().setNamespace(namespace).setUser("server"));
  }

  public void setPolicy(Policy.Builder policy) throws IOException {
    var _ = PoliciesGrpc.newBlockingStub(channel(admin)).setPolicy(policy.build());
  }

  /** Each grant is ROLE:NAMESPACE. */
  public static CreateTokenRequest.Builder request(String name, String... grants) {
    var request = CreateTokenRequest.newBuilder().setName(name);
    for (String grant : grants) {
      String[] parts = grant.split(":", 2);
      request.addGrantsBuilder().setRole(parts[0]).setNamespace(parts[1]);
    }
    return request;
  }

  /** A new token, with grants such as "runner:etl". */
  public String token(String name, String... grants) throws IOException {
    return auth(admin).createToken(request(name, grants).build()).getToken();
  }

  public String joinToken(String kind) throws IOException {
    return auth(admin)
        .createJoinToken(CreateJoinTokenRequest.newBuilder().setKind(kind).build())
        .getToken();
  }

  /** Starts one more server of this cluster, which is embedded if this one is. */
  public TestServer join(Path dataDir, String... arguments) throws Exception {
    List<String> all =
        new ArrayList<>(List.of("--join", node.address(), "--join-token", joinToken("server")));
    all.addAll(List.of(arguments));
    String[] words = all.toArray(String[]::new);
    return node.isEmbedded()
        ? TestServer.embedded(dataDir, words)
        : TestServer.spawn(dataDir, words);
  }

  public AuthGrpc.AuthBlockingStub auth(String token) throws IOException {
    return AuthGrpc.newBlockingStub(channel(token));
  }

  /** A new TLS connection. An empty token sends none. */
  public Channel channel(String token) throws IOException {
    return channel(node.address(), token);
  }

  public Channel channel(String address, String token) throws IOException {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(address)
            .sslContext(GrpcSslContexts.forClient().trustManager(caFile.toFile()).build())
            .build();
    channels.add(channel);
    Metadata headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    }
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** An HTTPS request. An empty token or body sends none. */
  public HttpResponse<String> http(String token, String method, String path, String json)
      throws Exception {
    return http(token, method, path, json, HttpResponse.BodyHandlers.ofString());
  }

  public <T> HttpResponse<T> http(
      String token, String method, String path, String json, HttpResponse.BodyHandler<T> body)
      throws Exception {
    var request = HttpRequest.newBuilder(URI.create("https://" + node.httpAddress() + path));
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    if (json.isEmpty()) {
      request.method(method, HttpRequest.BodyPublishers.noBody());
    } else {
      request
          .header("Content-Type", "application/json")
          .method(method, HttpRequest.BodyPublishers.ofString(json));
    }
    return http.send(request.build(), body);
  }

  public Launcher.Result cli(String token, String... arguments) throws Exception {
    return Launcher.runWith(
        Launcher.root(),
        Map.of("SIGNALBOX_SERVER", node.address(), "SIGNALBOX_TOKEN", token),
        arguments);
  }

  long liveRuns() {
    try {
      return SignalboxGrpc.newBlockingStub(channel(admin))
          .getServerInfo(GetServerInfoRequest.getDefaultInstance())
          .getLiveRuns();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String log() throws IOException {
    return logOf(node.dataDir());
  }

  /** The output of the server or worker with this data directory. */
  public static String logOf(Path dataDir) throws IOException {
    return Files.readString(dataDir.resolveSibling(dataDir.getFileName() + ".out"));
  }

  public static HttpClient httpClient(Path caFile) throws Exception {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    try (InputStream in = Files.newInputStream(caFile)) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return HttpClient.newBuilder().sslContext(context).version(HttpClient.Version.HTTP_1_1).build();
  }

  @Override
  public void close() throws IOException {
    channels.forEach(ManagedChannel::shutdownNow);
    http.shutdownNow();
    node.close();
    SupervisorProcesses.kill(node.dataDir());
  }
}
