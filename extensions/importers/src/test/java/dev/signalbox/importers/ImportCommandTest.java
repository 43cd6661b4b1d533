package dev.signalbox.importers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.cli.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImportCommandTest {
  @TempDir Path directory;

  private Sessions.Ended crontab(String text) {
    return new Sessions(directory).input(text).run("import", "crontab", "-", "--to", "jobs");
  }

  private Sessions.Ended optimus(String spec) throws IOException {
    Files.writeString(Files.createDirectories(directory.resolve("p/a")).resolve("job.yaml"), spec);
    return new Sessions(directory).run("import", "optimus", "p", "--into", "jobs");
  }

  @Test
  void importFailsIfALinesTargetFileAlreadyExists() {
    assertThat(crontab("0 3 * * * /a/backup").code()).isZero();
    assertThat(crontab("0 3 * * * /a/backup").code()).isZero();
    Sessions.Ended other = crontab("0 4 * * * /b/backup");
    assertThat(other.code()).isOne();
    assertThat(other.err()).startsWith("line 1 was not imported: jobs/backup.yaml exists");
    assertThat(directory.resolve("jobs/backup.yaml")).content().contains("/a/backup");
  }

  @Test
  void aFileInCronDHasAUserColumn() throws IOException {
    Path file = Files.createDirectories(directory.resolve("cron.d")).resolve("shop");
    Files.writeString(file, "0 3 * * * shop-owner /opt/sum");
    var ended = new Sessions(directory).run("import", "crontab", "cron.d/shop", "--to", "jobs");
    assertThat(ended.err()).startsWith("warning: line 1: ").contains("user=shop-owner");
    assertThat(directory.resolve("jobs/sum.yaml")).content().endsWith("script: |\n  /opt/sum\n");
  }

  @Test
  void jobsNamedLikeTestFilesAreFoundAgain() throws IOException {
    crontab("0 3 * * * ./speed.test.sh");
    optimus("{name: shop.test, task: {name: copy}}");
    assertThat(new Sessions(directory).run("validate", "jobs").out())
        .contains("job speed.test is valid", "job shop.test is valid");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {name: a, task: {name: copy}}                                  | 0
          {name: a b, task: {name: copy}}                                | 1
          {name: a, task: {name: copy}, behavior: {retry: {count: 999}}} | 1
          """)
  void aMissingOrInvalidJobMakesTheImportFail(String spec, int code) throws IOException {
    assertThat(optimus(spec).code()).isEqualTo(code);
  }
}
