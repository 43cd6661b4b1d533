package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
import dev.signalbox.e2e.support.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/operations/security.md on separate machines. */
@Tag("slow")
@Tag("machines")
class SecurityGuideTest {
  private static final Pattern STEP =
      Pattern.compile("(?m)^(\\w+)\\$ (.*)\\n((?:(?!\\w+\\$ |```).*\\n)*)");
  private static final Pattern COPY =
      Pattern.compile("scp (?:([\\d.]+):)?(\\S+) (?:([\\d.]+):|\\.)");

  @TempDir Path temp;
  private final Map<String, Machine> byName = new TreeMap<>();
  private final Map<String, Machine> byAddress = new TreeMap<>();

  @Test
  void theGuideLeadsFromNothingToThreeSecuredMachines() throws Exception {
    Shell.assumeInstalled("curl");
    String guide = Files.readString(Launcher.root().resolve("docs/operations/security.md"));
    try (Machines machines = Machines.create(temp, temp.resolve("project"))) {
      for (String name : List.of("m1", "m2", "m3", "laptop")) {
        Machine machine =
            machines
                .add(name)
                .env("PATH", Launcher.root().resolve("bin") + ":/usr/sbin:/usr/bin:/sbin:/bin");
        byName.put(name, machine);
        byAddress.put("10.0.0." + byName.size(), machine);
      }
      List<MatchResult> steps = STEP.matcher(guide).results().toList();
      assertThat(steps).hasSizeGreaterThan(10);
      for (MatchResult step : steps) {
        assertThat(run(machine(step.group(1)), step.group(2)))
            .as(step.group(2))
            .contains(step.group(3));
      }

      Machine laptop = machine("laptop");
      Await.until(
          "three servers vote",
          () -> run(laptop, "signalbox cluster status --json").contains("\"survivesLoss\": true"));
      assertThatThrownBy(() -> Machines.cluster(machine("m2"))).hasMessageContaining("SB-AUTH-401");
      machine("m1").powerOff();
      Await.until(
          "the others lead",
          () -> laptop.run("signalbox auth token create --role viewer:etl").exitCode() == 0);
      assertThat(run(laptop, "signalbox logs r1")).contains("nobody");
    }
  }

  private Machine machine(String key) {
    return Objects.requireNonNull(byName.getOrDefault(key, byAddress.get(key)), key);
  }

  private String run(Machine machine, String line) throws Exception {
    Matcher copy = COPY.matcher(line);
    if (copy.matches()) {
      Machine from = copy.group(1) == null ? machine : machine(copy.group(1));
      Machine to = copy.group(3) == null ? machine : machine(copy.group(3));
      Files.copy(from.disk().resolve(copy.group(2)), to.disk().resolve(copy.group(2)));
      return "";
    }
    String command = line;
    for (var each : byAddress.entrySet()) {
      command = command.replace(each.getKey(), each.getValue().host());
    }
    if (command.startsWith("signalbox server ")) {
      return machine.start(List.of("bash", "-c", "cd /disk; exec " + command)).awaitReady().log();
    }
    return machine.succeeds("cd /disk; " + command);
  }
}
