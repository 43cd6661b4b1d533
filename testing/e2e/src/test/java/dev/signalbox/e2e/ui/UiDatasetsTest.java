package dev.signalbox.e2e.ui;

import static dev.signalbox.e2e.ui.Ui.MARKUP;
import static dev.signalbox.e2e.ui.Ui.button;
import static dev.signalbox.e2e.ui.Ui.dialog;
import static dev.signalbox.e2e.ui.Ui.expect;
import static dev.signalbox.e2e.ui.Ui.link;
import static dev.signalbox.e2e.ui.Ui.role;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Datasets, triggers and lineage in the web UI. */
@Tag("slow")
@Tag("browser")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UiDatasetsTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();
  private Ui ui;

  @BeforeAll
  void start(@TempDir Path temp) throws Exception {
    ui = Ui.start(CHROMIUM, temp);
  }

  @AfterAll
  void stop() throws Exception {
    if (ui != null) {
      ui.close();
    }
  }

  private static Locator card(Page page, String title) {
    return page.locator(".card:has(h2:has-text('" + title + "'))");
  }

  private void update(String dataset) throws Exception {
    ui.rest("POST", "datasets/" + dataset + ":update", "{}");
  }

  private void update(String dataset, LocalDate day) throws Exception {
    ui.rest(
        "POST",
        "datasets/" + dataset + ":update",
        "{\"windowStart\": \"%s\", \"windowEnd\": \"%s\"}".formatted(day, day.plusDays(1)));
  }

  private static Locator day(Page page, LocalDate day, String state) {
    return Ui.exact(page, AriaRole.OPTION, day + ": " + state);
  }

  /** Gives a job with keys three days of input, and runs it for the second. */
  private Page backfillStatements(LocalDate first) throws Exception {
    LocalDate second = first.plusDays(1);
    for (LocalDate day : List.of(first, second, first.plusDays(2))) {
      update("deals", day);
    }
    ui.apply(
        "statement",
        """
        version: 2
        schedule: {cron: "0 0 * * *", catchup: none}
        window: 1d
        after: {datasets: [deals]}
        key: customer
        keys: [acme, '%s']
        produces: [statements]
        script: 'true'
        """
            .formatted(MARKUP));
    Page page = ui.open("jobs/statement");
    button(page, "Backfill…").click();
    page.getByLabel("First day").fill(second.toString());
    page.getByLabel("Last day").fill(second.toString());
    page.getByLabel("Keys").fill("acme\n" + MARKUP);
    page.getByLabel("Allow times before").check();
    button(page, "Preview").click();
    expect(role(dialog(page), AriaRole.CELL, MARKUP)).isVisible();
    ui.assertSound(page);
    button(page, "Start 2 runs").click();
    expect(card(page, "Backfills")).containsText("Succeeded");
    return page;
  }

  @Test
  void selectedDaysAndKeysAreRepaired() throws Exception {
    LocalDate first = LocalDate.now(ZoneOffset.UTC).minusDays(6);
    LocalDate second = first.plusDays(1);
    LocalDate third = first.plusDays(2);
    Page page = backfillStatements(first);
    update("deals", first);

    page.navigate(ui.url("datasets"));
    expect(role(page, AriaRole.ROW, "statements")).containsText("Missing");
    link(page, "Graph").click();
    Locator node = role(page, AriaRole.LINK, "dataset statements: missing");
    expect(node).isVisible();
    ui.assertSound(page);
    node.click();
    expect(role(page, AriaRole.ROW, "acme").getByLabel(first + ": outdated")).isVisible();
    page.getByLabel("Key to open").fill("acme");
    button(page, "Open").click();
    expect(card(page, "Windows")).containsText("key acme");
    expect(card(page, "Updates").locator("tbody tr")).hasCount(1);
    day(page, first, "outdated").click();
    expect(role(card(page, "Windows"), AriaRole.LINK, "r")).isVisible();
    page.keyboard().press("Shift+ArrowDown");
    expect(card(page, "Windows")).containsText("1 outdated, 1 missing");
    ui.assertSound(page);
    button(page, "Repair 2 days…").press("Enter");
    expect(dialog(page).locator("tbody tr")).containsText(new String[] {"outdated", "missing"});
    ui.assertSound(page);
    button(page, "Start 2 runs").click();
    expect(dialog(page)).containsText("Started backfill");
    button(page, "Close").click();
    expect(day(page, first, "complete")).isVisible();
    expect(day(page, second, "complete")).isVisible();
    expect(day(page, third, "missing")).isVisible();
    dismissOnANarrowScreen(first, second);
  }

  private void dismissOnANarrowScreen(LocalDate first, LocalDate second) throws Exception {
    Page page = ui.open("datasets/statements", Ui.NARROW_DARK);
    expect(day(page, second, "partial")).isVisible();
    ui.assertSound(page);
    link(page, MARKUP).click();
    expect(card(page, "Windows")).containsText("key " + MARKUP);
    day(page, first, "outdated").click();
    ui.assertSound(page);
    role(card(page, "Windows"), AriaRole.LINK, "r").click();
    expect(role(card(page, "Versions that it read"), AriaRole.ROW, "deals"))
        .containsText("Changed");
    button(page, "Dismiss…").click();
    page.getByLabel("Reason").fill(MARKUP);
    ui.assertSound(page);
    button(page, "Dismiss").click();
    expect(card(page, "Notes")).containsText("Dismissed: " + MARKUP);
    expect(button(page, "Dismiss…")).hasCount(0);
    page.goBack();
    expect(day(page, first, "complete")).isVisible();
  }

  @Test
  void aFailedRunIsRepairedFromItsJobOrDismissed() throws Exception {
    ui.apply("flaky", "version: 2\nschedule: '0 0 1 1 *'\nproduces: [flakes]\nscript: exit 1");
    String run = ui.awaitEnd(ui.startJob("flaky"));
    Page page = ui.open("jobs/flaky");
    button(page, "Repair…").click();
    expect(dialog(page).locator("tbody")).containsText("failed");
    ui.assertSound(page);
    page.navigate(ui.url("runs/" + run));
    button(page, "Dismiss…").click();
    page.getByLabel("Reason").fill("The source is gone.");
    button(page, "Dismiss").click();
    expect(button(page, "Dismiss…")).hasCount(0);
    expect(card(page, "What it blocks")).hasCount(0);
  }

  @Test
  void anApprovalWarnsThatItsInputsHaveChanged() throws Exception {
    ui.apply("ship", "on: {all: [prices]}\ntasks: {ok: {wait-for: {approval: 'Ship it?'}}}");
    update("prices");
    Page page = ui.open("");
    button(page, "Approve…").click();
    update("prices");
    expect(dialog(page)).containsText("prices has changed");
    ui.assertSound(page);
  }

  @Test
  void anUpdateWithoutAKeyNamesTheKeysThatDoNotStart() throws Exception {
    ui.apply("each", "version: 2\non: {all: [hits]}\nkey: site\nscript: 'true'");
    Page page = ui.open("datasets/hits");
    for (int day = 1; day <= 2; day++) {
      button(page, "Record an update…").click();
      page.getByLabel("Window start").fill("2026-01-0" + day);
      page.getByLabel("Window end").fill("2026-01-0" + (day + 1));
      dialog(page).getByLabel("Key").fill(day == 1 ? "north" : "");
      button(page, "Record").click();
      expect(button(page, "Record")).hasCount(0);
    }
    expect(dialog(page)).containsText("each does not start for 1 key");
    ui.assertSound(page);
  }

  @Test
  void aRecordedUpdateStartsARunThatShowsIt() throws Exception {
    ui.apply("sum", "on: {all: [orders]}\nproduces: [revenue]\nreads: [revenue]\nscript: 'true'");
    Page page = ui.open("datasets/orders");
    button(page, "Record an update…").click();
    page.getByLabel("Window start").fill("2026-01-31");
    page.getByLabel("Window end").fill("2026-02-01");
    page.getByLabel("Key").fill("acme");
    page.getByLabel("Fields").fill("rows");
    button(page, "Record").click();
    expect(dialog(page)).containsText("as name=value");
    ui.assertSound(page);
    page.getByLabel("Fields").fill("note=" + MARKUP);
    button(page, "Record").click();
    expect(card(page, "Updates")).containsText("note=" + MARKUP);
    expect(card(page, "Updates")).containsText("key acme");
    expect(role(page, AriaRole.LINK, "job sum: succeeded")).isVisible();
    expect(page.locator(".backward")).isVisible();
    ui.assertSound(page);

    role(page, AriaRole.LINK, "dataset revenue: updated").click();
    role(card(page, "Updates"), AriaRole.LINK, "sum r").click();
    link(page, "Summary").click();
    expect(card(page, "Updates that started it")).containsText(MARKUP);
    expect(card(page, "Updates that it made")).containsText("2026-01-31 UTC");
    ui.assertSound(page);
    link(page, "Runs").click();
    page.getByLabel("Cause").selectOption("dataset");
    expect(page.locator("tbody tr").filter(new Locator.FilterOptions().setHasText("sum")))
        .hasCount(1);
    expect(page.locator("tbody")).not().containsText("count");
  }

  @Test
  void aFailedRunLeadsToTheTriggerThatItBlocks() throws Exception {
    ui.apply("fetch", "produces: [rates]\nscript: exit 1");
    ui.apply("bill", "on: {all: [rates, usage]}\nscript: 'true'");
    Page page = ui.open("runs/" + ui.startJob("fetch"), Ui.NARROW_DARK);
    expect(card(page, "What it blocks")).containsText("May hold rows of this runrates");
    ui.assertSound(page);
    link(page, "bill").click();
    link(page, "Lineage").click();
    expect(role(page, AriaRole.LINK, "job fetch: failed")).isVisible();
    update("usage");
    expect(card(page, "Trigger")).containsText("1 pending update");
    expect(link(page, "fetch")).isVisible();
    expect(page.getByText("Waiting for data")).isVisible();
    expect(page.getByText("overdue")).hasCount(0);
    expect(button(page, "Backfill…")).isVisible();
    page.getByLabel("Depth").selectOption("1");
    expect(card(page, "Lineage")).containsText("Only the nearest");
    expect(page.locator(".node")).hasCount(3);
    ui.assertSound(page);

    button(page, "Discard…").click();
    button(page, "Discard").click();
    expect(page.getByText("pending")).hasCount(0);
    link(page, "Schedule").click();
    expect(page.getByText("no scheduled times")).isVisible();
    ui.assertSound(page);
  }

  @Test
  void aDatasetShowsItsChecksColumnsAndGaps() throws Exception {
    ui.apply(
        "count",
        """
        sql: CREATE OR REPLACE TABLE visits AS SELECT 1 AS id, NULL::TEXT AS page
        descriptions: {visits: '%s'}
        checks:
          visits:
            - rows: {min: 1}
            - not-null: page
        """
            .formatted(MARKUP.replace("'", "''")));
    for (String day : List.of("2026-01-05", "2026-01-08")) {
      update("visits", LocalDate.parse(day));
    }
    Page page = ui.open("datasets/visits");
    expect(card(page, "Windows")).containsText("2026-01-06 to 2026-01-07 (missing)");
    ui.startJob("count");
    expect(page.locator(".page-header")).containsText("Failing");
    expect(page.getByText(MARKUP)).isVisible();
    expect(card(page, "Checks").locator("tbody tr")).hasCount(2);
    expect(card(page, "Checks")).containsText("Passed");
    expect(card(page, "Columns")).containsText("VARCHAR");
    expect(card(page, "Row counts").locator("tbody tr")).hasCount(1);
    // The failed run has no window, so it may have changed every day.
    expect(card(page, "Windows")).containsText("2026-01-05 to 2026-01-08 (failed)");
    ui.assertSound(page);
  }

  @Test
  void aWaitBehindAFailedRunCanBeReleased() throws Exception {
    ui.apply("half", "produces: [halves]\nscript: exit 1");
    ui.apply("whole", "on: {all: [halves, others]}\nscript: 'true'");
    update("halves");
    expect(ui.open("runs/" + ui.startJob("half")).locator(".page-header")).containsText("Failed");
    update("others");
    Page page = ui.open("jobs/whole");
    button(page, "Release…").click();
    button(page, "Release").last().click();
    expect(button(page, "Release…")).hasCount(0);
    expect(page.getByText("pending")).hasCount(0);
    ui.assertSound(page);
  }

  @Test
  void staleDatasetsAreOnTheOverviewWhichLoadsNoFurtherScript() throws Exception {
    ui.apply("watch", "freshness: {old: 1s, recent: 24h}\nscript: 'true'");
    update("recent");
    Page page = ui.open("", Ui.NARROW_DARK);
    expect(page.getByText("1 dataset is stale: old.")).isVisible();
    assertThat(page.evaluate("performance.getEntries().map(each => each.name).join()"))
        .asString()
        .contains("main.js")
        .doesNotContain("dataset-views.js");
    link(page, "1 dataset").click();
    expect(page.locator("tbody .name")).hasText(new String[] {"old"});
    ui.assertSound(page);
    page.getByLabel("Show").selectOption("");
    page.getByLabel("Search datasets").fill("REC");
    expect(page.locator("tbody .name")).hasText(new String[] {"recent"});

    button(page, "Search").click();
    dialog(page).getByRole(AriaRole.COMBOBOX).pressSequentially("recent\n");
    button(page, "Delete…").click();
    button(page, "Delete").click();
    expect(role(page, AriaRole.ROW, "recent")).containsText("No update recorded");
    ui.assertSound(page);
  }

  @Test
  void aWaitingTaskLinksToItsDataset() throws Exception {
    Page page = ui.open("runs/" + ui.submit("waits", "tasks: {data: {wait-for: {dataset: late}}}"));
    expect(link(page, "late")).hasAttribute("href", "/ui/datasets/late");
    ui.assertSound(page);
    update("late");
    expect(page.locator(".page-header")).containsText("Succeeded");
  }
}
