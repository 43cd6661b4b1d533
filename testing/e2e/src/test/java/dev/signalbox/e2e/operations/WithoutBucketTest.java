package dev.signalbox.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Scraped;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class WithoutBucketTest {
  @TempDir Path temp;

  @Test
  void theS3ClientIsNotLoaded() throws Exception {
    Path log = temp.resolve("classes");
    try (TestServer server =
        TestServer.spawnOn("-Xlog:class+load:file=" + log, temp.resolve("data"))) {
      String token =
          server.api().run(Client.document("{script: echo a | tee f, artifacts: f}")).getToken();
      assertThat(Client.fetchAll(server, token).lines()).containsExactly("a");
      assertThat(Scraped.of(server).values("signalbox_archive_failing")).containsExactly(0.0);
    }
    assertThat(Files.readAllLines(log))
        .anyMatch(line -> line.contains("store.Archiver "))
        .filteredOn(line -> line.contains(" software.amazon."))
        .isEmpty();
  }
}
