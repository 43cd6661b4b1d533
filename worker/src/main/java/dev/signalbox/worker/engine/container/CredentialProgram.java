package dev.signalbox.worker.engine.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs a program that prints credentials: a kubeconfig's plugin, or a Docker credential helper. */
public final class CredentialProgram {
  private static final int TIMEOUT_SECONDS = 60;
  private static final int OUTPUT_BYTES_MAX = 1024 * 1024;

  private CredentialProgram() {}

  /** The program's result. The standard output of a successful run is secret. */
  public record Result(int exitCode, String stdout, String stderr) {
    @Override
    public String toString() {
      return "exit code " + exitCode;
    }
  }

  /** Runs the program without a shell, adding the variables to this process's environment. */
  public static Result run(List<String> argv, Map<String, String> variables, String input)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(argv);
    builder.environment().putAll(variables);
    Process process = builder.start();
    try {
      Future<String> stdout = read(process.getInputStream());
      Future<String> stderr = read(process.getErrorStream());
      write(process, input);
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException(argv.getFirst() + " did not exit within " + TIMEOUT_SECONDS + " s");
      }
      return new Result(
          process.exitValue(),
          stdout.get(TIMEOUT_SECONDS, TimeUnit.SECONDS),
          stderr.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("cannot read the output of " + argv.getFirst(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  private static void write(Process process, String input) {
    try (OutputStream stdin = process.getOutputStream()) {
      stdin.write(input.getBytes(UTF_8));
    } catch (IOException ignored) {
      // The program exited without reading its input. Its exit code gives the reason.
    }
  }

  private static Future<String> read(InputStream stream) {
    var text = new FutureTask<>(() -> new String(stream.readNBytes(OUTPUT_BYTES_MAX), UTF_8));
    Thread.ofPlatform().daemon().name("credential-program").start(text);
    return text;
  }
}
