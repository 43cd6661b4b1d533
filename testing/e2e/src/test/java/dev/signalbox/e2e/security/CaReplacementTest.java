package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.members.v1.EnrollRequest;
import dev.signalbox.api.members.v1.WorkersGrpc;
import dev.signalbox.api.v1.AuthGrpc;
import dev.signalbox.api.v1.CaStatus;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.GetCaStatusRequest;
import dev.signalbox.api.v1.GetClusterRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.ListTokensRequest;
import dev.signalbox.api.v1.RenewCaRequest;
import dev.signalbox.api.v1.ReplaceCaRequest;
import dev.signalbox.api.v1.RetireCaRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.TokenInfo;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.WorkerProcess;
import dev.signalbox.server.cluster.Builds;
import dev.signalbox.server.platform.tls.BootstrapDirectory;
import dev.signalbox.server.platform.tls.CertificateAuthority;
import dev.signalbox.server.platform.tls.ClientTls;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.platform.tls.TlsDirectory;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replaces the CA while clients, servers and a worker keep running. */
@Tag("slow")
@Timeout(600)
class CaReplacementTest {
  @TempDir Path temp;

  private interface Step {
    void run() throws Exception;
  }

  /** Calls once on a new connection, and trusts only the CA that the token names. */
  private static <T> T call(TestServer server, String token, Function<Channel, T> call)
      throws IOException {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    ManagedChannel channel =
        ClientTls.joining(Credential.parse(token).orElseThrow())
            .channel(server.address())
            .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
            .build();
    try {
      return call.apply(channel);
    } finally {
      channel.shutdownNow();
    }
  }

  private static <T> T auth(
      TestServer server, String token, Function<AuthGrpc.AuthBlockingStub, T> call)
      throws IOException {
    return call(server, token, call.compose(AuthGrpc::newBlockingStub));
  }

  private static List<String> pendingNodes(SecuredServer a) throws IOException {
    return auth(a.node, a.admin, stub -> stub.getCaStatus(GetCaStatusRequest.getDefaultInstance()))
        .getPendingNodesList();
  }

  private static String runOnWorker(Channel channel) {
    var api = SignalboxGrpc.newBlockingStub(channel);
    Job job = api.run(Client.document("name: load\nruns-on: w\nscript: echo done"));
    List<FetchResponse> pages = new ArrayList<>();
    api.watch(FetchRequest.newBuilder().setToken(job.getToken()).build())
        .forEachRemaining(pages::add);
    return pages.getLast().getJobStatus().getCode().name();
  }

