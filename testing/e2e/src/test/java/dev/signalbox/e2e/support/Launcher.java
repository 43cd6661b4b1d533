package dev.signalbox.e2e.support;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs {@code bin/signalbox} as a user would. {@code start} always starts a process. The other
 * methods run the command in this JVM where they {@linkplain EmbeddedCli#canRun can}.
 */
public final class Launcher {
  private static final int TIMEOUT_S = 100;

  private Launcher() {}

  public record Result(int exitCode, String out, String err) {}

  public static Path root() {
    return Path.of(System.getProperty("signalbox.test.root", "../..")).toAbsolutePath().normalize();
  }

  public static Path path() {
    return root().resolve("bin/signalbox");
  }

  /** Sets the launcher path with which servers and CLIs in this JVM start child processes. */
  static void announce() {
    System.setProperty("signalbox.launcher", path().toString());
  }

  public static Process start(Path out, Path err, String... arguments) throws Exception {
    return startIn(root(), Map.of(), out, err, arguments);
  }

  private static Process startIn(
      Path directory, Map<String, String> variables, Path out, Path err, String... arguments)
      throws Exception {
    List<String> command = new ArrayList<>();
    // Reset SIGINT: tests started in the background of a script ignore it, and children inherit
    // that.
    command.addAll(List.of("env", "--default-signal=INT", path().toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.environment().putAll(variables);
    return builder.start();
  }

  public static Result run(String... arguments) throws Exception {
    return runIn(root(), arguments);
  }

  public static Result runIn(Path directory, String... arguments) throws Exception {
    return runWith(directory, Map.of(), arguments);
  }

  public static Result runWith(Path directory, Map<String, String> variables, String... arguments)
      throws Exception {
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.putAll(variables);
    var cli = new EmbeddedCli(directory.toRealPath(), environment, List.of(arguments));
    return cli.canRun() ? runEmbedded(cli) : runProcess(directory, variables, arguments);
  }

  private static Result runEmbedded(EmbeddedCli cli) throws Exception {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var exitCode = new FutureTask<>(() -> cli.run(InputStream.nullInputStream(), out, err));
    Thread.ofPlatform().daemon().start(exitCode);
    try {
      return new Result(
          exitCode.get(TIMEOUT_S, TimeUnit.SECONDS),
          out.toString(StandardCharsets.UTF_8),
          err.toString(StandardCharsets.UTF_8));
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "still running: " + cli.arguments() + "\n" + err.toString(StandardCharsets.UTF_8), e);
    } finally {
      exitCode.cancel(true);
    }
  }

  private static Result runProcess(
      Path directory, Map<String, String> variables, String... arguments) throws Exception {
    Path out = Files.createTempFile("signalbox", ".out");
    Path err = Files.createTempFile("signalbox", ".err");
    try {
      Process process = startIn(directory, variables, out, err, arguments);
      if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IllegalStateException(
            "still running: " + String.join(" ", arguments) + "\n" + Files.readString(err));
      }
      return new Result(process.exitValue(), text(out), text(err));
    } finally {
      Files.delete(out);
      Files.delete(err);
    }
  }

  private static String text(Path file) throws Exception {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }
}
