package dev.signalbox.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.sql.NativeStatements;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the .deb under real systemd from install to purge, per docs/operations/systemd.md. */
@Tag("slow")
@Tag("packages")
final class DebTest {
  private static final String UNITS = "signalbox-server signalbox-worker";
  private static final String OWNER = "sudo -u signalbox signalbox ";
  private static final String DATA = " --data-dir /var/lib/signalbox";
  private static final String USER = "sudo -iu analyst ";
  private static final String SUPERVISORS = "pgrep -f 'keeper[.]Keeper'";
  private static final List<String> PLACES = List.of("server", "separate");

  /** A task that prints each step once /srv/STEP exists. Its temp file must survive each step. */
  private static final String TASK =
      """
      echo started >>"/var/tmp/starts-$1"
      temporary=$(mktemp)
      for step in restarted upgraded; do
        until [ -e "/srv/$step" ]; do sleep 0.1; done
        echo "$step" | tee -a "$temporary"
      done
      echo "$(wc -l <"$temporary") steps"
      """;

  @TempDir Path temp;
  private @Nullable SystemdContainer booted;

  @AfterEach
  void shutDown() throws Exception {
    if (booted != null) {
      booted.shutDown();
    }
  }

  private SystemdContainer debian() {
    return Objects.requireNonNull(booted);
  }

  private String run(String script) throws Exception {
    return debian().run(script);
  }

  private void await(String script) throws Exception {
    Await.until(script, () -> debian().attempt(script).exitCode() == 0);
  }

