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
    // Otherwise all later servers would look for SQLite's library in the first one's directory.
    System.setProperty("org.sqlite.lib.path", "");
    ConfigResult result = ConfigLoader.load(arguments);
    if (!(result instanceof ConfigResult.Loaded loaded)) {
      throw new IllegalArgumentException(result.toString());
    }
    server = Server.start(loaded.config(), loaded.local(), SystemdService.none(), LocalWorker::new);
    // Delete the lock file: a CLI in this JVM would release the POSIX lock by closing the file.
    // Without the file, the CLI assumes that the directory is in use.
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
