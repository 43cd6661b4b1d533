package dev.signalbox.e2e.support;

import dev.signalbox.server.Server;
import dev.signalbox.server.platform.config.ConfigLoader;
import dev.signalbox.server.platform.config.ConfigResult;
import dev.signalbox.server.platform.runtime.SystemdService;
import dev.signalbox.server.worker.LocalWorker;
import java.nio.file.Files;
import java.util.List;

/** A server in the test's JVM, whose classes are already loaded and compiled. */
final class EmbeddedServer {
  private final Server server;

  EmbeddedServer(List<String> arguments) throws Exception {
    Launcher.announce();
    // Preset SQLite's library path. Otherwise the first server in this JVM would point it at its
    // own directory, and all later servers would look there.
    System.setProperty("org.sqlite.lib.path", "");
    ConfigResult result = ConfigLoader.load(arguments);
    if (!(result instanceof ConfigResult.Loaded loaded)) {
      throw new IllegalArgumentException(result.toString());
    }
    server = Server.start(loaded.config(), loaded.local(), SystemdService.none(), LocalWorker::new);
    // The CLI probes server.lock to see if a server is running. In the same JVM, closing that file
    // would release the server's POSIX lock, so delete it. The CLI then assumes that the data
    // directory is in use.
    Files.delete(loaded.config().dataDir().resolve("server.lock"));
  }

  /** Stops the server cleanly, as SIGTERM would. */
  void stop() {
    server.close();
  }

  /** Stops the server without first handing its duties over to the other servers. */
  void close() {
    server.closeWithoutSignOff();
  }
}
