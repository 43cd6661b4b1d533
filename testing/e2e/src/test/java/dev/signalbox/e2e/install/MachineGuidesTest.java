package dev.signalbox.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Guide;
import dev.signalbox.e2e.support.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of systemd.md and install.md as an ordinary user with sudo, on new Debian
 * machines. Only the guides' settings are used, so unlike in other tests, the servers' JIT warm-up
 * stays enabled and runs if there is spare CPU.
 */
@Tag("slow")
@Tag("packages")
@Timeout(880)
class MachineGuidesTest {
  private static final List<String> NAMES = List.of("m1", "m2", "m3", "w1");
  private static final String HOME = "/srv/alice/";
  private static final String FIRST = "server --address 10.0.0.1 --admin-token admin.token";

  @TempDir Path temp;
  private final List<SystemdContainer> machines = new ArrayList<>();

  @AfterEach
  void shutDown() throws Exception {
    for (SystemdContainer machine : machines) {
      machine.shutDown();
    }
  }

  @Test
  void theArchiveGivesThreeSecuredServersAndAWorker() throws Exception {
    boot(4, Packages.tar());
    assertThat(follow("With the archive", "One server", "Three servers", "Workers"))
        .as("commands, counted on each machine")
        .isLessThanOrEqualTo(21);
    follow("Tasks as other users");

    Await.until(
        "three servers vote",
        () -> run("m1", "signalbox cluster status --json").contains("\"survivesLoss\": true"));
    for (String name : NAMES) {
      assertPrivate(name, name.equals("w1") ? "worker" : "server");
      assertThat(machine(name).run("journalctl -o cat | grep -c '^ready '"))
          .as("starts")
          .isEqualTo("1");
    }
    assertThat(run("m1", "signalbox run /usr/local/share/signalbox/examples/weather.sql"))
        .contains("1461");
    assertThat(run("m1", "signalbox doctor")).contains(" 0 failed");
    for (String server : NAMES.subList(0, 3)) {
      String id = machine(server).run("cat /var/lib/signalbox/member 2>/dev/null || echo n1");
      run("m1", "signalbox cluster drain " + id);
    }
    run("m1", "signalbox run --namespace etl -- touch ~etl-user/ran");
    assertThat(machine("w1").run("ls ~etl-user")).contains("ran");
  }

  /** Sets up one machine only, because the others would repeat the tar.gz test's commands. */
  @Test
  void theDebianPackageGivesASecuredServerWhoseSetUpCanBeCorrected() throws Exception {
    boot(1, Packages.deb());
    follow("With the Debian package");
    assertThat(run("m1", "stat -c '%a %G' /etc/signalbox/*.yaml"))
        .isEqualTo("640 signalbox\n640 signalbox-worker");
    badOptionsChangeNothing();
    follow("One server", "Tasks as other users");
    assertPrivate("m1", "server");

    String token = run("m1", "cat admin.token");
    machine("m1").run("printf 'join:\\n- 10.0.0.1:1\\nretention: 9d' >>/etc/signalbox/server.yaml");
    assertRejected(FIRST.replace("10.0.0.1", "10.0.0.9"), "10.0.0.9:70");
    machine("m1").run("echo 127.0.1.1 m1 >>/etc/hosts");
    run("m1", "sudo signalbox-setup " + FIRST.replace("10.0.0.1", "m1"));
    assertThat(run("m1", "cat admin.token")).isEqualTo(token);
    assertThat(run("m1", "signalbox cluster status")).contains("m1:7070");
    assertThat(machine("m1").file("/etc/signalbox/server.yaml"))
        .content()
        .contains("\nretention: 9d\n")
        .doesNotContain("\njoin");

    String worker = "worker --join 10.0.0.1:7070 --token-file ";
    run("m1", "signalbox auth join-token worker >good; sed 's/.\\{8\\}$/00000000/' good >bad");
    assertRejected(worker + "bad", "SB-AUTH-401");
    run("m1", "sudo signalbox-setup " + worker + "good");
  }

  private void badOptionsChangeNothing() throws Exception {
    assertRejected("server --address 10.0.0.1", "one of the three forms");
    assertRejected(FIRST + " --join 10.0.0.2:7070", "one of the three forms");
    assertRejected(FIRST + " --task-users", "needs a value");
    assertRejected(FIRST + " --task-users a,root", "\"root\" cannot be a task user");
    assertRejected(FIRST.replace("10.0.0.1", "0.0.0.0"), "expected this machine's address");
    assertRejected(FIRST.replace("admin.token", ".profile"), "exists already");
    assertRejected("worker --join 10.0.0.1 --token-file .profile", "expected HOST:PORT");
    assertRejected("worker --join=10.0.0.1:7070 --token-file .profile", "has no join token");
    assertThat(machine("m1").attempt(asUser("signalbox-setup " + FIRST)).output())
        .contains("needs root");
    assertThat(machine("m1").file("/var/lib/signalbox")).isEmptyDirectory();
  }

