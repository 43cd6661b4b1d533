package dev.signalbox.sql.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UrlOptionsTest {
  @ParameterizedTest
  @CsvSource({"schema, 1", "search_path, 1", "serverTimezone, 1", "pgbouncer, 0", "pool_size, 0"})
  void anIgnoredOptionIsAWarningOnlyIfItCouldChangeData(String name, int warnings) {
    var err = new ByteArrayOutputStream();
    var log = new StderrLog(new PrintStream(err, true, StandardCharsets.UTF_8));
    UrlOptions.warnIgnored(name, log);
    assertThat(log.takeWarnings()).hasSize(warnings);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains(name);
  }
}
