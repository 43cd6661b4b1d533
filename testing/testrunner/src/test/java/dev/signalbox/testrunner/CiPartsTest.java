package dev.signalbox.testrunner;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CiPartsTest {
  @Test
  void eachSuiteIsInExactlyOnePartOfTheFullRun() throws Exception {
    Path script = Path.of(System.getProperty("signalbox.test.root"), ".ci/run");
    Process list = new ProcessBuilder(script.toString(), "--list").start();
    try (var lines = list.inputReader()) {
      assertThat(lines.lines().flatMap(line -> Stream.of(line.split("[ ,]", -1)).skip(1)))
          .containsExactlyInAnyOrderElementsOf(Stream.of(Suite.values()).map(Suite::tag).toList());
    }
  }
}
