package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A task supervisor keeps the capabilities of the server that started it. */
@Tag("slow")
@Tag("machines")
class InheritedSupervisorTest {
  @TempDir Path temp;

  @Test
  void aSupervisorWithoutTheServersCapabilitiesIsReplacedAfterItsLastTask() throws Exception {
    try (Machines machines = Machines.create(temp, temp.resolve("project"))) {
      Machine machine =
          machines
              .add("m1")
              .env("PATH", Launcher.root().resolve("bin") + ":/usr/bin:/bin")
              .env("SIGNALBOX_SERVER", "127.0.0.1:7070");
      start(machine, "-all");
      machine.succeeds(
          "signalbox submit -- sh -c 'touch /tmp/started; until [ -e /tmp/end ]; do sleep 0.1; done'");
      Await.until("the task starts", () -> machine.run("test -e /tmp/started").exitCode() == 0);
      machine.stop();

      start(machine, "+setuid,+setgid,+kill");
      machine.succeeds("signalbox namespace policy set etl --user 61001");
      assertThat(machine.log()).doesNotContain("keeper=replaced");
      machine.succeeds("touch /tmp/end");
      Await.until("it is replaced", () -> machine.log().contains("keeper=replaced"));
      assertThat(machine.succeeds("signalbox run -n etl -- id -u")).contains("61001");
    }
  }

  private static void start(Machine machine, String capabilities) throws Exception {
    String command =
        "setpriv --reuid=61000 --regid=61000 --clear-groups --inh-caps=%1$s --ambient-caps=%1$s signalbox server --data-dir /disk/data"
            .formatted(capabilities);
    machine.start(List.of(command.split(" ", -1))).awaitReady();
  }
}
