package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.members.v1.EnrollRequest;
import dev.signalbox.api.members.v1.GoOnRequest;
import dev.signalbox.api.members.v1.JoinRequest;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.PositionRequest;
import dev.signalbox.api.members.v1.RenewCertificateRequest;
import dev.signalbox.api.members.v1.WorkersGrpc;
import dev.signalbox.api.v1.CreateJoinTokenRequest;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.ListNodesRequest;
import dev.signalbox.api.v1.NodeInfo;
import dev.signalbox.api.v1.RevokeNodeRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.WorkerProcess;
import dev.signalbox.server.cluster.Builds;
import dev.signalbox.server.platform.tls.CertificateAuthority;
import dev.signalbox.server.platform.tls.CertifiedKey;
import dev.signalbox.server.platform.tls.NodeName;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.platform.tls.TlsDirectory;
import dev.signalbox.wire.ClusterTrust;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers and workers join a secured cluster, renew their certificates, and are revoked. */
@Tag("slow")
class NodeIdentitiesTest {
  @TempDir Path temp;

  private static String runOn(SecuredServer server, String label) throws IOException {
    var api = SignalboxGrpc.newBlockingStub(server.channel(server.admin));
    Job job = api.run(Client.document("name: where\nruns-on: " + label + "\nscript: exit 0"));
    List<FetchResponse> pages = new ArrayList<>();
    api.watch(FetchRequest.newBuilder().setToken(job.getToken()).build())
        .forEachRemaining(pages::add);
    return pages.getLast().getJobStatus().getCode().name();
  }

  private static NodeInfo revoke(SecuredServer server, String id) throws IOException {
    return server.auth(server.admin).revokeNode(RevokeNodeRequest.newBuilder().setId(id).build());
  }

  private static void awaitLog(Path dataDir, String text) throws Exception {
    Await.until(dataDir + " logs " + text, () -> SecuredServer.logOf(dataDir).contains(text));
  }

  private static int issued(Path dataDir) throws IOException {
    return SecuredServer.logOf(dataDir).split("event=certificate-issued", -1).length - 1;
  }

  @Test
  @Tag("exhaustive")
  void certificatesAreRenewedWithoutARestartAndARevokedNodeIsShutOut() throws Exception {
    Path workerDir = temp.resolve("w");
    try (SecuredServer a = SecuredServer.spawn(temp.resolve("a"), "--tls.lifetime", "15s");
        WorkerProcess worker =
            WorkerProcess.start(
                workerDir,
                "--join",
                a.node.address(),
                "--join-token",
                a.joinToken("worker"),
                "--labels",
                "w");
        TestServer b = a.join(temp.resolve("b"), "--tls.lifetime", "15s", "--worker.labels", "b");
        TestServer c = a.join(temp.resolve("c"), "--tls.lifetime", "15s")) {
      // Wait for two certificate renewals. The original certificates have expired by then, so the
      // runs below must be using renewed ones.
      Await.until(
          "all have renewed twice",
          () -> issued(workerDir) > 2 && issued(a.node.dataDir()) > 2 && issued(b.dataDir()) > 2);
      worker.killAndRestart();
      assertThat(runOn(a, "w")).isEqualTo("SUCCEEDED");
      assertThat(runOn(a, "b")).isEqualTo("SUCCEEDED");

      revoke(a, worker.id());
      awaitLog(workerDir, "SB-AUTH-401: the identity of worker " + worker.id() + " was revoked");

      String ofC = Files.readString(c.dataDir().resolve("member")).strip();
      revoke(a, ofC);
      assertThat(c.process().waitFor()).isEqualTo(1);
      assertThat(SecuredServer.logOf(c.dataDir())).contains("revoked");
      assertThatThrownBy(() -> revoke(a, "n1")).hasMessageContaining("no quorum");
      assertThat(runOn(a, "b")).isEqualTo("SUCCEEDED");
      b.killSupervisor();
      c.killSupervisor();
    }
  }

  @Test
  void onlyAValidJoinTokenOfTheRightKindAdmitsANode() throws Exception {
    try (SecuredServer server = SecuredServer.embedded(temp.resolve("a"))) {
      var second = com.google.protobuf.Duration.newBuilder().setSeconds(1);
      String expired =
          server
              .auth(server.admin)
              .createJoinToken(
                  CreateJoinTokenRequest.newBuilder().setKind("server").setLifetime(second).build())
              .getToken();
      String foreign = new Credential("0".repeat(32), "1".repeat(10), "2".repeat(40)).text();

      assertThat(joining(server, "none")).contains("SB-AUTH-401", "--join-token");
      assertThat(joining(server, foreign)).contains("SB-TLS-495", "another cluster");
      assertThat(joining(server, expired)).contains("SB-AUTH-401", "expired at");
      for (String token : List.of(server.joinToken("worker"), server.admin)) {
        var members = MembersGrpc.newBlockingStub(server.channel(token));
        assertThatThrownBy(() -> members.join(JoinRequest.getDefaultInstance()))
            .hasMessageContaining("not a join token for a server");
      }
      assertThat(
              server
                  .auth(server.admin)
                  .listNodes(ListNodesRequest.getDefaultInstance())
                  .getNodesList())
          .map(NodeInfo::getId)
          .containsExactly("n1");
    }
  }

