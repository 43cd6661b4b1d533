package dev.signalbox.worker.engine.docker;

import dev.signalbox.worker.engine.container.HostPrograms;
import dev.signalbox.worker.engine.tck.Recorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A Podman service with its own storage, no network, and the image {@link DockerDaemon#IMAGE}. */
record PodmanService(Path root, Process process) implements AutoCloseable {
  private static final String MAKE_IMAGE =
      """
      mkdir -p "$1/image/bin" "$1/image/tmp" && cd "$1/image"
      cp "$(command -v busybox)" bin/
      for name in $(busybox --list); do [ -e "bin/$name" ] || ln -s busybox "bin/$name"; done
      tar -cf ../image.tar .
      """;

  static PodmanService start() throws IOException {
    HostPrograms.requireAsRoot("podman", "catatonit", "runc", "busybox", "tar");
    // Use a short directory path, because it will contain a Unix socket, whose path is limited to
    // 107 bytes.
    Path root = Files.createDirectories(Path.of("/tmp", "pm-" + ProcessHandle.current().pid()));
    Files.writeString(
        root.resolve("containers.conf"),
        """
        [containers]
        netns = "none"
        default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]
        [engine]
        cgroup_manager = "cgroupfs"
        events_logger = "file"
        events_logfile_path = "%s/events"
        runtime = "runc"
        """
            .formatted(root));
    HostPrograms.run(List.of("sh", "-ec", MAKE_IMAGE, "sh", root.toString()));
    HostPrograms.run(
        command(root, "import", root + "/image.tar", "docker.io/library/" + DockerDaemon.IMAGE));
    Process process =
        new ProcessBuilder(command(root, "system", "service", "--time=0", "unix://" + root + "/s"))
            .redirectErrorStream(true)
            .redirectOutput(root.resolve("log").toFile())
            .start();
    new Recorder(() -> {}).await(() -> Files.exists(root.resolve("s")) || !process.isAlive());
    if (!process.isAlive()) {
      throw new IOException("Podman did not start: " + Files.readString(root.resolve("log")));
    }
    return new PodmanService(root, process);
  }

  private static List<String> command(Path root, String... arguments) {
    List<String> argv =
        new ArrayList<>(
            List.of(
                "env",
                "CONTAINERS_CONF=" + root + "/containers.conf",
                "podman",
                "--root=" + root + "/root",
                "--runroot=" + root + "/run",
                "--tmpdir=" + root + "/tmp",
                "--network-config-dir=" + root + "/networks",
                "--storage-driver=vfs"));
    argv.addAll(List.of(arguments));
    return argv;
  }

  DockerHost host() {
    return DockerHost.parse("unix://" + root + "/s");
  }

  String run(String... arguments) {
    return HostPrograms.run(command(root, arguments));
  }

  @Override
  public void close() {
    try {
      run("rm", "--all", "--force", "--time=0");
    } finally {
      process.destroyForcibly().onExit().join();
      HostPrograms.run(List.of("rm", "-rf", root.toString()));
    }
  }
}
