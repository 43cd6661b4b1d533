package dev.signalbox.worker.engine.probe;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;

/** Checks whether a file or directory exists. */
record FileCheck(Path file) implements ProbeCheck {
  /** Returns a check that runs as this OS user; empty means the worker's user. */
  static ProbeCheck as(String user, Path file) {
    return user.isEmpty() ? new FileCheck(file) : new UserFileCheck(file, user);
  }

  static Seen found(Path file, String size) {
    return Seen.there(
        file + " exists, with " + size + " bytes", Map.of("path", file.toString(), "size", size));
  }

  @Override
  public Seen look() {
    try {
      return found(file, Long.toString(Files.size(file)));
    } catch (NoSuchFileException e) {
      return Seen.notYet(file + " does not exist");
    } catch (IOException e) {
      return Seen.notYet(file + " cannot be accessed: " + e);
    }
  }
}
