package dev.signalbox.server.service.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.access.SourceLogin;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.token.SecretSeal;
import dev.signalbox.server.platform.config.DataSourceConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataSourcesTest {
  private static final String SQLFLOW = "mysql://root:geheim@tcp(127.0.0.1:3306)/?parseTime=true";

  @TempDir Path dir;

  private DataSources sources(String password) {
    return new DataSources(
        new TreeMap<>(Map.of("shop", new DataSourceConfig("postgresql://h/shop", "app", password))),
        new SecretSeal(new byte[32]),
        Map.of("SHOP_PASSWORD", "geheim")::get);
  }

  @Test
  void aNamedSourceGetsItsPasswordFromAVariableOrAFile() throws Exception {
    assertThat(connection(sources("env:SHOP_PASSWORD"), "shop"))
        .isEqualTo(
            Map.of(
                "SIGNALBOX_SQL_URL", "postgresql://h/shop",
                "SIGNALBOX_SQL_USER", "app",
                "SIGNALBOX_SQL_PASSWORD", "geheim"));

    Path file = Files.writeString(dir.resolve("password"), "aus der Datei\n");
    assertThat(connection(sources("file:" + file), "shop"))
        .containsEntry("SIGNALBOX_SQL_PASSWORD", "aus der Datei");
    assertThat(connection(sources(""), "shop")).doesNotContainKey("SIGNALBOX_SQL_PASSWORD");
  }

  @Test
  void missingPasswordIsReported() {
    assertThatThrownBy(() -> connection(sources("env:NOPE"), "shop"))
        .isInstanceOf(IOException.class)
        .hasMessage(
            "SB-SQL-403: no password for the data source \"shop\": the server has no environment"
                + " variable NOPE.");
    assertThatThrownBy(() -> connection(sources("file:/nowhere"), "shop"))
        .hasMessageStartingWith("SB-SQL-403: ")
        .hasMessageContaining("/nowhere");
  }

  @Test
  void urlPasswordIsEncryptedAndDecryptedOnlyForTheSqlProcess() throws Exception {
    DataSources sources = sources("");
    assertThat(sources.problem(SQLFLOW, "dev", SharedValues.NONE)).isEmpty();

    String kept = sources.kept(SQLFLOW);

    assertThat(kept).startsWith("sealed:mysql:").doesNotContain("geheim");
    assertThat(SecretSeal.shown(kept)).isEqualTo("mysql:…");
    assertThat(connection(sources, kept)).isEqualTo(Map.of("SIGNALBOX_SQL_URL", SQLFLOW));
    assertThat(sources.problem(kept, "dev", SharedValues.NONE))
        .hasValueSatisfying(s -> assertThat(s).contains("is encrypted"));
    DataSources other =
        new DataSources(new TreeMap<>(), new SecretSeal(new byte[] {1}), variable -> null);
    assertThatThrownBy(() -> connection(other, kept)).hasMessageStartingWith("SB-SQL-403: ");
  }

  @Test
  void resolvesTheKindOfNamedPlainAndEncryptedSources() {
    DataSources sources = sources("");
    assertThat(sources.kind("default")).isEqualTo("duckdb");
    assertThat(sources.kind("shop")).isEqualTo("postgresql");
    assertThat(sources.kind("jdbc:sqlite:/x.db")).isEqualTo("sqlite");
    assertThat(sources.kind(sources.kept(SQLFLOW))).isEqualTo("mysql");
    assertThat(sources.kind("gone")).isEmpty();
  }

  @Test
  void sourceWithoutAPasswordIsUnchanged() throws Exception {
    for (String plain : new String[] {"default", "duckdb::memory:", "postgresql://app@h/shop"}) {
      assertThat(sources("").kept(plain)).isEqualTo(plain);
      assertThat(connection(sources(""), plain)).isEqualTo(Map.of("SIGNALBOX_SQL_URL", plain));
    }
  }

  @Test
  void unknownNameIsRejectedWithASuggestion() {
    assertThat(sources("").problem("shpo", "dev", SharedValues.NONE))
        .hasValueSatisfying(
            problem ->
                assertThat(problem)
                    .startsWith("data source \"shpo\" does not exist. Did you mean \"shop\"?"));
    assertThatThrownBy(() -> connection(sources(""), "gone"))
        .hasMessageStartingWith("SB-SQL-404: ");
  }

  private static Map<String, String> connection(DataSources sources, String given)
      throws IOException {
    var task = new TaskSecrets("dev", Map.of(), SourceLogin.of(given, "dev", SharedValues.NONE));
    SourceLogin login = sources.open(task).source();
    if (!login.problem().isEmpty()) {
      throw new IOException(login.problem());
    }
    return login.settings();
  }
}
