package dev.signalbox.worker.user;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A system tool that runs without the worker's environment. A task can stop or trace a tool that
 * runs as its user, so every wait has a timeout and can be interrupted.
 */
public record Subprocess(List<String> argv, Duration timeout) {
  static final String PATH = "/usr/bin:/bin:/usr/sbin:/sbin";
  static final Duration SHORT = Duration.ofSeconds(30);

  private static final int OUTPUT_BYTES_MAX = 1 << 20;
  private static final int ERROR_BYTES_MAX = 500;

  /** Writes the standard input. */
  public interface Input {
    Input NONE = _ -> {};

    void write(OutputStream to) throws IOException;
  }

  /** Reads the standard output. */
  public interface Output {
    void read(InputStream from) throws IOException;
  }

  /** The exit code, and the start of what the tool wrote. */
  public record Result(int code, byte[] output, String error) {
    public String text() {
      return new String(output, StandardCharsets.UTF_8).strip();
    }
  }

  public Result run() throws IOException {
    var bytes = new ByteArrayOutputStream();
    Result result = run(Input.NONE, from -> bytes.writeBytes(from.readNBytes(OUTPUT_BYTES_MAX)));
    return new Result(result.code(), bytes.toByteArray(), result.error());
  }

  Result run(Input input, Output output) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(argv).directory(new File("/"));
    builder.environment().clear();
    builder.environment().put("PATH", PATH);
    long endNs = System.nanoTime() + timeout.toNanos();
    Process process = builder.start();
    try {
      Future<String> unwritten = start(() -> write(input, process));
      Future<String> error = start(() -> error(process));
      await(start(() -> read(output, process)), endNs);
      int code = await(process.onExit(), endNs).exitValue();
      // Report a write error only on exit code 0: otherwise the tool's own error explains more.
      String problem = await(unwritten, endNs);
      if (code == 0 && !problem.isEmpty()) {
        throw new IOException(problem);
      }
      return new Result(code, new byte[0], await(error, endNs));
    } finally {
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.toHandle().destroyForcibly();
      }
    }
  }

  private static String write(Input input, Process process) {
    try (OutputStream to = process.getOutputStream()) {
      input.write(to);
      return "";
    } catch (IOException e) {
      return e.toString();
    }
  }

  private static boolean read(Output output, Process process) throws IOException {
    try (InputStream from = process.getInputStream()) {
      output.read(from);
      return true;
    }
  }

  private static String error(Process process) throws IOException {
    try (InputStream from = process.getErrorStream()) {
      byte[] first = from.readNBytes(ERROR_BYTES_MAX);
      from.transferTo(OutputStream.nullOutputStream());
      return new String(first, StandardCharsets.UTF_8).replaceAll("\\p{Cntrl}+", " ").strip();
    }
  }

  private static <T> Future<T> start(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    // A virtual thread that blocks on a process's pipe would pin its carrier thread.
    Thread.ofPlatform().daemon().name("subprocess").start(task);
    return task;
  }

  private <T> T await(Future<T> future, long endNs) throws IOException {
    try {
      return future.get(endNs - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("a system tool did not finish in " + timeout.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }
}
