package dev.signalbox.e2e.ui;

import static dev.signalbox.e2e.ui.Ui.MARKUP;
import static dev.signalbox.e2e.ui.Ui.button;
import static dev.signalbox.e2e.ui.Ui.dialog;
import static dev.signalbox.e2e.ui.Ui.expect;
import static dev.signalbox.e2e.ui.Ui.link;
import static dev.signalbox.e2e.ui.Ui.menuLink;
import static dev.signalbox.e2e.ui.Ui.role;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the overview, the run list and bulk actions. Each test uses its own job names. */
@Tag("slow")
@Tag("browser")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class UiRunListTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();

  private Ui ui;

  @BeforeAll
  void start(@TempDir Path temp) throws Exception {
    ui = Ui.start(CHROMIUM, temp);
  }

  @AfterEach
  void noErrors() {
    assertThat(CHROMIUM.problems()).isEmpty();
  }

  @AfterAll
  void stop() throws Exception {
    ui.close();
  }

  private List<Run> runsOf(String job) {
    var request = ListRequest.newBuilder().setName(job).setPageSize(1000).build();
    return ui.server().api().list(request).getRunsList();
  }

  /**
   * Creates {@code count} runs that stay queued. Their job is paused first, so they start no
   * processes.
   */
  private List<String> queued(String job, int count) throws Exception {
    ui.apply(job, "script: 'true'");
    ui.rest("POST", "jobs/" + job + ":pause", "");
    return IntStream.range(0, count).mapToObj(_ -> ui.startJob(job)).toList();
  }

  private void cancel(String run) throws Exception {
    ui.rest("POST", "runs/" + run + ":cancel", "{\"reason\": \"" + MARKUP + "\"}");
    ui.awaitEnd(run);
  }

  private List<String> cancelled(String job, int count) throws Exception {
    List<String> runs = queued(job, count);
    for (String run : runs) {
      cancel(run);
    }
    return runs;
  }

  private static Locator rows(Page page) {
    return page.getByRole(AriaRole.MAIN).locator("tbody tr");
  }

  private static Locator figure(Page page, String label) {
    return page.locator("a.figure").filter(new Locator.FilterOptions().setHasText(label));
  }

  private static void expectFigure(Page page, String label, int value) {
    expect(figure(page, label).locator("strong")).hasText(String.valueOf(value));
  }

  private static void selectPage(Page page, int rows) {
    expect(rows(page)).hasCount(rows);
    page.getByLabel("Select this page").check();
  }

  @Test
  @Order(1)
  void aNewServerSaysHowToBegin() throws Exception {
    Page page = ui.open("");
    expectFigure(page, "Failed", 0);
    expect(page.getByText("Nothing is running")).isVisible();
    ui.assertSound(page);
    menuLink(page, "Jobs").click();
    expect(page.getByText("signalbox job apply")).isVisible();
    menuLink(page, "Runs").click();
    expect(page.getByText("There are no runs yet")).isVisible();
    ui.assertSound(page);
  }

  @Test
  void theOverviewIsLiveAndEachNumberLinksToItsRuns() throws Exception {
    ui.awaitEnd(ui.submit("elsewhere", "script: exit 1"));
    ui.apply(
        "slow", "namespace: shop\nexpected: 1s\nconcurrency: 1\nscript: " + ui.waitFor("slow"));
    Page page = ui.open("");
    page.getByLabel("Namespace").selectOption("shop");
    link(page, "1h").click();
    expectFigure(page, "Failed", 0);

    IntStream.range(0, 3).forEach(_ -> ui.startJob("shop/slow"));
    String failed = ui.submit("broken", "namespace: shop\nscript: echo '" + MARKUP + "'; exit 3");
    var figures = Map.of("Failed", 1, "Late", 1, "Running", 1, "Queued", 2, "Succeeded", 0);
    figures.forEach((label, value) -> expectFigure(page, label, value));
    ui.assertSound(page);
    ui.assertSound(openOverview(Ui.NARROW_DARK));
    figures.forEach(
        (label, value) -> {
          figure(page, label).click();
          expect(page.getByText(value == 0 ? "No run matches" : value + " run")).isVisible();
          expect(rows(page)).hasCount(value);
          page.goBack();
        });

    ui.release("slow");
    expectFigure(page, "Succeeded", 3);
    expectFigure(page, "Late", 0);
    role(page, AriaRole.LINK, " 1 failed").click();
    expect(role(page, AriaRole.LINK, "Failed 1")).isVisible();
    page.goBack();
    role(page, AriaRole.LINK, "shop/broken " + failed).click();
    expect(page.getByRole(AriaRole.MAIN)).containsText(MARKUP);
    expect(page.getByRole(AriaRole.MAIN)).containsText(ui.get(failed).getTasks(0).getMessage());
  }

  private Page openOverview(Chromium.Options options) throws Exception {
    Page page = ui.open("?namespace=shop&range=7d", options);
    expectFigure(page, "Failed", 1);
    return page;
  }

  @Test
  void filtersAndPagesSurviveReloadAndBack() throws Exception {
    cancel(queued("paged", 53).getFirst());
    Page page = ui.open("runs");
    page.getByLabel("Search by name").fill("PAGED");
    expect(page).hasURL(ui.url("runs?search=PAGED"));
    page.getByLabel("Cause").selectOption("manual");
    role(page, AriaRole.LINK, "Queued 52").click();
    expect(page.getByText("52 runs")).isVisible();
    link(page, "Next page").click();
    expect(rows(page)).hasCount(2);
    page.reload();
    expect(rows(page)).hasCount(2);
    expect(page.getByLabel("Search by name")).hasValue("PAGED");
    expect(page.getByLabel("Cause")).hasValue("manual");

    role(page, AriaRole.LINK, "Cancelled 1").click();
    page.getByLabel("End time").selectOption("1h");
    expect(page).hasURL(ui.url("runs?search=PAGED&cause=manual&state=CANCELLED&ended=1h"));
    expect(rows(page)).containsText(new String[] {MARKUP});
    ui.assertSound(page);
    page.goBack();
    page.goBack();
    expect(page.getByLabel("End time")).hasValue("");
    expect(rows(page)).hasCount(2);
  }

  @Test
  void aBadFilterIsAnErrorAndListsNothing() throws Exception {
    queued("unfiltered", 1);
    CHROMIUM.expectFailedRequests("/v1/runs");
    Page page = ui.open("runs");
    var messages =
        Map.of(
            "state=FAILD",
            "FAILD",
            "ended=2h",
            "must be 1h or 24h or 7d",
            "late=yes",
            "must be true",
            "name=a&name=b",
            "more than once",
            "name=a&namespace=b",
            "omit namespace",
            "endedAfter=yesterday",
            "yesterday",
            "page=x",
            "page_token",
            MARKUP.replace("=", "%3D") + "=1",
            "no filter “" + MARKUP);
    for (var entry : messages.entrySet()) {
      page.navigate(ui.url("runs?" + entry.getKey()));
      expect(page.getByRole(AriaRole.ALERT)).containsText(entry.getValue());
      expect(rows(page)).hasCount(0);
    }
    ui.assertSound(page);
    link(page, "Clear the filters").click();
    expect(rows(page).first()).isVisible();
  }

  @Test
  void cancellingAllPagesChangesOnlyThePreviewedRuns() throws Exception {
    List<String> runs = queued("flood", 52);
    String outside = queued("dry", 1).getFirst();
    Page page = ui.open("runs?name=flood", Ui.NARROW_DARK);
    selectPage(page, 50);
    button(page, "Select all 52").click();
    ui.assertSound(page);
    button(page, "Cancel…").click();
    expect(dialog(page).locator("tbody .id")).hasText(runs.reversed().toArray(String[]::new));
    ui.assertSound(page);

    String later = ui.startJob("flood");
    button(page, "Cancel 52 runs").click();
    expect(dialog(page).getByRole(AriaRole.STATUS)).hasText("52 runs cancelled.");
    assertThat(runsOf("flood"))
        .filteredOn(run -> !run.hasEndTime())
        .extracting(Run::getId)
        .containsExactly(later);
    assertThat(ui.get(outside).hasEndTime()).isFalse();
  }

  @Test
  void runsThatEndMeanwhileAreNotCountedAsCancelled() throws Exception {
    String early = ui.submit("ending", "script: " + ui.waitFor("early"));
    String late = ui.submit("ending", "script: " + ui.waitFor("late"));
    String never = ui.submit("ending", "script: " + ui.waitFor("never"));
    Page page = ui.open("runs?name=ending&state=RUNNING");
    selectPage(page, 3);
    ui.release("early");
    expect(rows(page)).hasCount(2);
    button(page, "Cancel…").click();
    expect(role(dialog(page), AriaRole.ROW, early)).containsText("Skipped: it has ended");
    ui.release("late");
    ui.awaitEnd(late);
    button(page, "Cancel 2 runs").click();
    expect(dialog(page).getByRole(AriaRole.STATUS)).hasText("1 run cancelled, 1 had ended.");
    assertThat(ui.get(ui.awaitEnd(never)).getState()).isEqualTo("CANCELLED");
    assertThat(ui.get(late).getState()).isEqualTo("SUCCEEDED");
  }

  @Test
  void aSelectionCannotLeakIntoAnotherFilter() throws Exception {
    cancel(queued("leak", 3).getFirst());
    Page page = ui.open("runs?name=leak&state=QUEUED");
    selectPage(page, 2);
    List<Route> held = new ArrayList<>();
    page.route(Pattern.compile("states=CANCELLED"), held::add);
    role(page, AriaRole.LINK, "Cancelled 1").click();
    expect(page.getByLabel("Selected runs")).hasCount(0);
    expect(rows(page)).hasCount(2);
    expect(page.getByLabel("Select this page")).isDisabled();
    expect(rows(page).first().getByRole(AriaRole.CHECKBOX)).isDisabled();
    page.waitForCondition(() -> !held.isEmpty());
    held.getFirst().resume();
    selectPage(page, 1);
    expect(page.getByLabel("Selected runs")).containsText("1 selected");
  }

  @Test
  void aRetryShowsItsFailuresAndStartsNothingTwice() throws Exception {
    List<String> runs = cancelled("again", 3);
    Page page = ui.open("runs?name=again&state=CANCELLED");
    CHROMIUM.expectFailedRequests("/v1/runs");
    var rejection =
        new Route.FulfillOptions().setStatus(429).setBody("{\"message\": \"" + MARKUP + "\"}");
    page.route(
        "**/v1/runs",
        route -> {
          if (String.valueOf(route.request().postData()).contains('"' + runs.get(1) + '"')) {
            route.fulfill(rejection);
          } else {
            route.resume();
          }
        });
    selectPage(page, 3);
    button(page, "Retry…").click();
    button(page, "Retry 3 runs").dblclick();
    expect(dialog(page).getByRole(AriaRole.STATUS)).containsText("2 runs retried, 1 failed.");
    expect(dialog(page)).containsText("Failed: " + MARKUP);
    ui.assertSound(page);
    assertThat(runsOf("again")).hasSize(5);

    page.unrouteAll();
    button(page, "Retry 1 run").click();
    expect(dialog(page).getByRole(AriaRole.STATUS)).hasText("3 runs retried.");
    assertThat(runsOf("again")).hasSize(6);
  }

  @Test
  void aRunThatWasRetriedIsNotRetriedAgainInBulk() throws Exception {
    String first = ui.awaitEnd(ui.submit("chain", "script: exit 1"));
    String second = ui.awaitEnd(ui.submit(RunRequest.newBuilder().setRetry(first)));
    Page page = ui.open("runs?name=chain");
    selectPage(page, 2);
    button(page, "Retry…").click();
    expect(dialog(page)).containsText("Skipped: it was retried as " + second);
    button(page, "Retry 1 run").click();
    expect(dialog(page).getByRole(AriaRole.STATUS)).hasText("1 run retried.");
    assertThat(runsOf("chain").getFirst().getRetryOf()).isEqualTo(second);
  }

  @Test
  void rowsDoNotMoveUnderTheMousePointer() throws Exception {
    String first = queued("steady", 1).getFirst();
    Page page = ui.open("runs?name=default/steady");
    rows(page).hover();
    String second = ui.startJob("steady");
    page.waitForCondition(
        () -> {
          rows(page).first().hover();
          return page.getByText("Updates paused").isVisible();
        });
    expect(rows(page).locator(".id")).hasText(new String[] {first});
    page.mouse().move(0, 0);
    expect(rows(page).locator(".id")).hasText(new String[] {second, first});
  }

  @Test
  void closingTheDialogStopsABulkAction() throws Exception {
    cancelled("halfway", 3);
    Page page = ui.open("runs?name=halfway");
    List<Route> held = new ArrayList<>();
    page.route("**/v1/runs", held::add);
    selectPage(page, 3);
    button(page, "Retry…").click();
    button(page, "Retry 3 runs").click();
    page.waitForCondition(() -> !held.isEmpty());
    page.keyboard().press("Escape");
    expect(dialog(page)).hasCount(0);
    page.waitForResponse("**/v1/runs", () -> held.getFirst().resume());
    expect(rows(page)).hasCount(4);
    expect(page.getByLabel("Selected runs")).hasCount(0);
    assertThat(held).hasSize(1);
  }
}