  /** Runs tasks through each server during a step and once after it, without any retry. */
  private static void underCalls(List<TestServer> servers, String token, Step step)
      throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var done =
          threads.submit(
              () -> {
                step.run();
                return true;
              });
      boolean last;
      do {
        last = done.isDone();
        for (TestServer server : servers) {
          assertThat(call(server, token, CaReplacementTest::runOnWorker)).isEqualTo("SUCCEEDED");
        }
      } while (!last);
      done.get();
    }
  }

  private static String ok(Launcher.Result result) {
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  @Test
  @Tag("long")
  void theCaIsRenewedReplacedAndRetiredWithoutAFailedCall() throws Exception {
    Shell.assumeInstalled("openssl");
    try (SecuredServer a = SecuredServer.spawn(temp.resolve("a"));
        WorkerProcess worker =
            WorkerProcess.start(
                temp.resolve("w"),
                "--join",
                a.node.address(),
                "--join-token",
                a.joinToken("worker"),
                "--labels",
                "w");
        TestServer b = a.join(temp.resolve("b"));
        TestServer c = a.join(temp.resolve("c"), "--listen", TestServer.freeAddress())) {
      var cluster = SignalboxGrpc.newBlockingStub(a.channel(a.admin));
      Await.until(
          "all servers vote",
          () ->
              cluster.getCluster(GetClusterRequest.getDefaultInstance()).getMembersList().stream()
                      .filter(ClusterInfo.Member::getVotes)
                      .count()
                  == 3);
      List<TestServer> servers = List.of(a.node, b, c);
      assertThat(call(b, a.admin, CaReplacementTest::runOnWorker)).isEqualTo("SUCCEEDED");

      underCalls(servers, a.admin, () -> renewAndReplace(a));

      replaceWhileDown(a, c, worker);

      String fresh =
          auth(
                  b,
                  a.admin,
                  stub -> stub.createToken(SecuredServer.request("fresh", "admin:*").build()))
              .getToken();
      underCalls(servers, fresh, () -> retire(a, fresh));

      // A restart must work although the Raft log replays every earlier CA change.
      c.kill();
      c.restart();
      ok(Launcher.run("whoami", "--data-dir", c.dataDir().toString()));
      assertThat(SecuredServer.logOf(c.dataDir()).split("ca_version=2", -1)).hasSizeLessThan(3);
      b.killSupervisor();
      c.killSupervisor();
    }
  }

  private void renewAndReplace(SecuredServer a) throws Exception {
    var _ = a.auth(a.admin).renewCa(RenewCaRequest.getDefaultInstance());
    verify(a.node, a.caFile);
    Path next = temp.resolve("next");
    new BootstrapDirectory(next).generate();
    assertThat(
            ok(
                a.cli(
                    a.admin,
                    "auth",
                    "ca",
                    "replace",
                    "--ca-cert",
                    next + "/ca.crt",
                    "--ca-key",
                    next + "/ca.key")))
        .contains("former:", "(admin)");
    Await.until("all nodes have followed", () -> pendingNodes(a).isEmpty());
    verify(a.node, next.resolve("ca.crt"));
  }

  private static void replaceWhileDown(SecuredServer a, TestServer c, WorkerProcess worker)
      throws Exception {
    worker.close();
    c.kill();
    Await.until("there is a leader", () -> a.cli(a.admin, "auth", "ca", "renew").exitCode() == 0);
    var _ =
        auth(
            a.node,
            a.admin,
            stub -> stub.replaceCa(ReplaceCaRequest.newBuilder().setGenerate(true).build()));
    assertThat(pendingNodes(a))
        .contains(worker.id(), Files.readString(c.dataDir().resolve("member")).strip());
    worker.killAndRestart();
    c.restart();
    Await.until("the nodes that were down have followed", () -> pendingNodes(a).isEmpty());
  }

  private static void verify(TestServer server, Path ca) throws Exception {
    for (String address : List.of(server.address(), server.httpAddress())) {
      Shell.run(
              "openssl s_client -alpn h2,http/1.1 -x509_strict -verify_return_error -verify_ip 127.0.0.1 -CAfile \"$0\" -connect $1 </dev/null >/dev/null",
              ca.toString(),
              address)
          .orThrow();
    }
  }

  private static void retire(SecuredServer a, String fresh) throws Exception {
    Function<AuthGrpc.AuthBlockingStub, CaStatus> retire =
        stub -> stub.retireCa(RetireCaRequest.getDefaultInstance());
    assertThatThrownBy(() -> auth(a.node, a.admin, retire))
        .hasMessageContaining("lock yourself out");
    assertThatThrownBy(() -> auth(a.node, fresh, retire))
        .hasMessageContaining("tokens: 4, nodes: 0");

    assertThat(ok(a.cli(fresh, "auth", "ca", "retire", "--force"))).doesNotContain("former");

    assertThatThrownBy(() -> pendingNodes(a)).hasStackTraceContaining("retired CA");
    assertThat(
            auth(a.node, fresh, stub -> stub.listTokens(ListTokensRequest.getDefaultInstance()))
                .getTokensList())
        .filteredOn(token -> token.getState().equals("active"))
        .map(TokenInfo::getName)
        .containsExactly("fresh");
  }

  @Test
  void anExpiredCaIssuesNothingButItsServerStartsAndRenewsIt() throws Exception {
    try (SecuredServer a = SecuredServer.spawn(temp.resolve("a"))) {
      String join = a.joinToken("worker");
      a.node.kill();
      var files = new TlsDirectory(a.node.dataDir());
      CertificateAuthority ca = files.authority().orElseThrow();
      files.saveAuthority(
          Pem.text(ca.extended(Instant.now().minus(Duration.ofDays(21 * 365)))),
          Pem.text(ca.own().key()));
      var last = files.serverIdentity().orElseThrow().certificate();
      a.node.restart();
      var request =
          EnrollRequest.newBuilder()
              .setBuild(Builds.OWN)
              .setId("w1")
              .setPublicKey(Pem.base64(CertificateAuthority.newKeys().getPublic()))
              .build();
      Function<Channel, String> enroll =
          channel -> WorkersGrpc.newBlockingStub(channel).enroll(request).getCertificate();

      assertThat(files.serverIdentity().orElseThrow().certificate()).isEqualTo(last);
      assertThatThrownBy(() -> call(a.node, join, enroll)).hasMessageContaining("CA expired");

      ok(a.cli(a.admin, "auth", "ca", "renew"));
      assertThat(call(a.node, join, enroll)).isNotEmpty();
    }
  }
}
