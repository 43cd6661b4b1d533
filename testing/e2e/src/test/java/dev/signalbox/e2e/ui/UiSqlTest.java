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
import com.microsoft.playwright.options.AriaRole;
import dev.signalbox.e2e.support.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("browser")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UiSqlTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();
  private Ui ui;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    ui = Ui.start(CHROMIUM, dir, "--datasources.lite.url", "sqlite:" + dir.resolve("lite.db"));
  }

  @AfterAll
  void stop() throws Exception {
    if (ui != null) {
      ui.close();
    }
  }

  private Page open(String query) throws Exception {
    Page page = ui.open("sql" + query);
    expect(button(page, "Run")).isEnabled();
    return page;
  }

  private void write(Page page, String text) {
    page.getByLabel("SQL program").press("Control+a");
    page.keyboard().press("Delete");
    page.keyboard().insertText(text);
  }

  private String program(Page page) {
    return String.valueOf(
        page.evaluate("document.querySelector('.editor > .ace_editor').env.editor.getValue()"));
  }

  /** Runs the editor's selection or text, and returns the run's id. */
  private String run(Page page) {
    String before = page.url();
    page.getByLabel("SQL program").press("Control+Enter");
    expect(page).not().hasURL(before);
    String id = page.url().replaceFirst(".*run=", "");
    expect(link(page, "Run " + id)).isVisible();
    return id;
  }

  private String run(Page page, String text) {
    write(page, text);
    return run(page);
  }

  private Locator suggestion(Page page, String name) {
    return role(page.getByRole(AriaRole.LISTBOX), AriaRole.OPTION, name).first();
  }

  @Test
  void aQueryIsChartedByItsYearAndStaysInTheHistory() throws Exception {
    String sql =
        "from (values (2012, 'sun', 3), (2012, '"
            + MARKUP
            + "', 1), (2013, 'sun', 2)) t(year, weather, days)";
    DailyTask task = DailyTask.start(ui);
    Page page = task.page();
    task.click(menuLink(page, "SQL"));
    expect(button(page, "Run")).isEnabled();
    run(page, sql);
    task.click(button(page, "Chart"));
    expect(role(page, AriaRole.IMG, "Chart of sun, " + MARKUP + " by year")).isVisible();
    expect(page.locator(".statement-text")).hasText(sql);

    run(page, "select 2");
    task.click(button(page, "History"));
    Locator earlier = role(page, AriaRole.LINK, "t(year, weather, days)");
    expect(earlier).containsText(MARKUP);
    ui.assertSound(page);
    task.click(earlier);
    expect(page.locator(".editor")).containsText("weather");
    assertThat(program(page)).isEqualTo(sql);
  }

  @Test
  void completionKnowsNewTablesAndLeavesEnterAlone() throws Exception {
    Page page = open("");
    run(
        page,
        "create schema sales; create table sales.orders (amount int, \"" + MARKUP + "\" int)");
    expect(page.locator("summary")).hasText("sales.orders");

    write(page, "from ord");
    expect(suggestion(page, "sales.orders")).isVisible();
    ui.assertSound(page);
    page.keyboard().press("Enter");
    assertThat(program(page)).isEqualTo("from ord\n");

    write(page, "from sales.or");
    expect(suggestion(page, "orders")).isVisible();
    page.keyboard().press("Tab");
    page.keyboard().insertText(" o select o.am");
    expect(suggestion(page, "amount")).isVisible();
    page.keyboard().press("ArrowDown");
    expect(suggestion(page, "amount")).hasAttribute("aria-selected", "true");
    ui.assertSound(page);
    page.keyboard().press("Enter");
    assertThat(program(page)).isEqualTo("from sales.orders o select o.amount");

    write(page, "select (1,\n      2)");
    for (String keys : List.of("Control+a", "Alt+l", "F1", "Control+,", "Control+h", "Alt+e")) {
      page.keyboard().press(keys);
    }
    page.getByLabel("Data source").selectOption("lite");
    run(page, "create table stations (platform int)");
    expect(page.locator("summary")).hasText("stations");
    write(page, "select platf");
    expect(suggestion(page, "platform")).isVisible();
    ui.assertSound(page);
  }

  @Test
  void valuesAreExactAndStayText() throws Exception {
    Page page = open("");
    String id =
        run(
            page,
            """
            select null as "%1$s", 9007199254740993, 1.10::decimal(5, 2), '\\x00\\xFF'::blob, [1, null],
              false, '%1$s', '=1+1', repeat('x', 500) || 'END'\
            """
                .formatted(MARKUP));
    expect(page.getByRole(AriaRole.CELL))
        .containsText(
            new String[] {
              "NULL", "9007199254740993", "1.10", "\\x00ff", "[1, NULL]", "false", MARKUP, "=1+1"
            });
    expect(page.getByRole(AriaRole.COLUMNHEADER).first()).containsText(MARKUP);
    button(page, "Show all").click();
    expect(dialog(page)).containsText("xEND");
    button(page, "Close").click();
    Path csv = page.waitForDownload(() -> link(page, "Export CSV").click()).path();
    assertThat(Files.readString(csv)).contains("9007199254740993", "'=1+1");
    ui.assertSound(page);

    Page linked = ui.open("sql?run=" + id, Ui.NARROW_DARK);
    expect(linked.locator(".ace_content").first()).containsText("select null as");
    assertThat(program(linked)).isEqualTo(program(page));
    expect(linked.getByRole(AriaRole.CELL).first()).hasText("NULL");
    ui.assertSound(linked);
  }

  @Test
  void extendedStatementsShowPicturesAndThePlaceOfAnError() throws Exception {
    Page page = open("");
    String program =
        """
        select range % 7 as a, range % 5 as b, a * b as y from range(500)
        TO TRAIN xgboost.gbtree LABEL y INTO picture_model;
        select range % 7 as a, range % 5 as b from range(500)
        TO EXPLAIN picture_model WITH seed = 1;
        drop table picture_model;
        """;
    run(page, program.replace("seed", "sed"));
    expect(page.locator("pre.message")).containsText("4 | TO EXPLAIN picture_model WITH sed");

    run(page, program);
    expect(page.getByText("Succeeded")).isVisible();
    expect(page.getByRole(AriaRole.CELL).first()).hasText(Pattern.compile("[ab]"));
    page.waitForCondition(
        () ->
            Boolean.TRUE.equals(page.locator(".picture img").evaluate("i => i.naturalWidth > 0")));
    ui.assertSound(page);
  }

  @Test
  void aSelectionRunsAloneAndAnErrorIsShownOnce() throws Exception {
    Page page = open("");
    write(page, "select * from absent;\nselect 42 as answer;");
    page.keyboard().press("Shift+Home");
    run(page);
    expect(page.getByRole(AriaRole.CELL)).hasText("42");

    run(page, "select range as n from range(250); select * from absent");
    expect(page.getByText(Pattern.compile("Failed"))).isVisible();
    expect(page.getByRole(AriaRole.ALERT)).containsText("absent does not exist");
    expect(page.getByRole(AriaRole.ALERT)).containsText("1 | select range as n");
    button(page, "Next").click();
    expect(page.getByRole(AriaRole.CELL).first()).hasText("100");
    button(page, "Next").click();
    expect(page.getByText("Rows 201 to 250")).isVisible();
    expect(button(page, "Next")).isDisabled();
    expect(page.getByText("absent does not exist")).hasCount(1);
    ui.assertSound(page);
  }

  @Test
  void rowsArriveWhileTheStatementRunsUntilItIsCancelled() throws Exception {
    Page page = open("?source=lite");
    String id =
        run(
            page,
            "with recursive r(n) as (select 1 union all select n + 1 from r)"
                + " select n from r where n <= 50000");
    expect(page.getByText("Rows 1 to 100")).isVisible();
    expect(page.getByText("rows so far")).isVisible();
    button(page, "Cancel").click();
    assertThat(ui.get(ui.awaitEnd(id)).getState()).isEqualTo("CANCELLED");
    expect(button(page, "Cancel")).hasCount(0);
    expect(page.getByText("rows so far")).hasCount(0);
    ui.assertSound(page);
  }

  @Test
  void backShowsTheEarlierProgramAndKeepsTheDraft() throws Exception {
    Page page = open("");
    run(page, "select 111");
    run(page, "select 222");
    write(page, "select 333");
    page.goBack();
    expect(page.getByRole(AriaRole.CELL)).hasText("111");
    expect(page.locator(".editor")).containsText("select 111");
    menuLink(page, "SQL").click();
    expect(page.locator(".editor")).containsText("select 333");
  }

  @Test
  void aChartIsOneClick() throws Exception {
    Page page = open("");
    run(
        page,
        """
        select date '2026-01-01' + range::int as day, range * range as trips, 90 - range as fares from range(30);
        select * from (values ('north', 5, 2), ('%s', -3, 1), ('south', 8, null)) v(region, profit, tax);
        select range / 10 as x, sin(x) as y from range(100);
        """
            .formatted(MARKUP));
    expect(button(page, "Chart")).hasCount(3);
    for (String name : List.of("trips, fares by day", "profit, tax by region", "y by x")) {
      button(page, "Chart").first().click();
      expect(role(page, AriaRole.IMG, "Chart of " + name).locator("canvas")).isVisible();
    }
    ui.assertSound(page);
    button(page, "Use the dark theme").click();
    ui.assertSound(page);
  }

  @Test
  void theCatalogsRunDoesNotStayInAFullQueue() throws Exception {
    ui.rest("POST", "queues", "{\"name\": \"default\", \"concurrency\": 1}");
    ui.submit("blocker.yaml", "namespace: full\nname: blocker\nscript: " + ui.waitFor("full"));
    String queued = "runs?namespace=full&sessions=true&states=QUEUED";
    try {
      Page page = open("?namespace=full");
      expect(page.getByRole(AriaRole.ALERT)).containsText("The queue is full");
      Await.until("it is cancelled", () -> !ui.rest("GET", queued, "").contains("catalog"));

      String id = run(page, "select 1");
      button(page, "Cancel").click();
      expect(page.getByText("Cancelled").first()).isVisible();
      assertThat(ui.get(id).getState()).isEqualTo("CANCELLED");

      page.waitForRequest("**/v1/fetch", () -> button(page, "Reload the tables").click());
      page.waitForResponse(
          response -> response.url().endsWith(":cancel"), () -> menuLink(page, "Jobs").click());
      assertThat(ui.rest("GET", queued, "")).doesNotContain("catalog");
      assertThat(CHROMIUM.problems()).isEmpty();
    } finally {
      ui.release("full");
      ui.rest("POST", "queues", "{\"name\": \"default\", \"concurrency\": 100}");
    }
  }
}
