package dev.signalbox.e2e.ui;

import static dev.signalbox.e2e.ui.Ui.button;
import static dev.signalbox.e2e.ui.Ui.expect;
import static dev.signalbox.e2e.ui.Ui.menuLink;
import static dev.signalbox.e2e.ui.Ui.role;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests features that several web UI pages share: the time zone, filters, scripts and graphs. */
@Tag("slow")
@Tag("browser")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UiFrameTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();
  private Ui ui;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    ui = Ui.start(CHROMIUM, dir);
  }

  @AfterAll
  void stop() throws Exception {
    if (ui != null) {
      ui.close();
    }
  }

  @Test
  void theChosenTimeZoneAppliesAtOnceAndStays() throws Exception {
    String run = ui.awaitEnd(ui.submit("zoned", "script: 'true'"));
    DailyTask task = DailyTask.start(ui);
    Page page = task.page();
    task.click(menuLink(page, "Runs"));
    task.click(role(page, AriaRole.BUTTON, "Time zone"));
    task.select(page.getByLabel("Show times in"), "Australia/Eucla");
    ui.assertSound(page);
    task.click(button(page, "Save"));

    Locator time =
        role(page, AriaRole.ROW, "zoned")
            .filter(new Locator.FilterOptions().setHasText(run))
            .locator("time")
            .first();
    String expected =
        DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss")
            .format(
                Instant.parse(time.getAttribute("datetime")).atZone(ZoneId.of("Australia/Eucla")));
    expect(time).hasAttribute("title", expected);
    page.reload();
    expect(time).hasAttribute("title", expected);
    expect(button(page, "Time zone: Australia/Eucla")).isVisible();
    page.setViewportSize(400, 800);
    ui.assertSound(page);
  }

  @Test
  void theFirstPageLoadsOnlyTheScriptsThatItsHtmlNames() throws Exception {
    Page page = ui.open("");
    expect(role(page, AriaRole.HEADING, "Overview")).isVisible();
    ui.assertSound(page);
    assertThat(
            page.evaluate(
                """
        performance.getEntriesByType('resource').map(({ name }) => name.split('/').pop())
          .filter((name) => name.endsWith('.js') && !document.head.innerHTML.includes(name))
        """))
        .isEqualTo(List.of());
  }

  @Test
  void filtersStayBetweenPages() throws Exception {
    ui.apply("load", "{namespace: team, script: 'true'}");
    Page page = ui.open("jobs?search=lo&namespace=team");
    menuLink(page, "Runs").click();
    expect(page).hasURL(ui.url("runs?namespace=team"));
    menuLink(page, "Cluster").click();
    menuLink(page, "Jobs").click();
    expect(page).hasURL(ui.url("jobs?search=lo&namespace=team"));

    page.navigate(ui.url("runs?name=team/load"));
    menuLink(page, "Jobs").click();
    expect(page).hasURL(ui.url("jobs?search=lo&namespace=team"));
    page.getByLabel("Namespace").selectOption("");
    menuLink(page, "Runs").click();
    expect(page).hasURL(ui.url("runs"));
  }

  @Test
  void aLoopCountsItsFailuresAndLeadsToThem() throws Exception {
    String job =
        "tasks: {store: {for-each: %s, command: [test, '${each}', -lt, '17']}}"
            .formatted(IntStream.range(0, 20).boxed().toList());
    String run = ui.awaitEnd(ui.submit("loop", job));
    Page page = ui.open("runs/" + run);
    Locator graph = page.locator(".graph");

    button(page, "Expand groups").click();
    expect(graph.locator("a")).hasCount(20);
    assertThat(graph.evaluate("(graph) => graph.scrollHeight < 500")).isEqualTo(true);
    ui.assertSound(page);
    button(page, "Full screen").click();
    expect(page.locator(":fullscreen .graph")).isVisible();
    button(page, "Collapse groups").click();
    role(graph, AriaRole.LINK, "3 of 20 failed").click();

    expect(page).hasURL(ui.url("runs/" + run + "?task=store.17&state=FAILED"));
    expect(page.locator(".task-list a")).hasCount(3);
  }
}
