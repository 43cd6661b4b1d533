package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CalendarAndMetadataTest {
  @TempDir Path temp;

  private static String cli(TestServer server, String command) throws Exception {
    Launcher.Result result = Launcher.run((command + " --server=" + server.address()).split(" "));
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out() + result.err();
  }

  private void writeHoliday(String day) throws IOException {
    Files.writeString(
        temp.resolve("h.ics"),
        "BEGIN:VCALENDAR\nBEGIN:VEVENT\nDTSTART:" + day + "\nEND:VEVENT\nEND:VCALENDAR\n");
  }

  @Test
  void eachVersionHasItsCalendar() throws Exception {
    Path job =
        Files.writeString(
            temp.resolve("books.yaml"),
            "schedule: {cron: '0 12 * * *', calendar: h.ics, business-day: 3}\nscript: 'true'");
    String next = "next books --from 2024-01-01 --count 1";
    try (TestServer server = TestServer.spawn(temp.resolve("data"))) {
      writeHoliday("20240101");
      assertThat(cli(server, "job apply " + job)).contains("runs out after 2024");
      writeHoliday("20240501");
      cli(server, "job apply " + job);
      assertThat(cli(server, next)).contains("2024-01-03");
      Files.delete(temp.resolve("h.ics"));
      cli(server, "job rollback books");
      server.kill();
      server.restart();
      assertThat(cli(server, next)).contains("2024-01-04");
      assertThat(cli(server, "backfill books --from 2023-12-01 --to 2024-01-31 --dry-run --json"))
          .contains("2024-01-04", "starts in 2024");
      assertThat(Launcher.run("doctor", "--server", server.address()).out())
          .contains("coming runs of books");
    }
  }

  @Test
  void listsShowSchedulesOutcomesAndWhatIsDue() throws Exception {
    int hour = LocalTime.now(ZoneOffset.UTC).plusHours(3).getHour();
    Path job =
        Files.writeString(
            temp.resolve("load.yaml"), "schedule: 0 " + hour + " * * *\nscript: 'true'");
    String words = "daily at %02d:00 UTC".formatted(hour);
    try (TestServer server = TestServer.embedded(temp.resolve("data"))) {
      cli(server, "job apply " + job);
      cli(server, "run load");
      assertThat(cli(server, "job list"))
          .containsPattern("load +1 +1 +default +active .* SUCCEEDED r1 +" + words);
      assertThat(cli(server, "next")).containsPattern("load +1 +" + words);
      assertThat(cli(server, "next --hours 1")).contains("no job is scheduled");
    }
  }

  @Test
  void jobsAreFilteredByOwnerAndTags() throws Exception {
    Path jobs =
        Files.writeString(
            temp.resolve("jobs.yaml"),
            """
            {name: orders, owner: ann, tags: [finance, daily], description: "a\\e[2J", script: x}
            ---
            {name: refunds, owner: bob, tags: finance, script: x}
            """);
    try (TestServer server = TestServer.embedded(temp.resolve("data"))) {
      cli(server, "job apply " + jobs);
      assertThat(cli(server, "job list --tag Finance --tag daily"))
          .contains("orders")
          .doesNotContain("refunds");
      assertThat(cli(server, "job list --owner bob")).contains("refunds").doesNotContain("orders");
      assertThat(cli(server, "job show orders")).contains("a\\x1b[2J", "ann", "finance, daily");
    }
  }
}
