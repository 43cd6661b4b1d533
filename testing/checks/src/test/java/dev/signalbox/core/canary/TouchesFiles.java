package dev.signalbox.core.canary;

import dev.signalbox.api.v1.Run;
import java.nio.file.Files;
import java.nio.file.Path;

/** Deliberately breaks the rules that core does no I/O and uses no other module. */
public final class TouchesFiles {
  public boolean exists(Run run) {
    return Files.exists(Path.of(run.getId()));
  }
}
