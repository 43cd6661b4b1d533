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
  /** After a failure, set the library's version in the root pom's dependencyManagement. */
  @Test
  void allProgramsUseTheSameVersionOfEachLibrary() throws IOException {
    Set<String> jars = new TreeSet<>();
    try (Stream<Path> classPaths = Files.list(Launcher.root().resolve("target/dist/cp"))) {
      for (Path classPath : classPaths.toList()) {
        Stream.of(Files.readString(classPath).strip().split(":", -1)).forEach(jars::add);
      }
    }

    // A classifier, such as linux-x86_64, stays part of the name.
    assertThat(jars.stream().map(jar -> jar.replaceFirst("-\\d[^-]*(-SNAPSHOT)?", "")))
        .hasSizeGreaterThan(50)
        .doesNotHaveDuplicates();
  }
}
