package dev.signalbox.e2e.support;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * The mount and network namespace that holds the disks and the bridge of {@link Machines}.
 *
 * <p>The host gets only one end of a veth pair. The kernel removes it with the namespace, which
 * ends with the test JVM. The host's FORWARD rules do not apply to a bridge in another namespace.
 */
public final class Rack implements AutoCloseable {
  /** Subnets come from 198.18.0.0/15, which is reserved for network tests. */
  private static final String RANGE = "198.18.";

  private static final int SUBNETS = 256;
  static final int LAPTOP = 254;

  private final Process holder;
  private final int subnet;

  Rack() throws Exception {
    holder = hold(List.of("unshare", "--net", "--mount", "bash", "-c", "echo ready; exec cat"));
    try {
      subnet = claimSubnet();
      run("ip link add lan type bridge; ip link set lan up; ip link set laptop master lan up");
      Shell.run("ip addr add $1/24 dev $0 && ip link set $0 up", device(subnet), address(LAPTOP))
          .orThrow();
    } catch (Exception e) {
      holder.destroyForcibly();
      throw e;
    }
  }

  /** Skips the test unless this process may create the namespaces and devices. */
  public static void assumeAllowed() throws Exception {
    Shell.Result probe =
        Shell.run(
            "command -v nsenter >/dev/null && unshare --net --mount --pid --uts --time --fork"
                + " --mount-proc sh -c 'ip link add lan type bridge && ip link add type veth'");
    Assumptions.assumeTrue(
        probe.exitCode() == 0,
        "needs root, util-linux, iproute2 and namespaces: " + probe.output().strip());
  }

  /** Starts a process that prints "ready" and then lives until its standard input closes. */
  static Process hold(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    List<String> output = new ArrayList<>();
    for (String line; (line = process.inputReader().readLine()) != null; output.add(line)) {
      if (line.equals("ready")) {
        return process;
      }
    }
    throw new IOException(command + " failed: " + String.join("\n", output));
  }

  /**
   * Reserves a free subnet by creating a network device named after it. Only one process can create
   * that name, so concurrent tests get different subnets.
   */
  private int claimSubnet() throws Exception {
    String claim =
        "[[ -z $(ip route show root $1) ]] && ip link add $0 type veth peer name laptop netns $2";
    String problem = "";
    for (int i = 0; i < SUBNETS; i++) {
      Shell.Result result = Shell.run(claim, device(i), RANGE + i + ".0/24", "" + holder.pid());
      if (result.exitCode() == 0) {
        return i;
      }
      problem = result.output();
    }
    throw new IOException("no free subnet: " + problem);
  }

  private static String device(int subnet) {
    return "sbmachines" + subnet;
  }

  String address(int host) {
    return RANGE + subnet + "." + host;
  }

  /** The command prefix that enters this object's network and mount namespaces. */
  List<String> enter() {
    return List.of("nsenter", "--target", "" + holder.pid(), "--net", "--mount");
  }

  /** Runs a bash script in these Linux namespaces, with arguments from {@code $0} on. */
  void run(String script, String... arguments) throws Exception {
    Shell.runIn(enter(), "set -e; " + script, arguments).orThrow();
  }

  /** The path by which the test JVM reaches a file in this mount namespace. */
  Path fromOutside(Path path) {
    return Path.of("/proc/" + holder.pid() + "/root" + path);
  }

  @Override
  public void close() {
    holder.destroyForcibly().onExit().join();
  }
}
