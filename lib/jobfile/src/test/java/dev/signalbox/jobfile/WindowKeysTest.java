package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.registry.After;
import dev.signalbox.core.registry.CalendarSpan;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Window;
import dev.signalbox.core.registry.Window.Model;
import dev.signalbox.core.registry.Window.Unit;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WindowKeysTest {
  private static Schedule schedule(String data) {
    Good good = (Good) JobFileTest.parse("schedule: '@daily'\nscript: x\n" + data);
    return good.schedule();
  }

  private static CalendarSpan span(String text) {
    return CalendarSpan.parse(text).orElseThrow();
  }

  @Test
  void sizeAloneMeansTheLastCompleteInterval() {
    assertThat(schedule("window: 1d").window())
        .isEqualTo(new Window(Model.CALENDAR, span("1d"), CalendarSpan.NONE, Unit.DAY));
    assertThat(schedule("window: 3M").window().truncate()).isEqualTo(Unit.MONTH);
    assertThat(schedule("").window()).isEqualTo(Window.OF_TICKS);
  }

  @Test
  void readsTheMapFormOfAWindow() {
    assertThat(
            schedule("window: {size: 1M24h, shift: -1M, truncate: month, model: optimus-2}")
                .window())
        .isEqualTo(new Window(Model.OPTIMUS_2, span("1M24h"), span("-1M"), Unit.MONTH));
  }

  @Test
  void otherJobsAreNamedAloneOrInAListOrWithATimeout() {
    assertThat(schedule("after: orders").after()).isEqualTo(new After(List.of("orders"), 0));
    assertThat(schedule("after: [a, b]").after()).isEqualTo(new After(List.of("a", "b"), 0));
    assertThat(schedule("after: {jobs: [a, b], timeout: 6h}").after())
        .isEqualTo(new After(List.of("a", "b"), 6 * 3_600_000));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          window: soon              | "window" must be a calendar interval, such as 1d
          window: -1d               | "window" must be a calendar interval, such as 1d
          window: {size: 1d, by: 2} | unknown key "by" in "window"
          window: {shift: 1d}       | "window" is missing the required key "size"
          after: []                 | "after" must name 1 to 100 registered jobs
          after: [a b]              | "after" must name 1 to 100 registered jobs
          """)
  void reportsInvalidValues(String data, String expected) {
    Bad bad = (Bad) JobFileTest.parse("schedule: '@daily'\nscript: x\n" + data);
    assertThat(bad.problems().getFirst().message()).startsWith(expected);
  }

  @Test
  void aWindowWithoutAScheduleIsRejected() {
    Bad bad = (Bad) JobFileTest.parse("script: x\nwindow: 1d");
    assertThat(bad.problems().getFirst().message())
        .isEqualTo("\"window\" requires a \"schedule\"; add one");
  }
}