  @Test
  void anUnpackedArchiveRunsSqlAlsoAfterItIsMoved() throws Exception {
    boot(1, Packages.tar(), Packages.tar().resolveSibling("SHA256SUMS"));
    String name = Packages.tar().getFileName().toString().replace(".tar.gz", "");
    Guide guide =
        Guide.section("install.md", "Archive").with("signalbox-VERSION-linux-amd64", name);
    assertThat(run("m1", guide.script() + "pgrep -af AOTCach[e]")).contains("1461", "/aot/server-");

    run("m1", "sudo mv /opt/" + name + " /opt/moved");
    assertThat(run("m1", "/opt/moved/bin/signalbox sql --data-dir new -e 'select 6000 * 7'"))
        .contains("42000");
  }

  private void assertRejected(String options, String message) throws Exception {
    Shell.Result result = machine("m1").attempt(asUser("sudo signalbox-setup " + options));
    assertThat(result.output()).contains("SB-BUILD-013", message);
    assertThat(result.exitCode()).isEqualTo(2);
  }

  private void assertPrivate(String name, String role) throws Exception {
    String files = "~etl-user ~signalbox-task /etc/signalbox/" + role + ".{yaml,env} *.token";
    assertThat(run(name, "stat -c %a " + files)).matches("700\n700\n640(\n600)+");
  }

  private void boot(int count, Path... files) throws Exception {
    Shell.assumeInstalled("ip");
    for (String name : NAMES.subList(0, count)) {
      SystemdContainer machine = SystemdContainer.boot(temp.resolve(name));
      machines.add(machine);
      machine.connect(machines.getFirst(), "10.0.0." + machines.size());
      machine.run("useradd -m -s /bin/bash alice -d " + HOME);
      machine.run("echo 'alice ALL=(ALL) NOPASSWD: ALL' >>/etc/sudoers");
      for (Path file : files) {
        Files.copy(file, machine.file(HOME + file.getFileName()));
      }
    }
  }

  /** Runs sections of systemd.md on the booted machines. Returns the number of commands. */
  private int follow(String... headings) throws Exception {
    int commands = 0;
    for (String heading : headings) {
      for (Guide.Step step : Guide.section("systemd.md", heading).steps()) {
        follow(step);
        commands += step.machines().size();
      }
    }
    return commands;
  }

  private void follow(Guide.Step step) throws Exception {
    if (step.copy().isPresent()) {
      Guide.Copy copy = step.copy().orElseThrow();
      String file = HOME + copy.file();
      Files.copy(
          machine(copy.from()).file(file),
          machine(copy.to()).file(file),
          StandardCopyOption.COPY_ATTRIBUTES);
      return;
    }
    for (String name : step.machines()) {
      if (NAMES.indexOf(name) >= machines.size()) {
        continue;
      }
      if (!name.equals("m1") && step.command().contains("/bin/install ")) {
        shareCaches(name);
      }
      assertThat(run(name, step.command()))
          .as(step.command())
          .contains(step.output())
          .doesNotContain("SB-BUILD");
    }
  }

  /** Copies m1's installation, so that the installer skips a minute of building start-up caches. */
  private void shareCaches(String name) throws Exception {
    String lib = "/usr/local/lib";
    Shell.run(
            "cp -al \"$0\"/signalbox-* \"$1\"",
            machine("m1").file(lib).toString(),
            machine(name).file(lib).toString())
        .orThrow();
  }

  private SystemdContainer machine(String nameOrAddress) {
    return machines.get(
        NAMES.contains(nameOrAddress)
            ? NAMES.indexOf(nameOrAddress)
            : Integer.parseInt(nameOrAddress.replace("10.0.0.", "")) - 1);
  }

  private String run(String name, String command) throws Exception {
    String output = machine(name).run(asUser(command)).replace("\r", "");
    System.out.println(name + "$ " + command + "\n" + output);
    return output;
  }

  private static String asUser(String command) {
    return "runuser -l alice -c '" + command.replace("'", "'\\''") + "'";
  }
}
