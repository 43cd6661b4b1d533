package dev.signalbox.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that each planted bug still applies to the sources, without a slow chaos run. */
@Tag("slow")
class PlantedBugTest {
  @ParameterizedTest
  @EnumSource
  void stillAppliesToTheSources(PlantedBug bug, @TempDir Path temp) throws Exception {
    assertThat(bug.compile(temp).resolve("dev")).isDirectory();
  }
}
