package dev.signalbox.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.cli.Sessions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NextCommandTest {
  @TempDir Path directory;

  private Sessions.Ended next(String keys, String from, String to) {
    return new Sessions(directory)
        .input("schedule: {timezone: Europe/Berlin, " + keys + "}")
        .run("next", "-", "--from", from, "--to", to);
  }

  private static List<String> times(Sessions.Ended ended) {
    return ended
        .out()
        .lines()
        .filter(line -> line.startsWith("20"))
        .map(line -> line.substring(0, line.indexOf(' ')))
        .toList();
  }

  @Test
  void skippedTimesAreShownWithReasons() {
    var ended =
        next(
            "cron: 30 2 * * *, dst: exact, except: [2026-03-30, 2026-04-01]",
            "2026-03-28",
            "2026-03-31");
    assertThat(times(ended))
        .containsExactly("2026-03-28T02:30:00+01:00", "2026-03-31T02:30:00+02:00");
    assertThat(ended.err().lines())
        .containsExactly(
            "skipped on 2026-03-29: the clocks go from 02:00 to 03:00, and \"dst\" is exact",
            "skipped on 2026-03-30: the day is in \"except\"");
  }

  @Test
  void aRepeatedTimeRunsTwiceOnlyIfDstIsExact() {
    assertThat(times(next("cron: 30 2 25 10 *, dst: exact", "2026-01-01", "2026-12-31")))
        .containsExactly("2026-10-25T02:30:00+02:00", "2026-10-25T02:30:00+01:00");
    assertThat(times(next("cron: 30 2 25 10 *", "2026-01-01", "2026-12-31"))).hasSize(1);
  }

  @Test
  void reportsNoTimesIfDstSkipsAllOfThem() {
    assertThat(next("cron: 30 2 * 3 0L, dst: exact", "2026-01-01", "2026-12-31").out())
        .contains("no scheduled times in this range");
  }
}
