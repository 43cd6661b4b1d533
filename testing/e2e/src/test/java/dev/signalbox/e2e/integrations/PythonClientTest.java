package dev.signalbox.e2e.integrations;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The pytest files of {@code python/signalbox} that {@link PythonJobsTest} does not run. */
@Tag("slow")
@Tag("python")
final class PythonClientTest {
  @TestFactory
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  Stream<DynamicTest> pytest(@TempDir Path temp) throws Exception {
    return Pytest.run(
        Pytest.clientEnvironment(),
        temp,
        Stream.concat(
                Stream.of("python/signalbox/tests"),
                PythonJobsTest.FILES.stream().map(file -> "--ignore=" + file))
            .toArray(String[]::new));
  }
}
