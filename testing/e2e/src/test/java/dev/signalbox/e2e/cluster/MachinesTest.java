package dev.signalbox.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fixture {@link Machines} isolates what it claims to. */
@Tag("slow")
@Tag("machines")
class MachinesTest {
  @TempDir Path temp;

  private Machines create(String name) throws Exception {
    return Machines.create(temp.resolve(name), Launcher.root().resolve("examples"));
  }

  @Test
  void machinesShareOnlyTheWitnessDirectory() throws Exception {
    try (Machines machines = create("first");
        Machines others = create("second")) {
      Machine a = machines.add("a");
      Machine b = machines.add("b");
      assertThat(others.add("a").host()).isNotEqualTo(a.host());
      a.succeeds("touch {/disk,/tmp,/dev/shm,\"$0\"}/of-a", machines.witness().toString());
      String find =
          "find / \\( -path /proc -o -path /sys -o -path /usr \\) -prune -o -name $0 -print";
      assertThat(b.run(find, "of-a").output().lines())
          .containsExactly(machines.witness().resolve("of-a").toString());
      assertThat(b.run("ls \"$0\"/*", Launcher.root() + "/examples").exitCode()).isNotZero();

      a.start(List.of("sleep", "infinity"));
      assertThat(a.succeeds("cat /proc/[0-9]*/comm")).contains("sleep");
      assertThat(b.succeeds("cat /proc/[0-9]*/comm")).doesNotContain("sleep");
      a.powerOff();
      a.boot();
      assertThat(a.succeeds("cat /proc/[0-9]*/comm")).doesNotContain("sleep");
      assertThat(a.succeeds("ls /disk /tmp /dev/shm")).containsOnlyOnce("of-a");

      a.fillDisk();
      assertThat(a.run("echo x >/disk/more").exitCode()).isNotZero();
      b.succeeds("echo x >/disk/more");
      a.replace();
      assertThat(a.succeeds("ls /disk")).isEmpty();
    }
  }

  @Test
  void aPartitionDropsPacketsUntilItHeals() throws Exception {
    try (Machines machines = create("machines")) {
      Machine a = machines.add("a");
      Machine b = machines.add("b");
      a.dropPacketsTo(b);
      // Nothing listens, so a connection is refused if packets arrive, and times out otherwise.
      String connect = "timeout $1 bash -c ': </dev/tcp/'$0/1";
      assertThat(a.run(connect, b.host(), "1").exitCode()).isEqualTo(124);
      machines.heal();
      assertThat(a.run(connect, b.host(), "60").output()).contains("refused");
    }
  }

  @Test
  void tasksRunOnTheirMachineBehindEachLoadBalancer() throws Exception {
    try (Machines machines = create("machines")) {
      machines.startCluster();
      machines.addWorker("w1");
      ClusterClient haproxy = machines.cli(machines.addHaproxy());
      ClusterClient nginx = machines.cli(machines.addNginx());
      assertThat(haproxy.succeeds("run", "--runs-on", "m2", "--", "uname", "-n")).isEqualTo("m2\n");
      assertThat(nginx.succeeds("run", "--runs-on", "w1", "--", "uname", "-n")).isEqualTo("w1\n");
    }
  }
}
