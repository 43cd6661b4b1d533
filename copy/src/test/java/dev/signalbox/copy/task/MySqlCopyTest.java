package dev.signalbox.copy.task;

import dev.signalbox.sql.child.MySqlServer;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@Tag("databases")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MySqlCopyTest extends MariaDbCopyTest {
  private final MySqlServer server = new MySqlServer();
  private Path home;

  @BeforeAll
  void chooseHome(@TempDir Path directory) {
    home = directory;
  }

  @Override
  String createDatabase() throws Exception {
    return server.createUrl(home);
  }

  @AfterAll
  void stop() throws InterruptedException {
    server.stop();
  }
}
