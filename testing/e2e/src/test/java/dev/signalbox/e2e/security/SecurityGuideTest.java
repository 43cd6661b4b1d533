package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Guide;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
import dev.signalbox.e2e.support.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/operations/security.md on separate machines. */
@Tag("slow")
@Tag("machines")
@Timeout(840)
class SecurityGuideTest {
  /** The machines share the host's /etc, which useradd must not change. */
  private static final String OWN_ETC =
      "mkdir /run/etc /run/work /home -p; mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/work etc /etc";

  @TempDir Path temp;
  private final Map<String, Machine> byName = new TreeMap<>();
  private final Map<String, Machine> byAddress = new TreeMap<>();

  @Test
  void theGuideLeadsFromNothingToThreeSecuredMachines() throws Exception {
    threeMachines(false);
  }

  @Test
  @Tag("packages")
  void theGuideAlsoWorksWithTheWarmUpAndTheDefaultJvmOptions() throws Exception {
    threeMachines(true);
  }

  @Test
  @Tag("packages")
  void theAutomatedSetUpFormsACluster() throws Exception {
    Guide guide = Guide.section("security.md", "Automated set-up");
    List<Guide.Step> steps = guide.steps();
    try (Machines machines = Machines.create(temp, temp.resolve("project"))) {
      boot(machines, true);
      follow(steps.subList(0, 1));
      String shared = machines.witness().toString();
      machine("laptop").succeeds("cp -a /disk/for-servers \"$0\"", shared);
      for (String name : List.of("m1", "m2", "m3")) {
        machine(name)
            .succeeds(
                "mkdir -p /etc/signalbox; cp -aT \"$0/for-servers\" /etc/signalbox/bootstrap",
                shared);
        Files.writeString(
            machine(name).disk().resolve("server.yaml"),
            withAddresses(guide.blocks("yaml").getFirst()));
      }
      follow(steps.subList(1, steps.size()));
      Await.until(
          "the warm-up ends",
          Duration.ofMinutes(5),
          () -> machine("m1").log().contains("warm-up-ended"));
      assertThat(machine("m1").log()).contains("event=warm-up-ended outcome=\"complete\"");

      // A server that has joined must restart without its "join" setting, even though it originally
      // derived its own address from that list.
      machine("m2").stop();
      run(machine("m2"), "sed -i /^join/d server.yaml");
      machine("m2").restart().awaitReady();
      String status = "signalbox cluster status --json --data-dir data";
      Await.until(
          "three servers vote",
          () -> run(machine("m1"), status).contains("\"survivesLoss\": true"));
      assertThat(run(machine("m1"), status))
          .contains(machine("m2").address())
          .doesNotContain("0.0.0.0");
    }
  }

  @Test
  @Tag("packages")
  void aServerWithoutAnAddressForOtherMachinesIsReported() throws Exception {
    try (Machines machines = Machines.create(temp, temp.resolve("project"))) {
      boot(machines, false);
      String server = "signalbox server --data-dir data --trust-network true --listen ";
      String join = " --join 10.0.0.1:7070";
      start(machine("m1"), server + "0.0.0.0:7070").awaitReady();
      assertThatThrownBy(() -> start(machine("m2"), server + "0.0.0.0:7070" + join).awaitReady())
          .hasMessageContaining("Set advertise");
      start(machine("m2"), server + "10.0.0.2:7070" + join);
      Await.until(
          "m2 says why it waits",
          () -> machine("m2").log().contains("n1, cannot admit this server: it advertises"));
    }
  }

  private void boot(Machines machines, boolean defaults) throws Exception {
    for (String name : List.of("m1", "m2", "m3", "laptop")) {
      Machine machine =
          machines
              .add(name)
              .env("PATH", Launcher.root().resolve("bin") + ":/usr/sbin:/usr/bin:/sbin:/bin");
      if (defaults) {
        // By default, a server on a busy machine would skip the warm-up.
        machine.env("SIGNALBOX_WARM_UP", "on").env("SIGNALBOX_SERVER_OPTS", "");
      }
      machine.succeeds(OWN_ETC);
      byName.put(name, machine);
      byAddress.put("10.0.0." + byName.size(), machine);
    }
  }

  private void threeMachines(boolean defaults) throws Exception {
    Shell.assumeInstalled("curl");
    try (Machines machines = Machines.create(temp, temp.resolve("project"))) {
      boot(machines, defaults);
      List<Guide.Step> steps = Guide.section("security.md", "Three machines").steps();
      assertThat(steps).hasSizeGreaterThan(10);
      follow(steps);
      assertThat(run(machine("m1"), "stat -c %a ~etl-user")).isEqualTo("700\n");

      Machine laptop = machine("laptop");
      Await.until(
          "three servers vote",
          () -> run(laptop, "signalbox cluster status --json").contains("\"survivesLoss\": true"));
      assertThatThrownBy(() -> Machines.cluster(machine("m2"))).hasMessageContaining("SB-AUTH-401");
      machine("m1").powerOff();
      Await.until(
          "the others lead",
          () -> laptop.run("signalbox auth token create --role viewer:etl").exitCode() == 0);
      assertThat(run(laptop, "signalbox logs r1")).contains("etl-user");
    }
  }

  private Machine machine(String key) {
    return Objects.requireNonNull(byName.getOrDefault(key, byAddress.get(key)), key);
  }

  private void follow(List<Guide.Step> steps) throws Exception {
    for (Guide.Step step : steps) {
      List<Machine> targets = step.machines().stream().map(this::machine).toList();
      if (step.copy().isPresent()) {
        Guide.Copy copy = step.copy().orElseThrow();
        Files.copy(
            machine(copy.from()).disk().resolve(copy.file()),
            machine(copy.to()).disk().resolve(copy.file()));
      } else if (step.command().startsWith("signalbox server ")) {
        for (Machine machine : targets) {
          start(machine, step.command());
        }
        for (Machine machine : targets) {
          machine.awaitReady();
        }
      } else {
        for (Machine machine : targets) {
          assertThat(run(machine, step.command())).as(step.command()).contains(step.output());
        }
      }
    }
  }

  private Machine start(Machine machine, String line) throws Exception {
    return machine.start(List.of("bash", "-c", "cd /disk; exec " + withAddresses(line)));
  }

  private String run(Machine machine, String line) throws Exception {
    return machine.succeeds("cd /disk; " + withAddresses(line)).replace("\r", "");
  }

  private String withAddresses(String text) {
    String result = text;
    for (var each : byAddress.entrySet()) {
      result = result.replace(each.getKey(), each.getValue().host());
    }
    return result;
  }
}
