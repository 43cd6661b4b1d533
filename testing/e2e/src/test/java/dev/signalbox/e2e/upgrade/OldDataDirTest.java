package dev.signalbox.e2e.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the log, history, output and key that a server of commit a5fa7f0f left after one run. Never
 * regenerate this fixture, because users have such directories.
 */
@Tag("slow")
class OldDataDirTest {
  private static final String OLD_TOKEN = "sb1_AQEEAAAAlcvKdaOuXlVRHSz9LLSLnw";

  @Test
  void oldTokensStillWorkAndRunNumbersContinue(@TempDir Path temp) throws Exception {
    Path dataDir = temp.resolve("data");
    copy(Launcher.root().resolve("testing/e2e/src/test/resources/old-data-dir"), dataDir);
    Path config = Files.writeString(temp.resolve("config.yaml"), "retention: 36500d\n");
    try (TestServer server = TestServer.embedded(dataDir, "--config", config.toString())) {
      Launcher.Result old = Launcher.run("fetch", "--server", server.address(), OLD_TOKEN);
      assertThat(old.out()).as(old.err()).contains("written long ago");
      Launcher.Result again = Launcher.run("retry", "--server", server.address(), "r1");
      assertThat(again.err()).contains("r2 SUCCEEDED");
      assertThat(again.out()).contains("written long ago");
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
