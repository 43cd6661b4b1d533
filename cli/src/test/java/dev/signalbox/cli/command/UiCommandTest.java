package dev.signalbox.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.ServerInfo;
import dev.signalbox.cli.Sessions;
import dev.signalbox.cli.session.UiLinks;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code signalbox ui}, and the links that other commands print. */
class UiCommandTest extends ServerFixture {
  private static final String UI = "https://jobs.example.com/signalbox/ui/";

  @BeforeEach
  void publish() {
    server.info(
        ServerInfo.newBuilder().setUiUrl(UI).setPublicUrl("https://jobs.example.com/signalbox"));
    server.run(Run.newBuilder().setId("r1").setName("etl").setState("FAILED").build());
  }

  @Test
  void withoutADisplayItOnlyPrintsTheUrl() {
    assertThat(sessions.run("ui")).isEqualTo(new Sessions.Ended(0, UI + "\n", ""));
    assertThat(sessions.run("ui", "r1", "--json").out())
        .isEqualTo("{\"url\":\"" + UI + "runs/r1\"}\n");
    assertThat(sessions.run("ui", "r9").err()).startsWith("SB-RUN-404");
  }

  @Test
  @Timeout(60)
  void itStartsTheFirstBrowserThatExists() throws Exception {
    Path browser =
        Files.writeString(directory.resolve("browser"), "#!/bin/sh\necho \"$@\" >>\"$0.log\"\n");
    Files.setPosixFilePermissions(browser, PosixFilePermissions.fromString("rwx------"));
    sessions.with("BROWSER", "missing:" + browser + " --tab=%s");
    assertThat(sessions.run("ui", "--no-open").err()).isEmpty();
    assertThat(sessions.run("ui", "r1").err()).isEmpty();
    Path log = directory.resolve("browser.log");
    while (!Files.exists(log) || Files.size(log) == 0) {
      Thread.sleep(5);
    }
    assertThat(log).hasContent("--tab=" + UI + "runs/r1");

    Sessions.Ended missing = sessions.with("BROWSER", "").with("DISPLAY", ":0").run("ui");
    assertThat(missing.code()).isZero();
    assertThat(missing.err()).contains("xdg-open was not found");
  }

  @Test
  void anOlderServerHasNoUiAndNoLinks() {
    server.info(ServerInfo.newBuilder());
    assertThat(sessions.run("ui").err()).startsWith("SB-CLI-426").contains("web UI");
    assertThat(sessions.runOnTerminal("status", "r1").err()).isEmpty();
  }

  @Test
  @Tag("slow")
  void commandsLinkToTheRunOnlyOnATerminal() {
    server.page(JobStatus.Code.FAILED);
    assertThat(sessions.run("status", "r1").err()).isEmpty();
    assertThat(sessions.runOnTerminal("status", "r1", "--json").err()).isEmpty();
    assertThat(server.infoCalls()).isZero();
    assertThat(sessions.run("submit", "--", "false").err()).isEmpty();
    assertThat(sessions.run("run", "--", "false").err()).doesNotContain(UI);

    String link = "web UI: " + UI + "runs/r1\n";
    assertThat(sessions.runOnTerminal("status", "r1").err()).isEqualTo(link);
    assertThat(sessions.runOnTerminal("submit", "--", "false"))
        .isEqualTo(new Sessions.Ended(0, "t0\n", link));
    assertThat(sessions.runOnTerminal("run", "--", "false").err()).contains(link);
  }

  @ParameterizedTest
  @CsvSource({
    "https://m1:7080/ui/, 0.0.0.0:7080, lb, 10.0.0.9, https://lb:7080/ui/",
    "http://m1:7080/ui/, 0.0.0.0:7080, known, 10.0.0.9, http://known:7080/ui/",
    "http://m1:7080/ui/, [::]:7080, unknown, 10.0.0.9, http://10.0.0.9:7080/ui/",
    "https://[fd00::1]:7080/ui/, [::]:7080, fd00::2, fd00::2, https://[fd00::2]:7080/ui/",
    "http://127.0.0.1:7080/ui/, 127.0.0.1:7080, known, 10.0.0.9, http://127.0.0.1:7080/ui/",
    "file:///etc/, 0.0.0.0:7080, known, 10.0.0.9, none"
  })
  void withoutAPublicUrlTheHostIsTheOneThatWasReached(
      String reported, String bound, String name, String address, String expected)
      throws Exception {
    var info =
        ServerInfo.newBuilder().setUiUrl(reported).setHttpAddress(bound).addHttpHosts("known");
    InetAddress host = InetAddress.getByAddress(name, InetAddress.ofLiteral(address).getAddress());
    assertThat(UiLinks.root(info.build(), new InetSocketAddress(host, 7070)).orElse("none"))
        .isEqualTo(expected);
  }
}
