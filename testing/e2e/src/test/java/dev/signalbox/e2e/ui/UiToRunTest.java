package dev.signalbox.e2e.ui;

import static dev.signalbox.e2e.ui.Ui.button;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.worker.engine.docker.DockerDaemon;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the {@code TO RUN} SQL clause in the web UI. It is outside the docker suite, where the
 * network interfaces of pods make Chromium abort requests. The Docker daemon here has its own
 * network namespace.
 */
@Tag("slow")
@Tag("browser")
@Timeout(300)
final class UiToRunTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();

  @Test
  void theSqlPageShowsTheResultsOfAllStages(@TempDir Path temp) throws Exception {
    String docker = DockerDaemon.shared().host();
    String program =
        "select 'early'; select 1 TO RUN " + DockerDaemon.IMAGE + " CMD 'true'; select 'late'";
    try (var server = TestServer.spawn(temp.resolve("data"), "--docker.host", docker)) {
      Page page = CHROMIUM.open("http://" + server.httpAddress() + "/ui/sql");
      page.getByLabel("SQL program").focus();
      page.keyboard().insertText(program);
      button(page, "Run").click();
      page.setDefaultTimeout(180_000);

      page.locator("td:text-is('late')").waitFor();
      page.locator("td:text-is('early')").waitFor();
      assertThat(page.getByText("Container log").getAttribute("href")).contains("sql.3-run");
      assertThat(CHROMIUM.problems()).isEmpty();
    }
  }
}
