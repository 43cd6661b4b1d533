package dev.signalbox.server;

import dev.signalbox.core.error.Coded;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.tls.BootstrapDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The {@code signalbox auth bootstrap} command. It has the same exit codes as the server. */
final class BootstrapProgram {
  private BootstrapProgram() {}

  /** The arguments are those after {@code auth bootstrap}. */
  static int run(List<String> arguments) {
    List<String> rest = Main.splitOptions(arguments);
    int at = rest.indexOf("--workers");
    Optional<String> workers = Optional.empty();
    if (at >= 0 && at + 1 < rest.size()) {
      workers = Optional.of(rest.remove(at + 1));
      rest.remove(at);
    }
    if (rest.size() != 1
        || Stream.concat(rest.stream(), workers.stream())
            .anyMatch(path -> path.isEmpty() || path.startsWith("-"))) {
      System.err.println(
          ErrorCode.CLI_USAGE.message("usage: signalbox auth bootstrap DIR [--workers DIR]"));
      return Main.BAD_USAGE;
    }
    var directory = new BootstrapDirectory(Path.of(rest.getFirst()).toAbsolutePath());
    try {
      List<String> created = directory.generate();
      System.out.println(
          created.isEmpty()
              ? directory.path() + " is complete; nothing was changed"
              : "created " + String.join(", ", created) + " in " + directory.path());
      if (workers.isPresent()) {
        directory.copyForWorkers(Path.of(workers.get()).toAbsolutePath());
        System.out.println("copied the workers' files to " + workers.get());
      }
      return 0;
    } catch (IOException | GeneralSecurityException e) {
      String reason = String.valueOf(e.getMessage());
      System.err.println(
          e instanceof Coded
              ? reason
              : ErrorCode.TLS_INVALID_FILE.message("cannot write the bootstrap files: " + e));
      return Main.FAILED;
    }
  }
}
