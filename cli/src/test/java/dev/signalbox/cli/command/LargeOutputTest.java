package dev.signalbox.cli.command;

import static dev.signalbox.api.v1.JobStatus.Code.FAILED;
import static dev.signalbox.api.v1.JobStatus.Code.RUNNING;
import static dev.signalbox.cli.Responses.out;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After a large page, the CLI switches from polling to a stream. */
class LargeOutputTest extends ServerFixture {
  private static final int LARGE_PAGE_CHARS = 300_000;

  @ParameterizedTest
  @CsvSource({"100, 1", "2, 2", "0, 6"})
  @Tag("slow")
  void eachPageIsShownOnceWhereverTheStreamBreaks(int pagesPerStream, int fetches)
      throws IOException {
    server.here(directory).breakStreamsAfter(pagesPerStream);
    for (int page = 0; page < 5; page++) {
      server.page(RUNNING, out("echo", page + " ".repeat(LARGE_PAGE_CHARS)));
    }
    server.page(FAILED, out("echo", "last"));

    var ended = sessions.run("run", "--", "echo");

    assertThat(ended.code()).as(ended.err()).isEqualTo(1);
    assertThat(ended.out().lines().map(String::strip))
        .containsExactly("0", "1", "2", "3", "4", "last");
    assertThat(server.fetches()).isEqualTo(fetches);
  }
}
