package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a machine whose only network interface is loopback. */
@Tag("slow")
@Tag("root")
class LoopbackOnlyTest {
  private static final String RUN =
      "ip link set lo up && \"$0\" run --data-dir \"$1\" -- echo hello";

  @Test
  void nothingWarnsOfAMissingHardwareAddress(@TempDir Path data) throws Exception {
    Shell.assumeInstalled("ip");
    Assumptions.assumeTrue(Shell.run("unshare --net true").exitCode() == 0, "needs root");
    // Also use a PID namespace, so that the server that the command starts is killed when the
    // command exits.
    List<String> isolated = List.of("unshare", "--net", "--pid", "--fork", "--mount-proc");
    String output =
        Shell.runIn(isolated, RUN, Launcher.path().toString(), data.toString()).orThrow();
    assertThat(output).contains("hello").doesNotContain("hardware address");
    assertThat(data.resolve("log/server.log")).content().doesNotContain("hardware address");
  }
}
