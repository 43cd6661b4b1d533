package dev.signalbox.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.cli.Sessions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobUpgradeCommandTest {
  private static final String ADDED = "version: 2\nshared-directory: true\n";

  @TempDir Path directory;

  private Sessions.Ended run(String... arguments) {
    return new Sessions(directory).run(arguments);
  }

  @Test
  void aDirectoryIsUpgradedOnceAndADryRunWritesNothing() throws IOException {
    Path jobs = Files.createDirectory(directory.resolve("jobs"));
    Path file = Files.writeString(jobs.resolve("a.yaml"), "script: x\n");
    assertThat(run("job", "upgrade", "jobs", "--dry-run").out()).contains("would be upgraded");
    assertThat(file).hasContent("script: x\n");

    var upgraded = run("job", "upgrade", "jobs");
    assertThat(upgraded.code()).as(upgraded.err()).isZero();
    assertThat(upgraded.out()).contains("jobs/a.yaml: upgraded", "added shared-directory: true");
    assertThat(run("job", "upgrade", "jobs").out()).isEqualTo("jobs/a.yaml: already version 2\n");
    assertThat(file).hasContent(ADDED + "script: x\n");
    assertThat(jobs.toFile().list()).containsExactly("a.yaml");
  }

  @Test
  void aFileKeepsItsEncodingPermissionsAndSymbolicLinks() throws IOException {
    Path file =
        Files.writeString(directory.resolve("a.yaml"), "script: é\n", StandardCharsets.UTF_16);
    var permissions = PosixFilePermissions.fromString("rw-r-----");
    Files.setPosixFilePermissions(file, permissions);
    Path link = Files.createSymbolicLink(directory.resolve("link.yaml"), file);
    assertThat(run("job", "upgrade", "link.yaml").err()).isEmpty();
    assertThat(file).hasBinaryContent((ADDED + "script: é\n").getBytes(StandardCharsets.UTF_16));
    assertThat(Files.getPosixFilePermissions(file)).isEqualTo(permissions);
    assertThat(link).isSymbolicLink();
  }

  @Test
  void aJobThatNeedsAChangeByHandIsReportedAtItsLineInTheNewFile() throws IOException {
    String text = "name: a\nscript: x\n---\nname: b\nfake: exit 0\n";
    Path file = Files.writeString(directory.resolve("a.yaml"), text);
    var ended = run("job", "upgrade", "a.yaml");
    assertThat(ended.code()).isEqualTo(2);
    assertThat(file).hasContent(ADDED + text);
    assertThat(ended.err()).startsWith("a.yaml:7:1:").contains("\"fake\" is not in version 2");
  }

  @Test
  void validateChecksEveryPathDespiteErrors() throws IOException {
    Files.writeString(directory.resolve("a.yaml"), "script: x\n");
    Files.writeString(directory.resolve("b.yaml"), ADDED + "script: x\n");
    Files.writeString(directory.resolve("bad.yaml"), "run: x\n");
    assertThat(run("validate", "a.yaml", "b.yaml").code()).isZero();
    var ended = run("validate", "absent.yaml", "a.yaml", "bad.yaml", "b.yaml");
    assertThat(ended.code()).isEqualTo(2);
    assertThat(ended.out()).contains("job a is valid", "job b is valid");
    assertThat(ended.err()).contains("absent.yaml", "bad.yaml:1:1:");
  }
}
