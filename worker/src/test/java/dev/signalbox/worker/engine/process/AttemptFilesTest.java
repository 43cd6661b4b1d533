package dev.signalbox.worker.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AttemptFilesTest {
  private static final AttemptKey KEY = new AttemptKey(new RunId(1), "task", 1, 1);
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

  @TempDir Path directory;

  /**
   * Root can delete from read-only directories anyway, so this test is meaningful only for other
   * users.
   */
  @Test
  void removesReadOnlyDirectories() throws Exception {
    AttemptFiles files = new AttemptFiles(directory.resolve("work"));
    Path module = Files.createDirectories(files.makeDirectory(KEY).resolve("mod/text@v1.0.0"));
    Files.createFile(module.resolve("text.go"));
    Files.setPosixFilePermissions(module, PosixFilePermissions.fromString("r-xr-xr-x"));

    files.remove(KEY);

    long endNs = System.nanoTime() + TIMEOUT_NS;
    while (Files.exists(files.path(KEY)) && System.nanoTime() - endNs < 0) {
      Thread.onSpinWait();
    }
    assertThat(files.path(KEY)).doesNotExist();
  }

  @Test
  void repeatedOrderKeepsIntactFileAndRepairsTruncatedFile(@TempDir Path temp) throws Exception {
    AttemptFiles files = new AttemptFiles(temp);
    AttemptKey key = new AttemptKey(new RunId(1), "a", 1, 1);
    byte[] script = {1, 2, 3};
    Path first = Files.createLink(temp.resolve("first"), files.write(key, script));
    assertThat(Files.isSameFile(first, files.write(key, script))).isTrue();

    Files.write(first, new byte[0]);
    assertThat(files.write(key, script)).hasBinaryContent(script);
  }
}
