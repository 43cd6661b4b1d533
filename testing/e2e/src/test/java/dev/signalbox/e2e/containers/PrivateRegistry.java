package dev.signalbox.e2e.containers;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.worker.engine.container.HostPrograms;
import dev.signalbox.worker.engine.docker.DockerDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real registry with one image, which asks for a password. */
final class PrivateRegistry implements AutoCloseable {
  private static final String ADDRESS = "127.0.0.1:15000";
  static final String IMAGE = ADDRESS + "/team/private:1";
  static final String LOGIN = "ann:open:sesame";

  private final List<Process> processes = new ArrayList<>();

  PrivateRegistry(Path directory, DockerDaemon daemon) throws Exception {
    HostPrograms.requireAsRoot("docker-registry", "nsenter");
    Files.writeString(
        directory.resolve("users"),
        "ann:$2b$04$fRAmENc6Ub2WMB19oTUbp.x8nrE6tG2QLF5fjfKPOS57uXtgnKZUy");
    Path config =
        Files.writeString(
            directory.resolve("registry.yaml"),
            """
    version: 0.1
    storage: {filesystem: {rootdirectory: %1$s/images}}
    auth: {htpasswd: {realm: test, path: %1$s/users}}
    http: {addr: "%2$s"}
    """
                .formatted(directory, ADDRESS));
    try {
      serve(config, daemon);
      push(directory, daemon);
    } catch (Exception | AssertionError e) {
      close();
      throw e;
    }
  }

  private void serve(Path config, DockerDaemon daemon) throws Exception {
    // Start the registry twice on the same storage: in the Docker daemon's network namespace, and
    // in the host's for Kubernetes pods.
    String inside = "nsenter -n -t " + Files.readString(daemon.root().resolve("pid")).strip();
    Shell.run(inside + " ip link set lo up");
    for (String where : List.of(inside, "")) {
      processes.add(
          new ProcessBuilder(
                  "sh",
                  "-c",
                  "exec " + where + " docker-registry serve \"$0\" >/dev/null 2>&1",
                  config.toString())
              .start());
      Await.until("it answers", () -> Shell.run(where + " curl -s " + ADDRESS).exitCode() == 0);
    }
  }

  private static void push(Path directory, DockerDaemon daemon) {
    String own = "--config=" + directory;
    String[] login = LOGIN.split(":", 2);
    daemon.docker(own, "login", "-u", login[0], "-p", login[1], ADDRESS);
    daemon.docker("tag", DockerDaemon.IMAGE, IMAGE);
    daemon.docker(own, "push", IMAGE);
  }

  @Override
  public void close() {
    processes.forEach(Process::destroyForcibly);
  }
}
