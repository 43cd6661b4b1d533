package dev.signalbox.e2e.ui;

import static dev.signalbox.e2e.ui.Ui.MARKUP;
import static dev.signalbox.e2e.ui.Ui.button;
import static dev.signalbox.e2e.ui.Ui.expect;
import static dev.signalbox.e2e.ui.Ui.link;
import static dev.signalbox.e2e.ui.Ui.menuLink;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.FrameLocator;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Reports and previews of artifacts in the web UI. */
@Tag("slow")
@Tag("browser")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UiPreviewTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();

  private Ui ui;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    ui = Ui.start(CHROMIUM, directory);
  }

  @AfterAll
  void stop() throws Exception {
    ui.close();
  }

  /** Runs a script in a directory of artifacts, which has the image dot.svg. */
  private String run(String name, String script) throws Exception {
    String job =
        """
        artifacts: out
        script: |
          mkdir out && cd out
          echo '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9" onload="alert(1)"/>' >dot.svg
        """;
    return ui.awaitEnd(ui.submit(name, job + script.indent(2)));
  }

  @Test
  void aReportIsReadOnTheSummary() throws Exception {
    String run =
        run(
            "report",
            """
        printf 'name\\n%1$s\\n' >'<b>.csv'
        cat >summary.md <<'END'
        # Sales &amp; returns
        %1$s [script](javascript:alert(1)) [data](%%3Cb%%3E.csv)

        ![A dot](dot.svg) ![Elsewhere](%2$s)

        | region | total |
        |---|--:|
        | **eu** | 12 |
        END
        """
                .formatted(MARKUP, ui.url("chart.png")));
    DailyTask task = DailyTask.start(ui);
    Page page = task.page();
    task.click(menuLink(page, "Runs"));
    task.click(page.locator("a[href$='/runs/" + run + "']").first());

    Locator report = page.locator(".markdown");
    expect(report.getByRole(AriaRole.HEADING)).hasText("Sales & returns");
    expect(report).containsText(MARKUP);
    expect(report).containsText("[Image: Elsewhere]");
    expect(report.locator("img")).hasJSProperty("naturalWidth", 9);
    expect(report.getByRole(AriaRole.CELL)).hasText(new String[] {"eu", "12"});
    expect(page.getByText("The log is empty")).isHidden();
    ui.assertSound(page);

    task.click(report.locator("a"));
    expect(page.locator(".preview .data td")).hasText(MARKUP);
    link(page, "Preview out/dot.svg").click();
    expect(page.locator(".preview img")).hasJSProperty("naturalWidth", 9);
    ui.assertSound(page);
  }

  @Test
  void aRetryShowsTheLastReportOfItsReusedTasks() throws Exception {
    String job =
        """
        tasks:
          draft: {artifacts: summary.md, script: echo draft >summary.md}
          final: {needs: draft, artifacts: summary.md, script: echo final >summary.md}
          send: {needs: final, script: exit 1}
        """;
    Page page = ui.open("runs/" + ui.awaitEnd(ui.submit("reused", job)));
    Ui.button(page, "Retry…").click();
    expect(page.locator("dialog")).containsText("This runs 1 task");
    Ui.button(page, "Retry").click();
    expect(page.locator(".graph")).containsText("reused");
    expect(page.locator(".markdown")).hasText("final");
  }

  @Test
  void aQuoteInATabSeparatedFileIsText() throws Exception {
    Page page =
        ui.open("runs/" + run("tabs", "rm dot.svg; printf 'a\\n\"Big\" pipe\\nnext\\n' >a.tsv"));
    expect(page.locator(".preview .data td")).hasText(new String[] {"\"Big\" pipe", "next"});
  }

  @Test
  void aPageKeepsItsStylesAndImagesAndSaysWhatItLacks() throws Exception {
    String run =
        run(
            "page",
            """
        echo 'h1 { color: rgb(0, 0, 128) }' >page.css
        cat >index.html <<'END'
        <link rel=stylesheet href=page.css><h1 style="font-size: 30px">Totals</h1><img src=dot.svg>
        <a href="#end">Down</a><p id=end style="margin-top: 3000px">End</p><script>alert(1)</script>
        END
        """);
    Page page = ui.open("runs/" + run, Ui.NARROW_DARK);
    expect(page.locator(".preview-footer")).containsText("leaves out this page's scripts");
    // Check for errors first, because the sandbox reports Playwright's listeners as blocked
    // scripts.
    ui.assertSound(page);
    FrameLocator sandbox = sandbox(page);
    expect(sandbox.locator("h1")).hasCSS("color", "rgb(0, 0, 128)");
    expect(sandbox.locator("h1")).hasCSS("font-size", "30px");
    expect(sandbox.locator("img")).hasJSProperty("naturalWidth", 9);
    sandbox.locator("a").click();
    expect(sandbox.locator(":target")).hasText("End");
  }

  private static FrameLocator sandbox(Page page) {
    return page.frameLocator(".page-preview").frameLocator("iframe[srcdoc]");
  }

  @Test
  void aPageRunsNoScriptAndConnectsNowhere() throws Exception {
    try (var other = ServerSocketChannel.open()) {
      other
          .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
          .configureBlocking(false);
      String run =
          run(
              "active",
              """
          cat >index.html <<'END'
          <meta http-equiv=refresh content="0; url=%1$s"><link rel=preconnect href=%1$s>
          <style>@import "%1$s"; p { background: url(%1$s) }</style>
          <p onclick="this.textContent = 'ran'">still</p><img src=%1$s><iframe src=%1$s></iframe>
          <div><template shadowrootmode=open><script>alert(1)</script><iframe src=%1$s></iframe></template></div>
          END
          """
                  .formatted("http://127.0.0.1:" + other.socket().getLocalPort() + "/a"));
      Page page = ui.open("runs/" + run);
      Locator text = sandbox(page).locator("p");
      text.click();

      expect(text).hasText("still");
      assertThat(text.evaluate("() => origin")).isEqualTo("null");
      assertThat(other.accept()).isNull();
      assertThat(CHROMIUM.problems())
          .isNotEmpty()
          .allMatch(each -> each.startsWith("console error"));
    }
  }

  @Test
  void csvIsReadAsSavedAndLongFilesSayThatTheyAreCut() throws Exception {
    String run =
        run(
            "tables",
            """
        printf 'city;price\\r\\nK\\366ln;1,5\\r\\n"a;""b""\\nc";007;extra\\r\\n' >excel.csv
        seq 0 150 >medium.csv
        seq 0 400000 | tee long.csv >long.txt
        echo text >broken.png
        """);
    Page page = ui.open("runs/" + run + "?tab=files");
    Locator footer = page.locator(".preview-footer");
    link(page, "Preview out/excel.csv").click();
    expect(page.locator(".preview td"))
        .hasText(new String[] {"Köln", "1,5", "", "a;\"b\" c", "007", "extra"});
    expect(footer).containsText("Windows-1252. 2 rows.");
    ui.assertSound(page);
    link(page, "Preview out/medium.csv").click();
    expect(footer).containsText("The first 100 of 150 rows.");
    link(page, "Preview out/long.csv").click();
    expect(footer).containsText("Only the first 100 rows.");
    link(page, "Preview out/long.txt").click();
    expect(footer).containsText("ends within the first 256.0 KiB");
    link(page, "Preview out/broken.png").click();
    expect(page.getByText("not a valid image")).isVisible();
  }

  @Test
  void parquetShowsExactValuesAndItsSize() throws Exception {
    String run =
        ui.awaitEnd(
            ui.submit(
                "parquet",
                """
        artifacts: [a.parquet, b.parquet]
        sql: |
          COPY (SELECT 9007199254740993 + range AS "%1$s", NULL AS n, '' AS e, '%1$s' AS m, ['a, b'] AS l,
            TIMESTAMPTZ '2026-01-02 03:00+01' AS t, repeat('é', 300) AS r FROM range(1500)) TO 'a.parquet' (COMPRESSION zstd);
          COPY (FROM range(100)) TO 'b.parquet' (FORMAT csv);
        """
                    .formatted(MARKUP)));
    Page page = ui.open("runs/" + run);
    button(page, "Show the preview").click();
    expect(page.locator(".preview tr:first-child td"))
        .hasText(
            new String[] {
              "9007199254740993",
              "NULL",
              "",
              MARKUP,
              "['a, b']",
              "2026-01-02 02:00:00+00",
              "é".repeat(200) + "…"
            });
    expect(page.locator(".preview th").first()).hasText(MARKUP + "BIGINT");
    expect(page.locator(".preview-footer"))
        .containsText("The first 100 of 1,500 rows. Values end with");
    ui.assertSound(page);
    link(page, "b.parquet").click();
    expect(page.locator(".preview")).containsText("No magic bytes");
  }
}
