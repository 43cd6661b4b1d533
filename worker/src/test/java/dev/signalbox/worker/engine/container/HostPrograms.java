package dev.signalbox.worker.engine.container;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Finds and runs the programs that the container fixtures need. */
public final class HostPrograms {
  private HostPrograms() {}

  /** The programs that are not on the PATH. */
  public static List<String> missing(String... programs) {
    return Stream.of(programs).filter(program -> !isOnPath(program)).toList();
  }

  private static boolean isOnPath(String program) {
    return Stream.of(System.getenv("PATH").split(":", -1))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }

  /** Requires root, and these programs on the PATH. */
  public static void requireAsRoot(String... programs) {
    List<String> missing = missing(programs);
    require(missing.isEmpty(), missing + " not found on the PATH; see CONTRIBUTING.md");
    require("root".equals(System.getProperty("user.name")), "only root can start containers");
  }

  /** Skips the test if a prerequisite is missing, or fails it with SIGNALBOX_TEST_STRICT=1. */
  public static void require(boolean present, String problem) {
    if (!present && "1".equals(System.getenv("SIGNALBOX_TEST_STRICT"))) {
      throw new AssertionError(problem);
    }
    Assumptions.assumeTrue(present, problem);
  }

  /** Returns the command's stdout and stderr; throws if it fails. */
  public static String run(List<String> argv) {
    try {
      Process process = new ProcessBuilder(argv).redirectErrorStream(true).start();
      process.getOutputStream().close();
      try (InputStream out = process.getInputStream()) {
        String text = new String(out.readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
          throw new IOException(argv + " failed: " + text);
        }
        return text;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
