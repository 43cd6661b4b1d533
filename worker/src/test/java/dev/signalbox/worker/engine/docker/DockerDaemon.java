package dev.signalbox.worker.engine.docker;

import dev.signalbox.worker.engine.container.HostPrograms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A private Docker daemon with a locally built {@code busybox:test} image, so no registry is
 * needed. With {@code live-restore}, its containers can outlive it. All tests of a JVM share it: it
 * starts on first use and ends with the JVM.
 */
public final class DockerDaemon {
  public static final String IMAGE = "busybox:test";

  private static final long START_MS_MAX = 60_000;
  private static final FutureTask<DockerDaemon> SHARED = new FutureTask<>(DockerDaemon::new);

  // The daemon's directory. The path is short because it contains Unix sockets, whose paths are
  // limited to 107 bytes.
  private final Path root = Path.of("/tmp", "dk-" + ProcessHandle.current().pid());
  private volatile Optional<Process> containerd = Optional.empty();
  private volatile Optional<Process> dockerd = Optional.empty();

  private DockerDaemon() throws IOException {
    Files.createDirectories(root);
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "stop-docker"));
    containerd = Optional.of(launch("containerd", "containerd", "--config", config().toString()));
    dockerd = Optional.of(launchDocker());
    makeImage();
  }

  public static DockerDaemon shared() {
    HostPrograms.requireAsRoot(
        "dockerd", "containerd", "docker", "busybox", "tar", "unshare", "setsid");
    synchronized (SHARED) {
      SHARED.run();
    }
    if (SHARED.state() == Future.State.FAILED) {
      HostPrograms.require(
          false, "a Docker daemon cannot be started here: " + SHARED.exceptionNow());
    }
    return SHARED.resultNow();
  }

  /** Returns the daemon's directory, which {@link #close} deletes. */
  public Path root() {
    return root;
  }

  /** Returns the daemon's address in the format of {@code docker.host}. */
  public String host() {
    return "unix://" + root.resolve("docker.sock");
  }

  public String docker(String... arguments) {
    List<String> argv = new ArrayList<>(List.of("docker", "-H", host()));
    argv.addAll(List.of(arguments));
    return HostPrograms.run(argv);
  }

  /** Kills the daemon, and not the containers. */
  public void kill() {
    dockerd.ifPresent(process -> process.destroyForcibly().onExit().join());
  }

  /** Restarts the daemon after {@link #kill}. */
  public void restart() {
    try {
      dockerd = Optional.of(launchDocker());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path config() throws IOException {
    return Files.writeString(
        root.resolve("containerd.toml"),
        "version = 2\nroot = \"%1$s/c/root\"\nstate = \"%1$s/c/state\"\n".formatted(root)
            + "disabled_plugins = [\"io.containerd.grpc.v1.cri\"]\n"
            + "[grpc]\naddress = \"%s/c.sock\"\n".formatted(root));
  }

  private Process launchDocker() throws IOException {
    Files.deleteIfExists(root.resolve("pid"));
    Process process =
        launch(
            "dockerd",
            // Without its own network namespace, the daemon would remove another daemon's bridge.
            "unshare",
            "--net",
            "sh",
            "-c",
            "busybox ip link set lo up && exec \"$@\"",
            "sh",
            "dockerd",
            "--containerd=" + root.resolve("c.sock"),
            "--live-restore",
            "--data-root=" + root.resolve("data"),
            "--exec-root=" + root.resolve("exec"),
            "--pidfile=" + root.resolve("pid"),
            "--bridge=none",
            "--iptables=false",
            "--host=" + host());
    for (long waitedMs = 0; !answers(); waitedMs += 50) {
      if (waitedMs > START_MS_MAX || !process.isAlive()) {
        end(process);
        throw new IOException("no dockerd:\n" + Files.readString(root.resolve("dockerd.log")));
      }
      pause(50);
    }
    return process;
  }

  private boolean answers() {
    try {
      new DockerApi(DockerHost.parse(host())).ping();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private Process launch(String name, String... argv) throws IOException {
    // Use setsid, so that Ctrl-C does not kill the daemon before the fixture has removed its
    // containers.
    return new ProcessBuilder(Stream.concat(Stream.of("setsid"), Stream.of(argv)).toList())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(root.resolve(name + ".log").toFile()))
        .start();
  }

  private void makeImage() throws IOException {
    Path bin = Files.createDirectories(root.resolve("image/bin"));
    Files.copy(
        Path.of(HostPrograms.run(List.of("sh", "-c", "command -v busybox")).strip()),
        bin.resolve("busybox"));
    for (String name : HostPrograms.run(List.of("busybox", "--list")).split("\n", -1)) {
      if (!name.isBlank() && !name.equals("busybox")) {
        Files.createSymbolicLink(bin.resolve(name), Path.of("busybox"));
      }
    }
    HostPrograms.run(List.of("mkdir", "-p", "-m", "1777", root.resolve("image/tmp").toString()));
    String image = root.resolve("image").toString();
    HostPrograms.run(
        List.of(
            "sh",
            "-c",
            "tar -C \"$1\" -c . | docker -H \"$2\" import - \"$3\"",
            "sh",
            image,
            host(),
            IMAGE));
  }

  private static void pause(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops the daemon and removes its containers. */
  private void close() {
    try {
      if (dockerd.isPresent()) {
        removeContainers();
      }
    } finally {
      stopDaemons();
    }
  }

  private void removeContainers() {
    if (!answers()) {
      kill();
      restart();
    }
    String all = docker("ps", "-aq").strip();
    if (!all.isEmpty()) {
      docker(Stream.concat(Stream.of("rm", "-f"), all.lines()).toArray(String[]::new));
    }
  }

  private void stopDaemons() {
    dockerd.ifPresent(DockerDaemon::end);
    containerd.ifPresent(DockerDaemon::end);
    // A killed daemon leaves its mounts behind.
    String clean =
        "grep -o \" $1[^ ]*\" /proc/mounts | sort -r | xargs -r umount -l; rm -rf \"$1\"";
    HostPrograms.run(List.of("sh", "-c", clean, "sh", root.toString()));
  }

  private static void end(Process process) {
    process.destroy();
    if (process.onExit().completeOnTimeout(process, 10, TimeUnit.SECONDS).join().isAlive()) {
      process.destroyForcibly().onExit().join();
    }
  }
}
