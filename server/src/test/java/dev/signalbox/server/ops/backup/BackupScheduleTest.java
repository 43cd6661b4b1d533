package dev.signalbox.server.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.backup.BackupPlan;
import dev.signalbox.core.backup.BackupProgress;
import dev.signalbox.server.platform.config.S3Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupScheduleTest {
  private static final BackupPlan NIGHTLY =
      new BackupPlan(
          "/backups",
          "0 4 * * *",
          "Europe/Berlin",
          2,
          List.of(),
          false,
          false,
          false,
          at("01T12:00"));

  private static long at(String dayAndTime) {
    return Instant.parse("2026-01-" + dayAndTime + ":00Z").toEpochMilli();
  }

  private static BackupTimes times(BackupProgress progress, String now) {
    return new BackupTimes(NIGHTLY, progress, at(now));
  }

  @Test
  void missedTimesCauseOneBackup() {
    assertThat(times(BackupProgress.NONE, "05T12:00").nextMs()).isEqualTo(at("02T03:00"));
    BackupProgress done = BackupProgress.NONE.tried(at("05T12:00")).stored(at("05T12:00"), "");
    assertThat(times(done, "05T12:01").nextMs()).isEqualTo(at("06T03:00"));
  }

  @Test
  void unfinishedBackupIsRetriedWithBackoff() {
    Map.of("02T03:00", "02T03:05", "02T03:20", "02T03:40", "02T20:00", "03T03:00")
        .forEach(
            (tried, next) ->
                assertThat(times(BackupProgress.NONE.tried(at(tried)), tried).nextMs())
                    .isEqualTo(at(next)));
  }

  @Test
  void aClockThatWasAheadDoesNotStopTheSchedule() {
    BackupProgress future = BackupProgress.NONE.tried(at("30T03:00")).stored(at("30T03:00"), "");
    assertThat(times(future, "02T03:00").nextMs()).isEqualTo(at("02T03:00"));
  }

  @Test
  void failedLateAndPausedBackupsAreReportedDespiteDownloads() {
    assertThat(times(BackupProgress.NONE, "02T08:59").problem()).isEmpty();
    assertThat(times(BackupProgress.NONE.taken(at("02T09:00"), ""), "02T09:01").problem())
        .contains("has not finished");
    assertThat(
            times(BackupProgress.NONE.failed("full").taken(at("02T03:01"), ""), "02T03:02")
                .problem())
        .isEqualTo("full");
    var paused = new BackupTimes(NIGHTLY.asPaused(), BackupProgress.NONE, at("02T03:00"));
    assertThat(paused.problem()).contains("backup resume");
    assertThat(paused.check().orElseThrow().getAdvice()).endsWith("backup resume");
    assertThat(paused.nextMs()).isEqualTo(BackupTimes.NEVER);
  }

  private static String name(int second, boolean manual) {
    return BackupStore.name(Instant.ofEpochSecond(second), manual, false);
  }

  @Test
  void manualAndIncompleteBackupsDisplaceNoScheduledOne(@TempDir Path temp) throws Exception {
    List<String> kept =
        List.of(
            "signalbox-mine.backup",
            name(2, false),
            name(4, true),
            name(6, false),
            name(6, false) + BackupStore.INCOMPLETE);
    List<String> old =
        List.of(
            name(0, false) + ".part",
            name(1, false),
            name(3, true),
            name(5, false),
            name(5, false) + BackupStore.INCOMPLETE);
    try (BackupStore store =
        BackupStore.open(temp.toString(), () -> S3Config.fromEnvironment(Map.of()))) {
      for (String name : Stream.concat(kept.stream(), old.stream()).toList()) {
        store.put(name, out -> out.write(1));
      }
      assertThatThrownBy(
              () ->
                  store.put(
                      name(7, false),
                      _ -> {
                        throw new IOException("broken");
                      }))
          .hasMessage("broken");
      store.prune(1, name(6, false));
      assertThat(store.names("")).containsExactlyInAnyOrderElementsOf(kept);
      assertThat(store.newest().complete()).contains(name(4, true));
    }
  }

  @Test
  void undeletableBackupDoesNotStopPruning(@TempDir Path temp) throws Exception {
    Files.createFile(temp.resolve(name(1, false)));
    Files.createDirectories(temp.resolve(name(2, false)).resolve("undeletable"));
    Files.createFile(temp.resolve(name(3, false)));
    try (BackupStore store =
        BackupStore.open(temp.toString(), () -> S3Config.fromEnvironment(Map.of()))) {
      assertThatThrownBy(() -> store.prune(1, name(3, false))).hasMessageContaining(name(2, false));
      assertThat(store.names("")).containsExactly(name(2, false), name(3, false));
    }
  }

  @Test
  void restoreListsTheNewerBackupsThatItSkips(@TempDir Path temp) throws Exception {
    for (int second : List.of(1, 3, 4)) {
      Files.createFile(temp.resolve(name(second, false)));
    }
    Files.writeString(temp.resolve(name(1, false) + BackupStore.INCOMPLETE), "a\n");
    Files.writeString(temp.resolve(name(3, false) + BackupStore.INCOMPLETE), "b\nc\n");
    Files.createDirectory(temp.resolve(name(4, false) + BackupStore.INCOMPLETE));
    assertThatThrownBy(() -> BackupFile.at(temp + "/", ""))
        .hasMessageContainingAll("has no complete backup", name(4, false));

    Files.createFile(temp.resolve(name(2, true)));
    BackupFile backup = BackupFile.at(temp + "/", "");
    assertThat(backup.name()).endsWith(name(2, true));
    assertThat(backup.passedOver())
        .containsSubsequence(
            name(4, false) + ", which is incomplete", name(3, false) + ", which lacks b; c\n")
        .doesNotContain(name(1, false));

    Files.createFile(temp.resolve(name(5, false)));
    assertThat(BackupFile.at(temp + "/", "").passedOver()).isEmpty();
  }
}
