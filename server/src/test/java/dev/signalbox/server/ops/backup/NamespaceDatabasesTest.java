package dev.signalbox.server.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.BackupSummary;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.worker.user.DefaultDatabases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests backups of namespaces' databases whose OS users have no account on this machine. Slow,
 * because each backup runs {@code getent} to look the user up.
 */
@Tag("slow")
class NamespaceDatabasesTest {
  private static final String NAME = "signalbox-no-account";
  private static final String UID = "61777";

  @TempDir Path temp;

  private DefaultDatabases databases() {
    return new DefaultDatabases(List.of(), Map.of(), temp.resolve("default.duckdb"));
  }

  private List<String> failures(String user, String... dataSources) throws IOException {
    List<String> none = List.of();
    var policy =
        new NamespacePolicy("etl", user, List.of("sql"), none, List.of(dataSources), none, none);
    var summary = BackupSummary.newBuilder();
    new NamespaceDatabases(databases(), AuthState.NONE.changed(List.of(), List.of(policy)), summary)
        .write(_ -> {}, _ -> {});
    return summary.build().getFailuresList();
  }

  /**
   * Backs up a namespace's database once, and then deletes it. The database is placed as if just
   * restored, because only then can it be read without switching OS users.
   */
  private void backUpAndLose(String user) throws IOException {
    Files.createDirectories(temp.resolve("restored/etl"));
    Files.writeString(databases().pending("etl"), "data");
    assertThat(failures(user, "default")).isEmpty();
    databases().discardPending("etl");
  }

  @Test
  void anAccountThatCannotBeLookedUpMayHaveADatabase() throws IOException {
    assertThat(failures(NAME, "default"))
        .singleElement()
        .asString()
        .contains("namespace etl", "no such account");
    assertThat(failures(NAME)).isEmpty();
  }

  @Test
  void aDatabaseThatHasVanishedIsMissingUntilItsPolicyChanges() throws IOException {
    assertThat(failures(UID, "default")).isEmpty();
    backUpAndLose(UID);
    for (int backup = 0; backup < 2; backup++) {
      assertThat(failures(UID, "default")).singleElement().asString().contains("earlier backup");
    }
    assertThat(failures(UID)).isEmpty();
    backUpAndLose(UID);
    assertThat(failures("61778", "default")).isEmpty();
  }
}
