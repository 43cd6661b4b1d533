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
    // This process loses a POSIX lock when any of its threads closes the file, as the CLI does.
    // Without the file, the CLI takes the directory to be in use.
    Files.delete(loaded.config().dataDir().resolve("server.lock"));
  }

  /** Stops the server cleanly, as SIGTERM would. */
  void stop() {
    server.close();
  }

  /** Skips the hand-over to the other servers. */
  void close() {
    server.closeWithoutSignOff();
  }
}
