package dev.signalbox.e2e.ui;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@link Chromium} notices the defects that the web UI's tests rely on it to notice. */
@Tag("slow")
@Tag("browser")
class ChromiumCanaryTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();

  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  /**
   * Serves an HTML page with this content under a strict Content-Security-Policy, and returns its
   * URL.
   */
  private String serve(String content) {
    byte[] page =
        """
        <!doctype html><html lang="en"><title>Canary</title><link rel="icon" href="data:,">
        <main><h1>Canary</h1>%s</main></html>
        """
            .formatted(content)
            .getBytes(UTF_8);
    server.createContext(
        "/page",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("Content-Type", "text/html");
            exchange
                .getResponseHeaders()
                .add("Content-Security-Policy", "default-src 'self'; img-src data:");
            exchange.sendResponseHeaders(200, page.length);
            exchange.getResponseBody().write(page);
          }
        });
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/page";
  }

  @Test
  void aCorrectPageHasNoFindings() {
    Page page =
        CHROMIUM.open(serve(""), Chromium.Options.DESKTOP.withViewport(400, 700).inDarkMode());
    assertThat(page.evaluate("innerWidth")).isEqualTo(400);
    assertThat(page.evaluate("matchMedia('(prefers-color-scheme: dark)').matches")).isEqualTo(true);
    assertThat(CHROMIUM.accessibilityViolations(page)).isEmpty();
    assertThat(CHROMIUM.problems()).isEmpty();
  }

  @Test
  void aButtonWithoutANameIsAnAccessibilityViolation() {
    Page page = CHROMIUM.open(serve("<button id=\"nameless\"></button>"));
    assertThat(CHROMIUM.accessibilityViolations(page))
        .singleElement()
        .asString()
        .contains("button-name", "#nameless");
  }

  @Test
  void anInlineScriptIsACspViolation() {
    Page page = CHROMIUM.open(serve("<script>document.title = 'ran'</script>"));
    assertThat(page.title()).isEqualTo("Canary");
    page.waitForCondition(() -> CHROMIUM.problems().toString().contains("CSP violation"));
    assertThat(CHROMIUM.problems())
        .anyMatch(problem -> problem.contains("CSP violation: script-src-elem blocked inline"));
  }

  @Test
  void errorsDialogsAndUnexpectedFailedRequestsAreProblems() {
    Page page = CHROMIUM.open(serve(""));
    CHROMIUM.expectFailedRequests("/allowed");
    page.evaluate(
        """
        async () => {
          await fetch('/allowed');
          await fetch('/missing');
          alert('hello');
          setTimeout(() => { throw new Error('uncaught'); });
        }
        """);
    page.waitForCondition(() -> CHROMIUM.problems().size() >= 3);
    assertThat(CHROMIUM.problems())
        .satisfiesExactlyInAnyOrder(
            problem -> assertThat(problem).contains("console error", "404", "/missing"),
            problem -> assertThat(problem).isEqualTo("dialog: alert: hello"),
            problem -> assertThat(problem).contains("page error", "uncaught"));
  }
}
