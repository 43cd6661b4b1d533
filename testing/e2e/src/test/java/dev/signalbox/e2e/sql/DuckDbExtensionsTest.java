package dev.signalbox.e2e.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DuckDbExtensionsTest {
  @Test
  void extensionsComeFromTheConfiguredDirectory(@TempDir Path temp) throws Exception {
    Path extensions = Files.createDirectory(temp.resolve("extensions"));
    try (TestServer server =
        TestServer.embedded(temp.resolve("data"), "--sql.extensions", extensions.toString())) {
      // Check first that DuckDB's extension repository is the local directory. Otherwise the
      // statements below would download from the internet.
      assertThat(sql(server, "select current_setting('custom_extension_repository')").out())
          .contains(extensions.toString());
      assertThat(sql(server, "set s3_region = 'x'").err()).contains("SB-SQL-425", "\"httpfs\"");
      String error = sql(server, "load httpfs").err();
      Matcher advice = Pattern.compile("SB-SQL-425.* Put (\\S+) into").matcher(error);
      assertThat(advice.find()).as(error).isTrue();

      Path file = extensions.resolve(advice.group(1));
      Files.createDirectories(file.resolveSibling(""));
      Files.write(file, new byte[2_000]);

      assertThat(sql(server, "install httpfs; load httpfs").err())
          .contains("statement 2", "not a DuckDB extension")
          .doesNotContain("SB-SQL-425");
    }
  }

  private static Launcher.Result sql(TestServer server, String program) throws Exception {
    return Launcher.run("sql", "--server", server.address(), "--output", "csv", "-e", program);
  }
}
