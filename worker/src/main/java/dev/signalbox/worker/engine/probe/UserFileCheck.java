package dev.signalbox.worker.engine.probe;

import dev.signalbox.core.run.Outcome;
import dev.signalbox.files.FileProblem;
import dev.signalbox.worker.user.OsUser;
import dev.signalbox.worker.user.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Checks for a file with the permissions of a namespace's OS user. */
record UserFileCheck(Path file, String user) implements ProbeCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Override
  public Seen look() throws InterruptedException {
    try {
      Subprocess.Result stat =
          OsUser.resolve(user)
              .requireSwitch()
              .shell(TIMEOUT, "exec stat -L -c %s -- \"$1\"", file.toString())
              .run();
      if (stat.code() == 0 && stat.text().matches("[0-9]{1,19}")) {
        return FileCheck.found(file, stat.text());
      }
      return Seen.notYet(
          stat.error().endsWith("No such file or directory")
              ? file + " does not exist"
              : file + " cannot be accessed by the OS user " + user);
    } catch (FileProblem e) {
      String message = String.valueOf(e.getMessage());
      return new Seen(message, Optional.of(Outcome.failed(message)));
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      return Seen.notYet(file + " cannot be accessed: " + e);
    }
  }
}
