package dev.signalbox.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.JobFile.Result.Good;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the example job files in the documentation are valid. */
class DocumentedJobsTest {
  private static final String HOLIDAYS =
      "BEGIN:VCALENDAR\nBEGIN:VEVENT\nDTSTART:20261225\nEND:VEVENT\nEND:VCALENDAR\n";
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```yaml\\n(.*?)^```$");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "README.md",
        "docs/getting-started.md",
        "docs/reference/job-file.md",
        "docs/guides/graphs.md",
        "docs/guides/groups.md",
        "docs/guides/scripts.md",
        "docs/guides/http.md",
        "docs/guides/identity.md",
        "docs/guides/sql.md",
        "docs/guides/schedules.md",
        "docs/guides/migrating.md"
      })
  void everyDocumentedJobIsValid(String document) throws Exception {
    String text = Files.readString(Path.of("../..").resolve(document));
    List<String> jobs =
        BLOCK
            .matcher(text)
            .results()
            .map((MatchResult block) -> block.group(1))
            .filter(block -> !block.contains("\ntests:"))
            .toList();
    assertThat(jobs).isNotEmpty();
    for (String job : jobs) {
      var defaults =
          new JobFile.Defaults(
              "f", "/jobs", path -> Map.of(path, HOLIDAYS.getBytes(StandardCharsets.UTF_8)));
      assertThat(JobFile.parse(job.getBytes(StandardCharsets.UTF_8), defaults))
          .as(job)
          .isInstanceOf(Good.class);
    }
  }
}
