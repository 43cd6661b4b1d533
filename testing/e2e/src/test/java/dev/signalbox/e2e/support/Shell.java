package dev.signalbox.e2e.support;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** Runs a line of bash, with arguments from {@code $0} on. */
public final class Shell {
  private Shell() {}

  /**
   * The result of a command.
   *
   * @param output standard output and error, interleaved
   */
  public record Result(int exitCode, String output) {
    /** Returns the output if the exit code is 0. */
    public String orThrow() {
      if (exitCode != 0) {
        throw new IllegalStateException("exit code " + exitCode + ": " + output);
      }
      return output;
    }
  }

  /** Sends a signal with the shell's builtin, since not every machine has a kill program. */
  public static void signal(String name, long pid) throws Exception {
    run("kill -" + name + " " + pid);
  }

  /** Skips the test if a program is not installed. */
  public static void assumeInstalled(String program) throws Exception {
    Assumptions.assumeTrue(
        run("command -v " + program).exitCode() == 0, program + " is not installed");
  }

  public static Result run(String line, String... arguments) throws Exception {
    return runIn(List.of(), line, arguments);
  }

  /** Runs bash through another command, such as nsenter. */
  public static Result runIn(List<String> wrapper, String line, String... arguments)
      throws Exception {
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(List.of("bash", "-c", line));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Result(process.waitFor(), output);
  }
}
