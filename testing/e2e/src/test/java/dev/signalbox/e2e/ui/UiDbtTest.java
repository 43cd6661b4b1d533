package dev.signalbox.e2e.ui;

import static dev.signalbox.e2e.ui.Ui.MARKUP;
import static dev.signalbox.e2e.ui.Ui.button;
import static dev.signalbox.e2e.ui.Ui.dialog;
import static dev.signalbox.e2e.ui.Ui.expect;
import static dev.signalbox.e2e.ui.Ui.link;
import static dev.signalbox.e2e.ui.Ui.role;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import dev.signalbox.e2e.projects.Project;
import dev.signalbox.e2e.support.ClusterClient;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The models and tests of a real dbt project in the web UI. */
@Tag("slow")
@Tag("browser")
@Timeout(600)
final class UiDbtTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();

  @Test
  void fiveClicksLeadFromAFailedTestToItsRowsAndRunItsModelAgain(@TempDir Path temp)
      throws Exception {
    try (Ui ui = Ui.start(CHROMIUM, temp)) {
      String run = runProject(ui, temp);
      Page page = ui.open("runs/" + run);
      expect(role(page, AriaRole.LINK, "m.orders: Failed")).containsText("1 of 1 test failed");
      ui.assertSound(page);

      link(page, "Query the rows").click();
      expect(page.locator(".ace_content").first()).containsText("n_records");
      button(page, "Run").click();
      expect(page.locator("tbody")).containsText("twice");
      link(page, "m.orders").click();
      expect(page.locator(".description")).hasText(MARKUP);
      ui.assertSound(page);
      button(page, "Run again…").click();
      expect(dialog(page)).containsText("m.orders, m.unique_orders_id, m.report.");
      button(page, "Retry").click();
      expect(link(page, "retry of " + run)).isVisible();

      Page phone = ui.open("jobs/shop", Ui.NARROW_DARK);
      expect(role(phone, AriaRole.LINK, "m.orders in " + run + ": Failed")).isInViewport();
      phone.navigate(ui.url("runs/" + run));
      phone.getByLabel("Find a model").fill("report");
      expect(phone.locator(".graph .node")).hasCount(2);
      ui.assertSound(phone);
    }
  }

  private static String runProject(Ui ui, Path temp) throws Exception {
    ClusterClient cli = ClusterClient.of(ui.server());
    cli.succeeds("datasource", "set", "w", "duckdb:" + temp.resolve("w.duckdb"));
    Path models = Files.createDirectories(temp.resolve("dbt/models"));
    Files.writeString(models.resolveSibling("dbt_project.yml"), "name: shop\nprofile: shop");
    Files.writeString(models.resolve("orders.sql"), "select 'twice' as id from range(2)");
    Files.writeString(models.resolve("report.sql"), "select * from {{ ref('orders') }}");
    Files.writeString(models.resolve("other.sql"), "select 1 as n");
    Files.writeString(
        models.resolve("all.yml"),
        "models: [{name: orders, description: '"
            + MARKUP
            + "', columns: [{name: id, data_tests: [unique]}]}]");
    ui.apply(
        "shop",
        "tasks: {m: {dbt: {}, workdir: %s/dbt, datasource: w, env: {PATH: '%s/bin:/usr/bin'}}}"
            .formatted(temp, Project.dbtEnvironment()));
    cli.fails("run", "shop");
    return ui.get("shop").getId();
  }
}
