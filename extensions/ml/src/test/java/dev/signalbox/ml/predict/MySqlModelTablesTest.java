package dev.signalbox.ml.predict;

import dev.signalbox.sql.child.MySqlServer;
import dev.signalbox.sql.child.SqlChild;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/** MySQL 8, with a packet size that is smaller than the large model. */
@Tag("databases")
class MySqlModelTablesTest extends MariaDbModelTablesTest {
  private final MySqlServer server = new MySqlServer();

  @Override
  SqlChild.Setup create(Path directory) throws Exception {
    return SqlChild.Setup.in(directory).datasource(server.createUrl(directory));
  }

  @AfterAll
  @Override
  void close() throws Exception {
    try {
      super.close();
    } finally {
      server.stop();
    }
  }
}
