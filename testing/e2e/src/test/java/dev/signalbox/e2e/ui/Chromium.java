package dev.signalbox.e2e.ui;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType.LaunchOptions;
import com.microsoft.playwright.ConsoleMessage;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.PlaywrightException;
import com.microsoft.playwright.options.ColorScheme;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The system's Chromium, shared by the tests of one class: {@code @RegisterExtension static final
 * Chromium CHROMIUM = new Chromium()}. A test's pages are closed when it ends. Like Playwright, it
 * must be used from one thread.
 */
public final class Chromium
    implements AutoCloseable,
        BeforeAllCallback,
        AfterTestExecutionCallback,
        AfterEachCallback,
        AfterAllCallback {
  /** The viewport is in CSS pixels. */
  public record Options(int width, int height, boolean dark, boolean testCertificates) {
    public static final Options DESKTOP = new Options(1440, 900, false, false);

    Options withViewport(int newWidth, int newHeight) {
      return new Options(newWidth, newHeight, dark, testCertificates);
    }

    Options inDarkMode() {
      return new Options(width, height, true, testCertificates);
    }

    /** Accepts the test CA's certificates, by turning off certificate verification. */
    Options acceptingTestCertificates() {
      return new Options(width, height, dark, true);
    }
  }

  private static final String REPORT_CSP_VIOLATIONS =
      """
      addEventListener('securitypolicyviolation', (event) =>
        console.error(`CSP violation: ${event.effectiveDirective} blocked ${event.blockedURI}`), true);
      """;

  private static final String RUN_AXE =
      """
      async () => (await axe.run({ resultTypes: ['violations'] })).violations.flatMap((rule) =>
        rule.nodes.map((node) =>
          `${rule.id} (${rule.impact}): ${rule.help}\\n  at ${node.target}: ${node.html}\\n  ${node.failureSummary}`))
      """;

  private final List<BrowserContext> contexts = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final List<String> expectedFailures = new ArrayList<>();
  private @Nullable Playwright playwright;
  private @Nullable Browser browser;

  @Override
  public void beforeAll(ExtensionContext testClass) throws Exception {
    launch();
  }

  void launch() throws Exception {
    Shell.assumeInstalled("chromium");
    Path executable = Path.of(Shell.run("command -v chromium").output().strip());
    playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    // Chromium's sandbox refuses to run as root.
    browser =
        playwright
            .chromium()
            .launch(new LaunchOptions().setExecutablePath(executable).setChromiumSandbox(false));
  }

  public Page open(String url) {
    return open(url, Options.DESKTOP);
  }

  /** Opens a URL in a new context. For a second tab, use {@code page.context().newPage()}. */
  public Page open(String url, Options options) {
    Page page = newContext(options).newPage();
    page.navigate(url);
    return page;
  }

  /** A context has its own cookies and storage. Its locale is en-US and its time zone is UTC. */
  BrowserContext newContext(Options options) {
    BrowserContext context =
        Objects.requireNonNull(browser, "declare the Chromium as a static @RegisterExtension field")
            .newContext(
                new NewContextOptions()
                    .setViewportSize(options.width(), options.height())
                    .setColorScheme(options.dark() ? ColorScheme.DARK : ColorScheme.LIGHT)
                    .setIgnoreHTTPSErrors(options.testCertificates())
                    .setLocale("en-US")
                    .setTimezoneId("UTC"));
    contexts.add(context);
    context.addInitScript(REPORT_CSP_VIOLATIONS);
    context.onConsoleMessage(this::recordConsoleError);
    context.onWebError(error -> problems.add("page error: " + error.error()));
    context.onDialog(
        dialog -> {
          problems.add("dialog: " + dialog.type() + ": " + dialog.message());
          dialog.dismiss();
        });
    return context;
  }

  /** For the rest of this test, ignores failed requests whose URL contains the text. */
  void expectFailedRequests(String urlPart) {
    expectedFailures.add(urlPart);
  }

  private void recordConsoleError(ConsoleMessage message) {
    String location = message.location();
    boolean expected =
        message.text().startsWith("Failed to load resource")
            && expectedFailures.stream().anyMatch(location::contains);
    if (message.type().equals("error") && !expected) {
      problems.add("console error: " + message.text() + " at " + location);
    }
  }

  /** The uncaught errors, console errors, CSP violations and dialogs of this test's pages. */
  public List<String> problems() {
    // Make a no-op call on each page, because Playwright delivers pending events, such as console
    // errors, only during a call.
    pages().forEach(page -> page.evaluate("0"));
    return List.copyOf(problems);
  }

  /** Runs axe on the page as it is now. Each entry names a rule, an element and the fix. */
  List<String> accessibilityViolations(Page page) {
    // Unlike a script element, evaluate is exempt from the page's Content-Security-Policy.
    if (Boolean.TRUE.equals(page.evaluate("typeof axe === 'undefined'"))) {
      page.evaluate(axeSource() + "\n;undefined");
    }
    var violations = (List<?>) Objects.requireNonNull(page.evaluate(RUN_AXE));
    return violations.stream().map(String::valueOf).toList();
  }

  private static String axeSource() {
    try (InputStream source = Chromium.class.getResourceAsStream("/axe.min.js")) {
      return new String(Objects.requireNonNull(source, "axe.min.js").readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<Page> pages() {
    return contexts.stream().flatMap(context -> List.copyOf(context.pages()).stream()).toList();
  }

  /**
   * Saves screenshots of a failed test. This callback runs before the test's {@code @AfterEach}
   * methods, which may stop the server.
   */
  @Override
  public void afterTestExecution(ExtensionContext test) {
    test.getExecutionException().ifPresent(failure -> saveScreenshots(test, failure));
  }

  private void saveScreenshots(ExtensionContext test, Throwable failure) {
    // The hash tells the invocations of a parameterized test apart.
    String name =
        "%s.%s-%08x"
            .formatted(
                test.getRequiredTestClass().getSimpleName(),
                test.getRequiredTestMethod().getName(),
                test.getUniqueId().hashCode());
    List<Page> pages = pages();
    for (int i = 0; i < pages.size(); i++) {
      Path file = Launcher.root().resolve("target/test-reports/" + name + "-" + (i + 1) + ".png");
      try {
        pages.get(i).screenshot(new Page.ScreenshotOptions().setPath(file));
        System.err.println("Screenshot of " + pages.get(i).url() + ": " + file);
      } catch (PlaywrightException e) {
        failure.addSuppressed(e);
      }
    }
    problems.forEach(System.err::println);
  }

  @Override
  public void afterEach(ExtensionContext test) {
    try {
      contexts.forEach(BrowserContext::close);
    } finally {
      contexts.clear();
      problems.clear();
      expectedFailures.clear();
    }
  }

  @Override
  public void afterAll(ExtensionContext testClass) {
    close();
  }

  @Override
  public void close() {
    if (playwright != null) {
      playwright.close();
      playwright = null;
      browser = null;
    }
  }
}
