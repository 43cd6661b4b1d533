package dev.signalbox.ml.copy;

import dev.signalbox.ml.predict.MySqlServer;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("databases")
class MySqlCopyTest extends MariaDbCopyTest {
  private static final MySqlServer SERVER = new MySqlServer();
  @TempDir static Path home;

  @Override
  String createDatabase() throws Exception {
    return SERVER.createUrl(home);
  }

  @AfterAll
  static void stop() throws InterruptedException {
    SERVER.stop();
  }
}