  private String property(String unit, String name) throws Exception {
    return run("systemctl show --value -p " + name + " " + unit);
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void tasksSurviveARestartAndAnUpgrade() throws Exception {
    booted = SystemdContainer.boot(temp.resolve("debian"));
    install();
    invalidConfigurationIsNotRetried();
    secureAndStartServer();
    startWorker();
    useAsOrdinaryUser();
    List<String> runs = startTasks();
    String supervisors = run(SUPERVISORS);
    restart();
    upgrade();
    assertThat(run(SUPERVISORS)).isEqualTo(supervisors);
    finishTasks(runs);
    tasksGetTheNewBuildAndTheUnitsNewSettings();
    aServerThatMustNotRestartKeepsWorking();
    aRevokedWorkerIsNotRestarted();
    removeAndPurge();
  }

  private void install() throws Exception {
    Path deb = Files.copy(Packages.deb(), debian().file("/srv/first.deb"));
    Shell.run(
            "\"$0\" \"$1\" \"$2\"",
            Launcher.root().resolve("testing/e2e/systemd/next-release").toString(),
            deb.toString(),
            debian().file("/srv/next.deb").toString())
        .orThrow();
    assertThat(run("dpkg -i /srv/first.deb")).contains("no service is enabled");
    assertThat(run("command -v java || true; dpkg --verify signalbox")).isEmpty();
    assertThat(run("ls /usr/lib/signalbox-builds/current/aot")).contains("keeper-", "server-");
    assertThat(run("systemctl preset " + UNITS + "; systemctl is-enabled " + UNITS + " || true"))
        .isEqualTo("disabled\ndisabled");
    assertThat(property("signalbox-server", "ActiveState")).isEqualTo("inactive");
    assertThat(run("man signalbox-run")).contains("--data-dir");
    assertThat(debian().file("/usr/share/bash-completion/completions/signalbox")).isNotEmptyFile();
    run(
        "dpkg --compare-versions $(dpkg-deb -f /srv/first.deb Version) le "
            + Packages.version().replace("-SNAPSHOT", ""));
  }

  private void invalidConfigurationIsNotRetried() throws Exception {
    assertThat(debian().attempt("systemctl start signalbox-worker").exitCode()).isNotZero();
    await("systemctl is-failed signalbox-worker");
    assertThat(property("signalbox-worker", "NRestarts")).isEqualTo("0");
    await("journalctl -t signalbox-worker -p err -o cat | grep SB-WORKER-400");
  }

  private void secureAndStartServer() throws Exception {
    for (String command : List.of("auth init", "server")) {
      assertThat(debian().attempt("signalbox " + command + DATA).output())
          .contains("SB-SERVER-403", "sudo -u signalbox");
    }
    assertThat(debian().file("/var/lib/signalbox")).isEmptyDirectory();

    // The command must work even from a directory that the service's user cannot enter.
    run("cd /root; " + OWNER + "auth init" + DATA + " >/srv/admin.token");
    // A restart on a loaded machine may take longer than the default lease.
    run("echo 'lease: 20m' >>/etc/signalbox/server.yaml");
    run(
        "echo SIGNALBOX_SERVER_OPTS="
            + TestServer.QUICK_COMPILER
            + " | tee -a /etc/signalbox/*.env");
    run("echo SIGNALBOX_WARM_UP=off >>/etc/signalbox/server.env");
    // systemctl must return only once the server is serving, as its address file shows.
    run("systemctl enable --now signalbox-server; test -s /var/lib/signalbox/server.address");
    assertThat(property("signalbox-server", "StatusText")).startsWith("Serving at 127.0.0.1:7070");
    String pid = property("signalbox-server", "MainPID");
    assertThat(run("tr '\\0' '\\n' </proc/" + pid + "/environ")).doesNotContain("NOTIFY_SOCKET");
    await("journalctl -t signalbox-server -p info..info -o cat | grep '^INFO .* keeper=connected'");

    run("signalbox namespace policy set default --user server" + DATA);
    assertThat(run("find /var/lib/signalbox -user root")).isEmpty();
  }

  /** Starts the worker, and checks that it does not report ready while its server is stopped. */
  private void startWorker() throws Exception {
    run(
        """
        echo "SIGNALBOX_JOIN_TOKEN=$(signalbox auth join-token worker --data-dir /var/lib/signalbox)" \
          >>/etc/signalbox/worker.env
        cat >/etc/signalbox/worker.yaml <<END
        join: [127.0.0.1:7070]
        join-token: env:SIGNALBOX_JOIN_TOKEN
        worker: {labels: [separate]}
        log: {format: json}
        END
        systemctl stop signalbox-server
        systemctl enable --now --no-block signalbox-worker
        """);
    await("systemctl show -p StatusText signalbox-worker | grep 'Waiting for a server'");
    assertThat(property("signalbox-worker", "ActiveState")).isEqualTo("activating");
    assertThat(property("signalbox-server", "Result")).isEqualTo("success");
    run("systemctl start " + UNITS);
    await("journalctl -t signalbox-worker -o cat | grep '^{.*\"event\":\"certificate-issued\"'");
  }

  private void useAsOrdinaryUser() throws Exception {
    run("useradd --create-home analyst");
    assertThat(debian().attempt(USER + "signalbox list --server 127.0.0.1:7070").output())
        .contains("SB-AUTH-401");
    run(USER + "signalbox login --server 127.0.0.1:7070 --token-file /srv/admin.token");
    assertThat(run(USER + "signalbox run /usr/share/signalbox/examples/weather.sql"))
        .contains("1461")
        .doesNotContain("WARNING");
    assertThat(run(USER + "signalbox sql -e \"" + NativeStatements.PROGRAM + "\""))
        .contains(NativeStatements.RESULT);
  }

  private String job(String place, String command) throws Exception {
    String path = "/srv/" + place + ".yaml";
    Files.writeString(
        debian().file(path),
        "name: on-%s\ntasks:\n  main:\n    runs-on: [%s]\n    command: [%s]\n"
            .formatted(place, place, command));
    return path;
  }

  private List<String> startTasks() throws Exception {
    Files.writeString(debian().file("/srv/task.sh"), TASK);
    List<String> runs = new ArrayList<>();
    for (String place : PLACES) {
      runs.add(
          run(
              USER
                  + "signalbox submit "
                  + job(place, "sh, /srv/task.sh, " + place)
                  + " 2>/dev/null"));
      await("test -s /var/tmp/starts-" + place);
    }
    assertThat(run("stat -c %U /var/tmp/starts-{server,separate}"))
        .isEqualTo("signalbox\nsignalbox-worker");
    return runs;
  }

  /**
   * Restarts the server and worker services, and makes the running tasks print their first line
   * while both are down.
   */
  private void restart() throws Exception {
    run("systemctl restart " + UNITS);
    run("systemctl stop " + UNITS + "; touch /srv/restarted");
    await("[ $(cat /tmp/tmp.* | grep -c restarted) = 2 ]");
    run(
        """
        mkdir /etc/systemd/system/signalbox-server.service.d
        cat >/etc/systemd/system/signalbox-server.service.d/override.conf <<END
        [Service]
        AmbientCapabilities=CAP_SETUID CAP_SETGID CAP_KILL
        END
        systemctl daemon-reload
        """);
    run("systemctl start " + UNITS);
  }

  private void upgrade() throws Exception {
    run("SIGNALBOX_NO_CACHES=1 dpkg -i /srv/next.deb");
    assertThat(debian().file("/usr/lib/signalbox/runtime")).doesNotExist();
    for (String pid : property(UNITS, "MainPID").split("\\s+", -1)) {
      assertThat(run("cat /proc/" + pid + "/cmdline")).contains("/next-runtime/bin/java");
    }
    assertThat(
            run(
                "for pid in $("
                    + SUPERVISORS
                    + "); do cat /proc/$pid/maps; done | grep /usr/lib/signalbox"))
        .contains("libjvm.so")
        .doesNotContain("(deleted)", "next-runtime");
    // The task supervisor processes still run the old build. Check that they can start new tasks
    // after the upgrade.
    assertThat(run(USER + "signalbox run " + job("separate", "id, -un")))
        .contains("signalbox-worker");
    assertThat(run(USER + "signalbox sql -e 'select count(*) from seattle_weather'"))
        .contains("1461");
  }

  private void finishTasks(List<String> runs) throws Exception {
    run("touch /srv/upgraded");
    for (String token : runs) {
      assertThat(run(USER + "signalbox fetch --follow " + token + " 2>/dev/null"))
          .isEqualTo("restarted\nupgraded\n2 steps");
    }
    assertThat(run("cat /var/tmp/starts-*")).isEqualTo("started\nstarted");
  }

  private void tasksGetTheNewBuildAndTheUnitsNewSettings() throws Exception {
    await("[ $(pgrep -cf 'next-runtime.*keeper[.]Keeper') = 2 ]");
    run("useradd --system --create-home etl-user");
    run(USER + "signalbox namespace policy set etl --user etl-user --data-sources default");
    assertThat(
            run(
                USER
                    + "signalbox run --namespace etl "
                    + job("server", "id, -un")
                    + " 2>/dev/null"))
        .isEqualTo("etl-user");
  }

  private void aServerThatMustNotRestartKeepsWorking() throws Exception {
    String pids = property(UNITS, "MainPID");
    await("! pgrep -f 'builds/.*/runtime/bin/jav[a]'");
    run(
        """
        printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d
        chmod +x /usr/sbin/policy-rc.d
        SIGNALBOX_NO_CACHES=1 dpkg -i /srv/first.deb
        rm /usr/sbin/policy-rc.d
        """);
    assertThat(property(UNITS, "MainPID")).isEqualTo(pids);
    // Two builds remain: the new one and the running one. The unused first build is deleted.
    assertThat(run("find /usr/lib/signalbox-builds -mindepth 1 -maxdepth 1 -type d").lines())
        .hasSize(2);
    // A task of another OS user cannot reuse a SQL process. This checks that the running server can
    // still start a new one from its own, older build.
    assertThat(run(USER + "signalbox sql --namespace etl -e \"select 'still' || ' works'\""))
        .contains("still works");
  }

  private void aRevokedWorkerIsNotRestarted() throws Exception {
    run("signalbox auth node revoke $(cat /var/lib/signalbox-worker/member)" + DATA);
    await("systemctl is-failed signalbox-worker");
    assertThat(property("signalbox-worker", "ExecMainStatus")).isEqualTo("78");
    assertThat(property("signalbox-worker", "StatusText")).startsWith("SB-AUTH-401");
  }

  private void removeAndPurge() throws Exception {
    run(USER + "signalbox submit " + job("server", "sleep, '3600'"));
    await("pgrep -u signalbox -x sleep");
    run("dpkg --remove signalbox");
    await("! pgrep -u signalbox,signalbox-worker");
    assertThat(run("find /usr/lib /usr/bin -maxdepth 1 -name 'signalbox*'")).isEmpty();
    assertThat(debian().file("/etc/signalbox/server.yaml")).exists();

    assertThat(run("dpkg --purge signalbox")).contains("/var/lib/signalbox was not deleted");
    assertThat(
            run("find /etc/signalbox* /etc/systemd/system/*.wants/signalbox* 2>/dev/null || true"))
        .isEmpty();
    assertThat(debian().file("/var/lib/signalbox/server.key")).exists();
  }
}
