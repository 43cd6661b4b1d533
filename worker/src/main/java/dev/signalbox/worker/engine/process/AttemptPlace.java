package dev.signalbox.worker.engine.process;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.worker.user.UserDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Where an attempt's process finds its files. */
public interface AttemptPlace {
  /** Writes the attempt's script or request to a file that only its OS user can read. */
  Path write(AttemptKey key, byte[] bytes) throws IOException;

  /** Empty if the attempt runs as the worker's user. */
  default Optional<UserDirectory> userDirectory() {
    return Optional.empty();
  }

  record OfUser(UserDirectory directory) implements AttemptPlace {
    @Override
    public Path write(AttemptKey key, byte[] bytes) throws IOException {
      return directory.write(directory.path(), Map.of("program", bytes)).resolve("program");
    }

    @Override
    public Optional<UserDirectory> userDirectory() {
      return Optional.of(directory);
    }
  }
}
