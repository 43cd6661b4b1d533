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
import dev.signalbox.api.v1.Task;
import dev.signalbox.e2e.support.Await;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Retrying, marking, comparing, annotating and searching runs in the web UI. */
@Tag("slow")
@Tag("browser")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UiRunActionsTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();

  private static final String JOB =
      """
      params: {error: ''}
      tasks:
        load: {script: 'echo "$SIGNALBOX_PARAM_error" >&2; test -z "$SIGNALBOX_PARAM_error"'}
        report: {needs: load, script: 'true'}
      """;

  private Ui ui;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    ui = Ui.start(CHROMIUM, directory);
  }

  @AfterAll
  void stop() throws Exception {
    ui.close();
  }

  private String failure(String job) throws Exception {
    ui.apply(job, JOB);
    return ui.awaitEnd(ui.startJob(job, "error=" + job + " broke " + MARKUP));
  }

  private DailyTask openFromOverview(String run) throws Exception {
    DailyTask task = DailyTask.start(ui);
    task.click(task.page().locator("main a[href$='/runs/" + run + "']").first());
    return task;
  }

  @Test
  void aFailureIsFoundAndRetriedWithAReason() throws Exception {
    String run = failure("retried");
    DailyTask task = openFromOverview(run);
    Page page = task.page();
    expect(page.locator(".page-header"))
        .containsText(Pattern.compile("Started[-0-9]{10} [:0-9]{8}.*Ended[-0-9 ]*[:0-9]{8}"));
    task.click(button(page, "Retry from here…"));
    dialog(page).getByLabel("error").fill("");
    dialog(page).getByLabel("Reason").fill(MARKUP);
    task.click(button(page, "Retry"));
    expect(link(page, "retry of " + run)).isVisible();
    expect(page.locator(".page-header")).containsText(MARKUP);
    expect(page.locator(".page-header .pill")).hasText("Succeeded");
    ui.assertSound(page);
  }

  @Test
  void aNoteIsLeftOnAFinishedRunAndOthersSeeIt() throws Exception {
    String run = failure("noted");
    Page other = ui.open("runs/" + run, Ui.NARROW_DARK);
    DailyTask task = openFromOverview(run);
    Page page = task.page();
    task.click(button(page, "Add note…"));
    role(page, AriaRole.TEXTBOX, "Note").fill("text " + MARKUP);
    dialog(page).getByLabel("Your name").fill(MARKUP);
    ui.assertSound(page);
    task.click(button(page, "Add note"));
    Locator notes = role(other, AriaRole.LIST, "Notes");
    expect(notes.locator("p")).hasText("text " + MARKUP);
    expect(notes.locator("strong")).hasText(MARKUP);
    ui.assertSound(other);
    button(page, "Delete the note…").click();
    button(page, "Delete").click();
    expect(notes).hasCount(0);
  }

  @Test
  void anyTwoRunsAreCompared() throws Exception {
    String unrelated = failure("unrelated");
    String failed = failure("compared");
    String succeeded = ui.awaitEnd(ui.startJob("compared"));
    DailyTask task = DailyTask.start(ui);
    Page page = task.page();
    task.click(menuLink(page, "Runs"));
    task.click(Ui.exact(page, AriaRole.CHECKBOX, "Select " + succeeded));
    task.click(Ui.exact(page, AriaRole.CHECKBOX, "Select " + failed));
    task.click(link(page, "Compare"));
    expect(page).hasURL(ui.url("runs/" + succeeded + "?tab=changes&base=" + failed));
    expect(role(page, AriaRole.ROW, "error compared broke")).containsText(MARKUP);
    expect(role(page, AriaRole.ROW, "report Skipped (upstream failed) Succeeded")).isVisible();
    ui.assertSound(page);
    page.getByLabel("Any run id").fill(unrelated);
    button(page, "Compare").click();
    expect(role(page, AriaRole.ROW, "error unrelated broke")).isVisible();
    page.setViewportSize(400, 800);
    ui.assertSound(page);
  }

  @Test
  void pendingTasksAreMarkedAndSkipped() throws Exception {
    String run =
        ui.submit(
            "marked",
            """
    tasks:
      hold: {script: '%s'}
      load: {needs: hold, script: exit 1}
      mail: {needs: hold, script: exit 1}
    """
                .formatted(ui.waitFor("marked")));
    Await.until("the run starts", () -> ui.get(run).hasStartTime());
    Page page = ui.open("runs/" + run + "?task=load");
    button(page, "Mark as succeeded…").click();
    expect(dialog(page)).containsText("will not wait for hold");
    dialog(page).getByLabel("Reason").fill(MARKUP);
    button(page, "Mark as succeeded").click();
    expect(page.locator(".message")).containsText(MARKUP);
    role(page, AriaRole.LINK, "mail").click();
    button(page, "Skip…").click();
    ui.assertSound(page);
    button(page, "Skip").click();
    expect(dialog(page)).hasCount(0);
    ui.release("marked");
    assertThat(ui.get(ui.awaitEnd(run)).getTasksList())
        .extracting(Task::getState)
        .containsExactly("SUCCEEDED", "SUCCEEDED", "SKIPPED");
  }

  @Test
  void aStartedLoopIsMarkedOnlyThroughItsItems() throws Exception {
    String run =
        ui.submit(
            "loop",
            """
        tasks:
          load: {for-each: [a, b], at-most: 1, script: '%s'}
        """
                .formatted(ui.waitFor("loop")));
    Await.until("the run starts", () -> ui.get(run).hasStartTime());
    Page page = ui.open("runs/" + run + "?task=load");
    link(page, "Show its tasks").click();
    expect(page.getByLabel("Find a task")).hasValue("load.");
    expect(button(page, "Skip…")).hasCount(0);
    role(page, AriaRole.LINK, "load.b").first().click();
    expect(button(page, "Skip…")).isVisible();
    ui.release("loop");
  }

  @Test
  void aFailedTaskIsMarkedAsDoneByARetry() throws Exception {
    Page page = ui.open("runs/" + failure("manual"));
    button(page, "Mark as done…").click();
    expect(dialog(page)).containsText("This runs 1 task: report.");
    button(page, "Retry").click();
    expect(page.locator(".page-header")).containsText("done by hand: load");
    expect(page.locator(".page-header .pill")).hasText("Succeeded");
  }

  @Test
  void aWarningShowsItsRemedyAndLeadsToTheRunsWithItsCode() throws Exception {
    failure("plain");
    String job =
        "tasks: {load: {script: 'echo \"signalbox_warning=load.footer: %s\" >$SIGNALBOX_VALUES'}}"
            .formatted(MARKUP);
    String run = ui.awaitEnd(ui.submit("warned", job));
    Page page = ui.open("runs/" + run);
    expect(page.locator(".notice")).containsText("task load: " + MARKUP + " [load.footer]");
    expect(page.locator(".notice")).containsText("What to do: set footer.");
    ui.assertSound(page);
    link(page, "load.footer").click();
    expect(page.getByText("1 run on this page. No older run matches.")).isVisible();
    expect(page.locator("tbody .id")).hasText(run);
    expect(page.getByLabel("Warnings")).hasValue("load.footer");
    page.getByLabel("Warnings").selectOption("*");
    expect(page.locator("tbody .id")).hasText(run);
    ui.assertSound(page);
  }

  @Test
  void runsAreFoundByTheirError() throws Exception {
    String run = failure("searched");
    failure("ignored");
    Page page = ui.open("runs");
    page.getByLabel("Search by error").fill("SEARCHED broke " + MARKUP);
    expect(page.getByText("1 run on this page. No older run matches.")).isVisible();
    expect(page.locator("tbody .id")).hasText(run);
    expect(page.locator(".matched-error")).containsText(MARKUP);
    ui.assertSound(page);

    page.route(
        Pattern.compile("/v1/runs\\?.*error=rare"),
        route ->
            route.fulfill(
                new Route.FulfillOptions()
                    .setContentType("application/json")
                    .setBody("{\"nextPageToken\": \"r1\"}")));
    page.getByLabel("Search by error").fill("rare");
    expect(page.getByText("Older runs have not been searched yet.")).isVisible();
    expect(link(page, "Next page")).isVisible();
  }

  @Test
  void theTaskListOpensAtTheSelectedTask() throws Exception {
    StringBuilder job = new StringBuilder("tasks:\n");
    for (int i = 0; i < 220; i++) {
      job.append(
          "  t%d: {script: 'echo bad; exit 1', needs: [%s]}\n"
              .formatted(i, i == 170 ? "" : "t170"));
    }
    String run = ui.awaitEnd(ui.submit("many", job.toString()));
    Page page = ui.open("runs/" + run + "?task=t170");
    Locator selected = page.locator(".task-list [aria-current]");
    Locator log = role(page, AriaRole.GROUP, "Log of t170");
    expect(selected).isInViewport();
    expect(log).containsText("bad");
    expect(page.getByText("101–200 of 220")).isVisible();
    selected.press("ArrowDown");
    expect(role(page, AriaRole.LINK, "t171")).isFocused();
    page.keyboard().press("Tab");
    page.keyboard().press("Enter");
    expect(log).isFocused();
    button(page, "Next").click();
    expect(page.getByText("201–220 of 220")).isVisible();
    ui.assertSound(page);
    button(page, "Previous").click();
    expect(selected).isVisible();

    page.navigate(ui.url("runs/" + run + "?task=t170&state=FAILED"));
    expect(page.locator(".task-list a > span")).hasText("t170");
  }
}
