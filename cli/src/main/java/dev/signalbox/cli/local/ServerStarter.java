package dev.signalbox.cli.local;

import java.nio.file.Path;

/** Starts a data directory's server in the background. */
public interface ServerStarter {
  StartedServer start(Path dataDir);

  Path log(Path dataDir);
}
