package dev.signalbox.cli.command.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.api.v1.Diagnosis;
import dev.signalbox.wire.doctor.Checks;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Checks this machine by running the server program, which can parse its configuration. */
final class MachineProcess {
  private static final Duration START_TIME = Duration.ofSeconds(60);

  private MachineProcess() {}

  /** Runs the server's {@code MachineCheck}, passing it the timeout and then {@code arguments}. */
  static List<Check> check(List<String> arguments, Duration timeout) throws InterruptedException {
    String launcher = System.getProperty("signalbox.launcher", "signalbox");
    List<String> command =
        new ArrayList<>(List.of(launcher, "server", "check-machine", "" + timeout.toSeconds()));
    command.addAll(arguments);
    try {
      return read(
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start(),
          timeout);
    } catch (IOException e) {
      return List.of(
          Checks.on(
              "machine",
              Checks.failed(
                  "program",
                  "the server's program could not check this machine: " + e.getMessage(),
                  "See its errors above. Check SIGNALBOX_SERVER_OPTS, and that no mount hangs.")));
    }
  }

  private static List<Check> read(Process process, Duration timeout)
      throws IOException, InterruptedException {
    CompletableFuture.delayedExecutor(timeout.plus(START_TIME).toSeconds(), TimeUnit.SECONDS)
        .execute(() -> process.toHandle().destroyForcibly());
    process.getOutputStream().close();
    try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
      // JVM options may make the process print other lines too.
      List<String> results =
          out.lines().filter(line -> line.startsWith(Checks.RESULT_PREFIX)).toList();
      int code = process.waitFor();
      if (results.isEmpty()) {
        throw new IOException("it exited with code " + code);
      }
      String encoded = results.getLast().substring(Checks.RESULT_PREFIX.length());
      return Diagnosis.parseFrom(Base64.getDecoder().decode(encoded)).getChecksList();
    }
  }
}
