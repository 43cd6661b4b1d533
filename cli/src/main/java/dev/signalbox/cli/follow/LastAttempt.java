package dev.signalbox.cli.follow;

import dev.signalbox.api.v1.Response;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.error.ErrorCode;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Passes on only the results of each task's last attempt. An attempt that may be retried is
 * buffered until it succeeds or is known to be the last. The buffer is a file, because results can
 * be large.
 */
final class LastAttempt extends ResultFilter {

  /** The attempt limit of a task that may rerun after a success, and so is always buffered. */
  static final int MAY_REPEAT = Integer.MAX_VALUE;

  private final Map<String, Integer> attemptsMax;
  private final Map<String, Held> held = new HashMap<>();

  /** {@code attemptsMax} is keyed by task name. */
  LastAttempt(Results results, Map<String, Integer> attemptsMax) {
    super(results);
    this.attemptsMax = attemptsMax;
  }

  @Override
  public void head(Response response) {
    if (!hold(response)) {
      results.head(response);
    }
  }

  @Override
  public void rows(Response response) {
    if (!hold(response)) {
      results.rows(response);
    }
  }

  @Override
  public void end(Response response) {
    if (!hold(response)) {
      results.end(response);
    }
  }

  @Override
  public void attempt(Response response) {
    Held before = held.get(response.getTask());
    if (before == null) {
      return;
    }
    if (before.attempt < response.getAttempt()) {
      before.drop();
      held.remove(response.getTask());
    } else if (response.getStatus().getState().equals("SUCCEEDED")
        && attemptsMax(response.getTask()) != MAY_REPEAT) {
      release(response.getTask());
    }
  }

  @Override
  public void flush() {
    // No more retries follow, so pass on all buffered results.
    List.copyOf(held.keySet()).forEach(this::release);
    results.flush();
  }

  @Override
  public void taskSucceeded(String task) {
    release(task);
  }

  /** Tasks that a loop or nested job adds later are unknown, so they are assumed to repeat. */
  private int attemptsMax(String task) {
    return attemptsMax.getOrDefault(task, attemptsMax.isEmpty() ? 1 : MAY_REPEAT);
  }

  private boolean hold(Response response) {
    int most = attemptsMax(response.getTask());
    if (most == 1 || response.getAttempt() >= most) {
      return false;
    }
    held.computeIfAbsent(response.getTask(), task -> new Held(response.getAttempt())).add(response);
    return true;
  }

  private void release(String task) {
    Held rows = held.remove(task);
    if (rows == null) {
      return;
    }
    try (InputStream in = rows.read()) {
      for (Response each = Response.parseDelimitedFrom(in);
          each != null;
          each = Response.parseDelimitedFrom(in)) {
        switch (each.getKindCase()) {
          case HEAD -> results.head(each);
          case STATEMENT_END -> results.end(each);
          default -> results.rows(each);
        }
        results.page();
      }
    } catch (IOException e) {
      throw broken(e);
    } finally {
      rows.drop();
    }
  }

  private static CliException broken(IOException e) {
    return CliException.usage(
        ErrorCode.CLI_BUFFER_FULL.message(
            ("cannot buffer the rows of a retryable attempt in %s: %s; free some space there, or"
                    + " fetch them again with --json. The run continues")
                .formatted(System.getProperty("java.io.tmpdir"), e.getMessage())),
        e);
  }

  /** An attempt's results so far, buffered in a temporary file. */
  private static final class Held {
    private final int attempt;
    private @Nullable Path file;
    private @Nullable OutputStream out;

    Held(int attempt) {
      this.attempt = attempt;
    }

    void add(Response response) {
      try {
        if (out == null) {
          file = Files.createTempFile("signalbox-rows", null);
          file.toFile().deleteOnExit();
          out = new BufferedOutputStream(Files.newOutputStream(file), 64 * 1024);
        }
        response.writeDelimitedTo(out);
      } catch (IOException e) {
        throw broken(e);
      }
    }

    InputStream read() throws IOException {
      if (out == null || file == null) {
        return InputStream.nullInputStream();
      }
      out.close();
      return new BufferedInputStream(Files.newInputStream(file), 64 * 1024);
    }

    void drop() {
      try {
        if (out != null && file != null) {
          out.close();
          Files.deleteIfExists(file);
        }
      } catch (IOException e) {
        // Ignored: the temporary file is also registered with deleteOnExit.
        return;
      }
    }
  }
}
