package dev.signalbox.bench;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType.LaunchPersistentContextOptions;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.WaitUntilState;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The system's Chromium, with a new profile. It times page loads from inside the page. */
final class BenchBrowser implements AutoCloseable {
  /** The time from navigation until a page's content is painted, and what its probe returned. */
  record Painted(double ms, String content) {}

  private static final int WIDTH = 1440;
  private static final int HEIGHT = 900;

  /**
   * Calls the probe before each frame in which the DOM has changed. A message that is posted then
   * is delivered after the browser has laid out and painted that frame.
   */
  private static final String TIMER =
      """
      window.painted = new Promise((resolve, reject) => {
        const all = (selector) => [...document.querySelectorAll(selector)];
        const texts = (selector) => all(selector).map((element) => element.textContent.trim());
        const probe = () => { PROBE };
        let frame = 0;
        const observer = new MutationObserver(() => { frame ||= requestAnimationFrame(check); });
        function check() {
          frame = 0;
          const content = probe();
          if (!content) return;
          observer.disconnect();
          const channel = new MessageChannel();
          channel.port1.onmessage = () => resolve([performance.now(), content]);
          channel.port2.postMessage(0);
        }
        observer.observe(document, { childList: true, characterData: true, subtree: true });
        setTimeout(() => reject(new Error(
          `${location} is incomplete after a minute: ${document.body.innerText.slice(0, 2000)}`)), 60000);
      });
      """;

  private final Path profile;
  private final Playwright playwright;
  private final BrowserContext context;

  BenchBrowser(Path executable) throws IOException {
    // Unlike an incognito context, a profile has the disk and code caches that users have.
    profile = Files.createTempDirectory("signalbox-bench-browser");
    playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    LaunchPersistentContextOptions options =
        new LaunchPersistentContextOptions()
            .setExecutablePath(executable)
            // Chromium's sandbox does not run as root.
            .setChromiumSandbox(false)
            .setViewportSize(WIDTH, HEIGHT)
            .setLocale("en-US");
    context = playwright.chromium().launchPersistentContext(profile, options);
  }

  static Optional<Path> executable() {
    return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .map(directory -> Path.of(directory, "chromium"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /**
   * @param probe the body of a JavaScript function that returns the page's content as text once it
   *     is complete, and a falsy value before. It may call {@code all} and {@code texts}.
   */
  Tab newTab(String probe) {
    Page page = context.newPage();
    page.addInitScript(TIMER.replace("PROBE", probe));
    return new Tab(page);
  }

  @Override
  public void close() throws IOException {
    context.close();
    playwright.close();
    BenchServer.delete(profile);
  }

  /** A tab is blank between loads, so that each is a full navigation. */
  record Tab(Page page) implements AutoCloseable {
    Painted load(String url) {
      page.navigate(url, new Page.NavigateOptions().setWaitUntil(WaitUntilState.COMMIT));
      var result = (List<?>) Objects.requireNonNull(page.evaluate("window.painted"));
      page.navigate("about:blank");
      return new Painted(((Number) result.get(0)).doubleValue(), (String) result.get(1));
    }

    void clearCache() {
      CDPSession session = page.context().newCDPSession(page);
      session.send("Network.clearBrowserCache");
      session.detach();
    }

    @Override
    public void close() {
      page.close();
    }
  }
}
