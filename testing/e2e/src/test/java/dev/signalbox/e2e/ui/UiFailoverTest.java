package dev.signalbox.e2e.ui;

import static dev.signalbox.e2e.ui.Ui.expect;
import static dev.signalbox.e2e.ui.Ui.menuLink;
import static dev.signalbox.e2e.ui.Ui.role;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.e2e.cluster.LoadBalancerTest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Ports;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.SupervisorProcesses;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The web UI of three secured servers behind nginx, configured as in deploy/. */
@Tag("slow")
@Tag("proxy")
@Tag("browser")
final class UiFailoverTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();
  private static final int LINES = 40;

  /** Prints half of its lines before the test kills a server, and half during the election. */
  private static final String JOB =
      """
      namespace: etl
      name: nightly
      tasks:
        count:
          runs-on: [outside]
          script: |
            seq -f line-%g 1 20
            until test -e DIR/killed -o ! -e DIR; do sleep 0.1; done
            for i in $(seq 21 40); do echo line-$i; sleep 0.1; done
      """;

  @TempDir private Path dir;

  @Test
  void aPageFollowsARunThroughTheLossOfItsServer() throws Exception {
    Shell.assumeInstalled("nginx");
    Shell.assumeInstalled("openssl");
    try (SecuredServer first = SecuredServer.spawn(dir.resolve("a"));
        TestServer second = first.join(dir.resolve("b"));
        TestServer third = first.join(dir.resolve("c"), "--worker.labels", "outside")) {
      Await.until(
          "all servers vote",
          () -> first.http(first.admin, "GET", "/v1/cluster", "").body().contains("survivesLoss"));
      int port = Ports.reserve();
      Process nginx = startNginx(port, first, List.of(first.node, second, third));
      try {
        CHROMIUM.expectFailedRequests("/signalbox/v1/");
        Page page =
            CHROMIUM.open(
                "https://localhost:" + port + "/signalbox/ui/jobs/etl/nightly",
                Chromium.Options.DESKTOP.acceptingTestCertificates());
        killTheLeaderDuringARun(page, first);
        showsTheLostServer(page);
        continuesOnAnotherServer(first.admin, second, third);
        expect(page.locator(".connection")).containsText("cannot reach a quorum");
        assertThat(CHROMIUM.problems()).isEmpty();
      } finally {
        nginx.destroyForcibly().waitFor();
        SupervisorProcesses.kill(dir.resolve("b"));
        SupervisorProcesses.kill(dir.resolve("c"));
      }
    }
  }

  private void killTheLeaderDuringARun(Page page, SecuredServer leader) throws Exception {
    var job =
        JobDocument.newBuilder().setName("job.yaml").setText(JOB.replace("DIR", dir.toString()));
    var _ =
        JobServiceGrpc.newBlockingStub(leader.channel(leader.admin))
            .apply(ApplyJobsRequest.newBuilder().addDocuments(job).build());
    UiAccessTest.logIn(page, leader.admin);
    expect(role(page, AriaRole.HEADING, "etl/nightly")).isVisible();
    String run =
        SignalboxGrpc.newBlockingStub(leader.channel(leader.admin))
            .run(RunRequest.newBuilder().setJob("etl/nightly").build())
            .getId();
    page.navigate(page.url().replace("jobs/etl/nightly", "runs/" + run + "?task=count"));
    Locator log = role(page, AriaRole.GROUP, "Log of count");
    expect(log).containsText("line-20");
    List<String> requests = new ArrayList<>();
    page.onRequest(request -> requests.add(request.url()));

    assertThat(leader.http(leader.admin, "GET", "/v1/server", "").body())
        .contains("\"leader\":true");
    leader.node.kill();
    Files.writeString(dir.resolve("killed"), "");
    expect(page.locator(".page-header")).containsText("Succeeded");
    expect(log).containsText("line-" + LINES);
    assertThat(log.getByText(Pattern.compile("^line-")).allTextContents())
        .map(String::strip)
        .isEqualTo(IntStream.rangeClosed(1, LINES).mapToObj(n -> "line-" + n).toList());
    expect(page.locator(".connection")).isEmpty();
    assertThat(requests)
        .anyMatch(url -> url.matches(".*/v1/changes\\?after=[1-9][0-9]*"))
        .allMatch(url -> url.contains("/signalbox/v1/"));
  }

  private static void showsTheLostServer(Page page) {
    menuLink(page, "Overview").click();
    role(page, AriaRole.LINK, "Degraded").click();
    expect(role(page, AriaRole.ROW, "Unreachable").first()).containsText("Voter");
    Ui.assertSound(CHROMIUM, page);
  }

  /** Checks that without a proxy, a page whose server has died links to another server. */
  private static void continuesOnAnotherServer(String token, TestServer own, TestServer other)
      throws Exception {
    CHROMIUM.expectFailedRequests(own.httpAddress());
    String path = "/ui/runs?state=SUCCEEDED";
    Page page =
        CHROMIUM.open(
            "https://" + own.httpAddress() + path,
            Chromium.Options.DESKTOP.acceptingTestCertificates());
    page.waitForResponse("**/v1/server", () -> UiAccessTest.logIn(page, token)).finished();

    own.kill();

    page.locator(".connection a[href*='" + other.httpAddress() + "']").click();
    expect(page).hasURL("https://" + other.httpAddress() + path);
    expect(role(page, AriaRole.LINK, "etl/nightly")).isVisible();
  }

  /** Starts nginx, which sends all requests and streams to {@code first} while it is up. */
  private Process startNginx(int port, SecuredServer first, List<TestServer> servers)
      throws Exception {
    Shell.run(
            "cd \"$0\" && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=jobs"
                + " -keyout jobs.key -out jobs.crt && cat jobs.crt jobs.key >jobs.pem",
            dir.toString())
        .orThrow();
    Files.copy(first.caFile, dir.resolve("signalbox-ca.pem"));
    String config =
        Files.readString(Launcher.root().resolve("deploy/nginx-subpath.conf"))
            .replace("10.0.0.1:7080", servers.get(0).httpAddress())
            .replace("10.0.0.2:7080", servers.get(1).httpAddress() + " backup")
            .replace("10.0.0.3:7080", servers.get(2).httpAddress() + " backup")
            .replace("listen 443", "listen 127.0.0.1:" + port)
            .replace("/etc/nginx", dir.toString());
    Path file = Files.writeString(dir.resolve("nginx.conf"), LoadBalancerTest.nginxConfig(config));
    Path log = dir.resolve("nginx.log");
    Process nginx =
        new ProcessBuilder("nginx", "-e", "stderr", "-p", dir.toString(), "-c", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Await.until("nginx listens", () -> LoadBalancerTest.listens(port) || !nginx.isAlive());
    assertThat(nginx.isAlive()).as(Files.readString(log)).isTrue();
    return nginx;
  }
}
