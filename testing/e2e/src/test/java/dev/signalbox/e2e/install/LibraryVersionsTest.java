package dev.signalbox.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LibraryVersionsTest {
  /**
   * If this test fails, pin the duplicated library's version in the root pom's
   * dependencyManagement.
   */
  @Test
  void allProgramsUseTheSameVersionOfEachLibrary() throws IOException {
    Set<String> jars = new TreeSet<>();
    try (Stream<Path> classPaths = Files.list(Launcher.root().resolve("target/dist/cp"))) {
      for (Path classPath : classPaths.toList()) {
        Stream.of(Files.readString(classPath).strip().split(":", -1)).forEach(jars::add);
      }
    }

    // Strip the version from each jar name, so that two versions show up as duplicates. Keep
    // classifiers such as linux-x86_64, which distinguish different jars.
    assertThat(jars.stream().map(jar -> jar.replaceFirst("-\\d[^-]*(-SNAPSHOT)?", "")))
        .hasSizeGreaterThan(50)
        .doesNotHaveDuplicates();
  }
}