  private String joining(SecuredServer server, String token) throws Exception {
    Launcher.Result result =
        Launcher.run(
            "server",
            "--data-dir",
            temp.resolve("new").toString(),
            "--listen",
            "127.0.0.1:0",
            "--join",
            server.node.address(),
            "--join-token",
            token);
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.out() + result.err()).doesNotContain("sbt_");
    return result.err();
  }

  @Test
  void aCertificateIsCheckedOnEachCallAndGivesOnlyItsOwnRights() throws Exception {
    try (SecuredServer server = SecuredServer.embedded(temp.resolve("a"))) {
      KeyPair keys = CertificateAuthority.newKeys();
      var enroll =
          EnrollRequest.newBuilder()
              .setBuild(Builds.OWN)
              .setPublicKey(Pem.base64(keys.getPublic()));
      var workers = WorkersGrpc.newBlockingStub(server.channel(server.joinToken("worker")));
      assertThatThrownBy(() -> workers.enroll(enroll.setId("n1").build()))
          .hasMessageContaining("not a valid id");
      X509Certificate own =
          Pem.certificates(workers.enroll(enroll.setId("w1").build()).getCertificate()).getFirst();
      assertNoneIsAServer(server, keys, own);

      ManagedChannel channel = as(server, keys, own);
      var worker = WorkersGrpc.newBlockingStub(channel);
      assertThatThrownBy(() -> worker.goOn(GoOnRequest.newBuilder().setWorker("n1").build()))
          .hasMessageContaining("cannot act for");
      assertThatThrownBy(
              () -> SignalboxGrpc.newBlockingStub(channel).run(Client.command("x", "true")))
          .hasMessageContaining("SB-AUTH-403");
      assertThat(
              worker
                  .renewCertificate(RenewCertificateRequest.getDefaultInstance())
                  .getCertificate())
          .isNotEmpty();
      revoke(server, "w1");
      assertThatThrownBy(
              () -> worker.renewCertificate(RenewCertificateRequest.getDefaultInstance()))
          .hasMessageContaining("was revoked");
      channel.shutdownNow();
    }
  }

  private static void assertNoneIsAServer(SecuredServer server, KeyPair keys, X509Certificate own)
      throws Exception {
    CertificateAuthority ca = new TlsDirectory(server.node.dataDir()).authority().orElseThrow();
    Instant now = Instant.now();
    Duration day = Duration.ofDays(1);
    NodeName n1 = new NodeName("n1", true);
    var impostor =
        new CertificateAuthority(new CertifiedKey(keys.getPrivate(), List.of(ca.certificate())));
    Map<String, X509Certificate> rejected =
        Map.of(
            "only a server", own,
            "expired at", ca.issue(n1, keys.getPublic(), List.of(), now.minus(day).minus(day), day),
            "forged", impostor.issue(n1, keys.getPublic(), List.of(), now, day),
            "another cluster",
                CertificateAuthority.generate(now).issue(n1, keys.getPublic(), List.of(), now, day),
            "a key other than", ca.issue(n1, keys.getPublic(), List.of(), now, day),
            "never joined this cluster, or a restore has removed it; join again",
                ca.issue(new NodeName("n2", true), keys.getPublic(), List.of(), now, day));
    for (var each : rejected.entrySet()) {
      ManagedChannel channel = as(server, keys, each.getValue());
      assertThatThrownBy(
              () ->
                  MembersGrpc.newBlockingStub(channel)
                      .position(PositionRequest.getDefaultInstance()))
          .hasMessageContaining(each.getKey());
      channel.shutdownNow();
    }
  }

  private static ManagedChannel as(SecuredServer server, KeyPair keys, X509Certificate certificate)
      throws IOException {
    var tls =
        GrpcSslContexts.forClient()
            .trustManager(server.caFile.toFile())
            .keyManager(keys.getPrivate(), certificate)
            .build();
    return NettyChannelBuilder.forTarget(server.node.address())
        .sslContext(tls)
        .overrideAuthority(ClusterTrust.SERVER_NAME)
        .build();
  }
}
