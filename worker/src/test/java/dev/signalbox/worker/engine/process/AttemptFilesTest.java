package dev.signalbox.worker.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AttemptFilesTest {
  @TempDir Path temp;

  @Test
  void aRepeatedOrderLeavesAWholeFileAloneAndMendsOneThatWasCut() throws Exception {
    AttemptFiles files = new AttemptFiles(temp);
    AttemptKey key = new AttemptKey(new RunId(1), "a", 1, 1);
    byte[] script = {1, 2, 3};
    Path first = Files.createLink(temp.resolve("first"), files.write(key, script));
    assertThat(Files.isSameFile(first, files.write(key, script))).isTrue();

    Files.write(first, new byte[0]);
    assertThat(files.write(key, script)).hasBinaryContent(script);
  }
}
