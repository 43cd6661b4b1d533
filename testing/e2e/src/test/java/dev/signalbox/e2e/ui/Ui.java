package dev.signalbox.e2e.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PageAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;

/** A server without authentication for the web UI's tests, and their common assertions. */
final class Ui implements AutoCloseable {
  /** Opens a dialog, which is one of {@link Chromium#problems}, if a page treats it as HTML. */
  static final String MARKUP = "<img src=x onerror=alert(1)>";

  static final Chromium.Options NARROW_DARK =
      Chromium.Options.DESKTOP.withViewport(400, 800).inDarkMode();

  private static final int TIMEOUT_MS = 30_000;

  private final Chromium chromium;
  private final Path directory;
  private final TestServer server;

  private Ui(Chromium chromium, Path directory, TestServer server) {
    this.chromium = chromium;
    this.directory = directory;
    this.server = server;
  }

  /** The arguments go to {@code signalbox server}. */
  static Ui start(Chromium chromium, Path directory, String... arguments) throws Exception {
    return new Ui(chromium, directory, TestServer.spawn(directory.resolve("data"), arguments));
  }

  TestServer server() {
    return server;
  }

  /** The URL of a page such as {@code runs?state=FAILED}. */
  String url(String path) throws IOException {
    return "http://" + server.httpAddress() + "/ui/" + path;
  }

  Page open(String path) throws IOException {
    return chromium.open(url(path));
  }

  Page open(String path, Chromium.Options options) throws IOException {
    return chromium.open(url(path), options);
  }

  /** Calls a path below /v1/ with a JSON body, which may be empty. The call must succeed. */
  String rest(String method, String path, String json) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + server.httpAddress() + "/v1/" + path))
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(json))
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
      return response.body();
    }
  }

  /** Registers a job, or a new version of it. */
  void apply(String name, String yaml) {
    var request = ApplyJobsRequest.newBuilder().addDocuments(document(name, yaml)).build();
    var _ = server.stub(JobServiceGrpc::newBlockingStub).apply(request);
  }

  /** Starts a run of a job file, and returns its id. */
  String submit(String name, String yaml) {
    return submit(RunRequest.newBuilder().setDocument(document(name, yaml)));
  }

  String submit(RunRequest.Builder request) {
    return server.api().run(request.build()).getId();
  }

  /** Starts a run of a registered job with parameters such as {@code region=eu}. */
  String startJob(String job, String... parameters) {
    RunRequest.Builder request = RunRequest.newBuilder().setJob(job);
    for (String parameter : parameters) {
      int equals = parameter.indexOf('=');
      request.putParams(parameter.substring(0, equals), parameter.substring(equals + 1));
    }
    return submit(request);
  }

  private static JobDocument document(String name, String yaml) {
    return JobDocument.newBuilder().setName(name).setText(yaml).build();
  }

  Run get(String run) {
    return server.api().get(GetRequest.newBuilder().setRun(run).build());
  }

  /** Returns the run's id when the run has ended. */
  String awaitEnd(String run) throws Exception {
    Await.until(run + " ends", () -> get(run).hasEndTime());
    return run;
  }

  /**
   * Returns a shell command that blocks a task until the test calls {@link #release} with the same
   * gate name. The command needs no quoting in YAML.
   */
  String waitFor(String gate) {
    return "until test -e %1$s/%2$s.gate -o ! -e %1$s; do sleep 0.1; done"
        .formatted(directory, gate);
  }

  void release(String gate) throws IOException {
    Files.writeString(directory.resolve(gate + ".gate"), "");
  }

  /** Playwright's waiting assertions, with a timeout that suits a loaded machine. */
  static LocatorAssertions expect(Locator locator) {
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MS);
    return PlaywrightAssertions.assertThat(locator);
  }

  static PageAssertions expect(Page page) {
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MS);
    return PlaywrightAssertions.assertThat(page);
  }

  /** The elements with this role whose name contains the text, ignoring case. */
  static Locator role(Page page, AriaRole role, String name) {
    return role(page.locator("body"), role, name);
  }

  static Locator role(Locator scope, AriaRole role, String name) {
    return scope.getByRole(role, new Locator.GetByRoleOptions().setName(name));
  }

  /** The elements with this role and exactly this name. */
  static Locator exact(Page page, AriaRole role, String name) {
    return page.getByRole(role, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  static Locator button(Page page, String name) {
    return exact(page, AriaRole.BUTTON, name);
  }

  static Locator link(Page page, String name) {
    return exact(page, AriaRole.LINK, name);
  }

  /** A link of the main navigation. The page may have others with the same name. */
  static Locator menuLink(Page page, String name) {
    return exact(page, AriaRole.NAVIGATION, "Main").locator(link(page, name));
  }

  static Locator dialog(Page page) {
    return page.getByRole(AriaRole.DIALOG);
  }

  /** Once nothing is loading, the page passes axe, fits its width, and has caused no errors. */
  static void assertSound(Chromium chromium, Page page) {
    expect(page.locator(".loading")).hasCount(0);
    assertThat(chromium.accessibilityViolations(page)).isEmpty();
    assertThat(page.evaluate("Math.max(0, document.documentElement.scrollWidth - innerWidth)"))
        .as("horizontal overflow of %s in pixels", page.url())
        .isEqualTo(0);
    assertThat(chromium.problems()).isEmpty();
  }

  void assertSound(Page page) {
    assertSound(chromium, page);
  }

  @Override
  public void close() throws IOException {
    server.close();
    server.killSupervisor();
  }
}
