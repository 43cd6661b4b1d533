package dev.signalbox.testrunner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** A test JVM, which runs batches until none is left. Arguments: MODULE QUEUE RESULTS STRICT. */
public final class ForkMain {
  private ForkMain() {}

  public static void main(String[] arguments) {
    // Exit explicitly if the main thread fails, because threads that tests left behind would keep
    // the JVM alive.
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (_, e) -> {
              e.printStackTrace();
              System.exit(1);
            });
    ProcessTree.exitWithParent();
    var writer =
        new ResultWriter(arguments[0], Path.of(arguments[2]), Boolean.parseBoolean(arguments[3]));
    drain(new BatchQueue(Path.of(arguments[1])), writer);
    System.exit(writer.complete() ? 0 : 1);
  }

  private static void drain(BatchQueue queue, ResultWriter writer) {
    try (LauncherSession session = LauncherFactory.openSession()) {
      for (Optional<Path> batch = queue.claim(); batch.isPresent(); batch = queue.claim()) {
        var tests =
            Files.readAllLines(batch.get()).stream()
                .map(DiscoverySelectors::selectUniqueId)
                .toList();
        session
            .getLauncher()
            .execute(LauncherDiscoveryRequestBuilder.request().selectors(tests).build(), writer);
        Files.delete(batch.get());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
