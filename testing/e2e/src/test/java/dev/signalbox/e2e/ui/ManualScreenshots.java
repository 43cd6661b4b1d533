package dev.signalbox.e2e.ui;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.options.ScreenshotAnimations;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Takes the manual's screenshots from a server that has the demo's jobs and runs. */
public final class ManualScreenshots {
  private static final int TIMEOUT_MS = 120_000;

  /** A page of the UI, and a text that it shows only with the demo's data. */
  private record Shot(String file, String path, String text, int heightPx) {}

  private static final List<Shot> SHOTS =
      List.of(
          new Shot("overview.png", "", "nightly", 904),
          new Shot("jobs.png", "jobs", "nightly", 700),
          new Shot("job.png", "jobs/weather/nightly", "publish", 772),
          new Shot("run.png", "runs/weather/nightly", "wind_speed", 1030),
          new Shot("lineage.png", "jobs/weather/nightly?tab=lineage", "bulletin", 524));

  private ManualScreenshots() {}

  /** The arguments are the server's HTTP URL and the output directory. */
  public static void main(String[] arguments) throws Exception {
    try (Chromium chromium = new Chromium()) {
      chromium.launch();
      for (Shot shot : SHOTS) {
        Page page = chromium.newContext(Chromium.Options.DESKTOP).newPage();
        page.setViewportSize(Chromium.Options.DESKTOP.width(), shot.heightPx());
        load(page, URI.create(arguments[0]).resolve("/ui/" + shot.path()), shot.text());
        if (!chromium.problems().isEmpty()) {
          throw new IllegalStateException(page.url() + ": " + chromium.problems());
        }
        Path file = Path.of(arguments[1], shot.file());
        page.screenshot(
            new Page.ScreenshotOptions()
                .setPath(file)
                .setAnimations(ScreenshotAnimations.DISABLED));
        System.out.println(file);
        page.close();
      }
    }
  }

  /** Playwright's NETWORKIDLE never comes, because the change stream stays open. */
  private static void load(Page page, URI url, String text) {
    Set<Request> pending = new HashSet<>();
    page.onRequest(pending::add);
    page.onRequestFinished(pending::remove);
    page.onRequestFailed(pending::remove);
    page.setDefaultTimeout(TIMEOUT_MS);
    page.navigate(url.toString());
    page.locator("main", new Page.LocatorOptions().setHasText(text)).waitFor();
    page.getByLabel("Time zone: UTC").waitFor();
    page.waitForCondition(
        () ->
            page.locator(".loading").count() == 0
                && pending.stream().allMatch(request -> request.url().contains("/v1/changes")));
  }
}
