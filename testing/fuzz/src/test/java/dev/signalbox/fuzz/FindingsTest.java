package dev.signalbox.fuzz;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The inputs that once showed a bug. Each file is named TARGET-what-was-wrong. */
class FindingsTest {
  static List<Path> findings() throws IOException {
    try (Stream<Path> files = Files.list(FuzzTest.ROOT.resolve("testing/fuzz/findings"))) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("findings")
  void anInputThatShowedABugIsHandled(Path file) throws IOException {
    String name = String.valueOf(file.getFileName());
    Target target = Target.named(name.substring(0, name.indexOf('-'))).getFirst();
    byte[] input = Files.readAllBytes(file);
    assertThatCode(() -> target.check(input)).doesNotThrowAnyException();
  }
}
