package dev.signalbox.e2e.ui;

import static dev.signalbox.e2e.ui.Ui.MARKUP;
import static dev.signalbox.e2e.ui.Ui.button;
import static dev.signalbox.e2e.ui.Ui.expect;
import static dev.signalbox.e2e.ui.Ui.link;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("browser")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UiLogTest {
  @RegisterExtension static final Chromium CHROMIUM = new Chromium();

  /**
   * Scrolls from one end of a log of numbered lines to the other. Returns the first fault: lines
   * that are out of order, have moved, or are too many.
   */
  private static final String SCROLL_THROUGH =
      """
      async (log, [up, goal]) => {
        const edge = () => (up ? log.firstElementChild : log.lastElementChild);
        const numberOf = (line) => Number(line.textContent.slice('line '.length));
        while (numberOf(edge()) !== goal) {
          log.scrollTop = up ? 0 : log.scrollHeight;
          const line = edge();
          const top = line.getBoundingClientRect().top;
          for (let frames = 0; edge() === line; frames++) {
            if (frames > 2000) return `stuck at ${line.textContent}`;
            await new Promise(requestAnimationFrame);
          }
          if (Math.abs(line.getBoundingClientRect().top - top) > 1.5) return `${line.textContent} moved`;
          const numbers = [...log.children].map(numberOf);
          if (numbers.length > 3000) return `${numbers.length} lines`;
          if (numbers.some((number, at) => number !== numbers[0] + at)) return `a gap near ${numbers[0]}`;
        }
        return '';
      }
      """;

  private static final String SET_HIDDEN =
      """
      (hidden) => {
        Object.defineProperty(document, 'hidden', { value: hidden, configurable: true });
        document.dispatchEvent(new Event('visibilitychange'));
      }
      """;

  private Path temp;
  private Ui ui;
  private String numbered;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    temp = directory;
    ui = Ui.start(CHROMIUM, temp);
    numbered = ui.awaitEnd(submit("seq -f 'line %g' 20000"));
  }

  @AfterAll
  void stop() throws Exception {
    ui.close();
  }

  @AfterEach
  void nothingWentWrong() {
    assertThat(CHROMIUM.problems()).isEmpty();
  }

  private String submit(String... script) {
    return ui.submit("log", "tasks:\n work:\n  script: |\n" + String.join("\n", script).indent(4));
  }

  private Page openLog(String run) throws Exception {
    return ui.open("runs/" + run + "?task=work");
  }

  private static Locator log(Page page) {
    return Ui.exact(page, AriaRole.GROUP, "Log of work");
  }

  private static Locator line(Page page, String text) {
    return page.locator(".log").getByText(text, new Locator.GetByTextOptions().setExact(true));
  }

  private static String copy(Page page, Locator first, Locator last) {
    page.context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
    log(page).focus();
    first.evaluate(
        "(first, last) => getSelection().setBaseAndExtent(first, 0, last, last.childNodes.length)",
        last.elementHandle());
    page.keyboard().press("Control+c");
    return String.valueOf(page.evaluate("navigator.clipboard.readText()"));
  }

  @Test
  void scrollingShowsEveryLineOnceAndInOrder() throws Exception {
    Page page = openLog(numbered);
    expect(line(page, "line 20000")).isInViewport();
    assertThat(log(page).evaluate(SCROLL_THROUGH, List.of(true, 1))).isEqualTo("");
    assertThat(log(page).evaluate(SCROLL_THROUGH, List.of(false, 20_000))).isEqualTo("");
  }

  @Test
  void keysAndButtonsReachBothEnds() throws Exception {
    Page page = openLog(numbered);
    expect(line(page, "line 20000")).isInViewport();
    log(page).press("PageUp");
    expect(line(page, "line 20000")).not().isInViewport();
    page.keyboard().press("Home");
    expect(line(page, "line 1")).isInViewport();
    page.keyboard().press("End");
    expect(line(page, "line 20000")).isInViewport();
    button(page, "Go to the start").click();
    expect(line(page, "line 1")).isInViewport();
    button(page, "End").click();
    expect(line(page, "line 20000")).isInViewport();
    expect(line(page, "line 19965")).not().isInViewport();
    button(page, "Maximize the log").click();
    expect(line(page, "line 19965")).isInViewport();
    page.keyboard().press("Escape");
    expect(line(page, "line 19965")).not().isInViewport();
    expect(line(page, "line 20000")).isInViewport();
  }

  @Test
  void followsUntilTheUserScrollsUp() throws Exception {
    Page page =
        openLog(
            submit(
                "seq -f 'line %g' 100",
                ui.waitFor("follow-1"),
                "seq -f 'line %g' 101 30000",
                ui.waitFor("follow-2"),
                "seq -f 'line %g' 30001 60000",
                ui.waitFor("follow-3"),
                "echo last"));
    expect(line(page, "line 100")).isInViewport();
    ui.release("follow-1");
    expect(line(page, "line 30000")).isInViewport();
    expect(page.getByText("Following")).isVisible();

    log(page).evaluate("(log) => log.scrollBy(0, -100)");
    expect(page.getByText("Following")).isHidden();
    double top = requireNonNull(line(page, "line 29990").boundingBox()).y;
    line(page, "line 29990").selectText();
    ui.release("follow-2");
    expect(line(page, "line 30001")).isAttached();
    assertThat(requireNonNull(line(page, "line 29990").boundingBox()).y)
        .isCloseTo(top, within(1.5));
    assertThat(page.evaluate("String(getSelection()).trim()")).isEqualTo("line 29990");

    button(page, "Follow").click();
    expect(line(page, "line 60000")).isInViewport();
    ui.release("follow-3");
    expect(line(page, "last")).isInViewport();
    expect(button(page, "End")).isVisible();
  }

  @Test
  void scrollingUpStopsFollowingAFastGrowingLog() throws Exception {
    String run = submit("while test -e " + temp + "; do seq -f 'line %g' 400; sleep 0.05; done");
    Page page = openLog(run);
    expect(log(page)).containsText("line 400");
    log(page).hover();
    page.mouse().wheel(0, -300);
    expect(page.getByText("Following")).isHidden();
    ui.rest("POST", "runs/" + run + ":cancel", "{}");
    ui.awaitEnd(run);
    expect(log(page).locator(".line").last()).not().isInViewport();
  }

  @Test
  void copyingGivesExactlyTheText() throws Exception {
    String run =
        submit(
            "printf 'first\\n\\n\\t  \\033[31mred\\033[0m <b>\\n\\n\\n'",
            "printf '%040000d\\n' 7",
            "seq 100",
            "echo last");
    Page page = openLog(ui.awaitEnd(run));
    String numbers =
        IntStream.rangeClosed(1, 100).mapToObj(n -> n + "\n").collect(Collectors.joining());
    assertThat(copy(page, line(page, "first"), line(page, "last")))
        .isEqualTo("first\n\n\t  red <b>\n\n\n" + "0".repeat(39_999) + "7\n" + numbers + "last\n");
  }

  @Test
  void showsProgressBarsColoursAndStreams() throws Exception {
    String run =
        submit(
            "printf '\\033[32m%s\\033[0m\\n' '" + MARKUP + "'",
            "printf '10 of 90\\r20 of 90'; printf 'warning' >&2",
            ui.waitFor("bar-1"),
            "printf '\\r50 of 90'",
            ui.waitFor("bar-2"),
            "printf '\\r90 of 90\\nno line feed'");
    Page page = ui.open("runs/" + run + "?task=work", Ui.NARROW_DARK);
    Locator lines = log(page).locator(".line");
    expect(lines).hasText(new String[] {MARKUP, "20 of 90", "warning"});
    expect(line(page, MARKUP)).hasCSS("color", "rgb(104, 220, 160)");
    ui.release("bar-1");
    expect(lines).hasText(new String[] {MARKUP, "50 of 90", "warning"});
    ui.release("bar-2");
    expect(button(page, "End")).isVisible();
    expect(lines).hasText(new String[] {MARKUP, "90 of 90", "no line feed", "warning"});
    ui.assertSound(page);

    page.getByLabel("Stream").selectOption("stderr");
    expect(lines).hasText(new String[] {"warning"});
    var download = page.waitForDownload(() -> link(page, "Download").click());
    assertThat(download.path()).hasContent("warning");
  }

  @Test
  void searchResultsAndTheTailLinkToLines() throws Exception {
    Page page = ui.open("runs/" + numbered);
    link(page, "Link to line 19995").click();
    expect(log(page).locator(".current")).hasText("line 19995");
    page.getByLabel("Search the log").fill("LINE 7777");
    expect(page.getByText("1 matching line")).isVisible();
    expect(log(page).locator("mark")).hasText("line 7777");
    ui.assertSound(page);
    link(page, "Link to line 7777").click();
    expect(line(page, "line 7776")).isInViewport();

    Page other = CHROMIUM.open(page.url());
    expect(log(other).locator(".current")).hasText("line 7777");
    expect(line(other, "line 7777")).isInViewport();
    link(other, "Link to line 7900").click();
    other.goBack();
    expect(line(other, "line 7777")).isInViewport();
    page.goBack();
    expect(page.getByText("1 matching line")).isVisible();

    CHROMIUM.expectFailedRequests("/lines");
    page.getByLabel("Regex").check();
    page.getByLabel("Search the log").fill("line (7");
    expect(page.getByRole(AriaRole.ALERT)).containsText("is not a valid RE2 expression");
    page.getByLabel("Search the log").fill("^line (7|15000)$");
    expect(log(page).locator(".line")).hasText(new String[] {"line 7", "line 15000"});
  }

  @Test
  void aSearchShowsAMatchThatWasOverwritten() throws Exception {
    String run = ui.awaitEnd(submit("printf 'FATAL disk\\r10%%\\n'"));
    Page page = ui.open("runs/" + run + "?task=work&q=fatal");
    expect(log(page)).hasText("FATAL disk ↵ 10%");
  }

  @Test
  void aLongSearchShowsItsProgress() throws Exception {
    Page page = CHROMIUM.newContext(Chromium.Options.DESKTOP).newPage();
    List<Route> reads = new ArrayList<>();
    page.route("**/lines?*", reads::add);
    page.navigate(ui.url("runs/" + numbered + "?task=work&regex=true&q=%5Eline+7$"));
    page.waitForCondition(() -> reads.size() == 1);
    // The response of a search that has run out of time.
    String partial =
        """
        {"previous": "1000", "next": "fffff", "atEnd": true, "complete": true, "progress": 0.4}
        """;
    reads.getFirst().fulfill(new Route.FulfillOptions().setBody(partial));
    expect(page.getByText("No matching line so far, at 40 % of the log")).isVisible();
    page.waitForCondition(() -> reads.size() == 2);
    reads.getLast().resume();
    expect(line(page, "line 7")).isVisible();
  }

  @Test
  void aSearchFollowsALiveLogAndAHiddenTabHoldsNoConnection() throws Exception {
    String run = submit("echo hit 1; echo miss", ui.waitFor("search"), "echo miss; echo hit 2");
    Page page = CHROMIUM.newContext(Chromium.Options.DESKTOP).newPage();
    Set<Request> open = new HashSet<>();
    page.onRequest(open::add);
    page.onRequestFinished(open::remove);
    page.onRequestFailed(open::remove);
    page.navigate(ui.url("runs/" + run + "?task=work&q=hit"));
    expect(line(page, "hit 1")).isVisible();
    page.waitForCondition(() -> open.stream().anyMatch(each -> each.url().contains("waitSeconds")));
    page.evaluate(SET_HIDDEN, true);
    page.waitForCondition(open::isEmpty, new Page.WaitForConditionOptions().setTimeout(20_000));
    ui.release("search");
    page.evaluate(SET_HIDDEN, false);
    expect(log(page).locator(".line")).hasText(new String[] {"hit 1", "hit 2"});
  }

  @Test
  void unreachableOrLostOutputIsNeverAnEmptyLog() throws Exception {
    String run = ui.awaitEnd(submit("echo text-to-lose"));
    CHROMIUM.expectFailedRequests("/lines");
    Page page = CHROMIUM.newContext(Chromium.Options.DESKTOP).newPage();
    page.route("**/lines?*", Route::abort);
    page.navigate(ui.url("runs/" + run + "?task=work"));
    expect(page.getByRole(AriaRole.ALERT)).containsText("not responding");
    expect(page.getByText("The log is empty")).isHidden();
    page.unrouteAll();
    expect(line(page, "text-to-lose")).isVisible();
    expect(page.getByRole(AriaRole.ALERT)).isHidden();

    Files.delete(temp.resolve("data/output/0/" + run.substring(1) + "-0-1.frames"));
    page.reload();
    expect(log(page)).containsText("the output of attempt 1 is lost");
  }
}
