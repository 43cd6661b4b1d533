package dev.signalbox.e2e.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import java.io.IOException;

/**
 * Counts the clicks of an everyday UI task, which starts on the overview and may take up to five.
 */
final class DailyTask {
  private static final int CLICKS_MAX = 5;

  private final Page page;
  private int clicks;

  private DailyTask(Page page) {
    this.page = page;
  }

  static DailyTask start(Ui ui) throws IOException {
    return new DailyTask(ui.open(""));
  }

  Page page() {
    return page;
  }

  void click(Locator target) {
    count(1);
    target.click();
  }

  /** Selects an option, which counts as two clicks: opening the list, and choosing. */
  void select(Locator list, String option) {
    count(2);
    list.selectOption(option);
  }

  private void count(int more) {
    clicks += more;
    assertThat(clicks).as("clicks since the overview").isLessThanOrEqualTo(CLICKS_MAX);
  }
}
