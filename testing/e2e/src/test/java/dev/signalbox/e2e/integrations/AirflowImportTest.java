package dev.signalbox.e2e.integrations;

import static dev.signalbox.e2e.integrations.AirflowProviderTest.environment;
import static dev.signalbox.e2e.integrations.AirflowProviderTest.files;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The pytest files of {@code import airflow}, which compare it with a real Airflow 2 and 3. */
@Tag("slow")
@Tag("imports")
final class AirflowImportTest {
  @TestFactory
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  Stream<DynamicTest> imports(@TempDir Path temp) throws Exception {
    return Pytest.run(
        environment(),
        temp,
        files(
            "import_computed",
            "import_files",
            "import_limits",
            "import_projects",
            "import_resuming",
            "import_runs",
            "import_silent",
            "import_times",
            "import_together",
            "import_values",
            "import_verdicts",
            "import_alerts"));
  }

  @TestFactory
  @Timeout(value = 45, unit = TimeUnit.MINUTES)
  Stream<DynamicTest> realSchedulers(@TempDir Path temp) throws Exception {
    return Pytest.run(environment(), temp, files("import_scheduler", "import_switch"));
  }

  @TestFactory
  @Timeout(value = 90, unit = TimeUnit.MINUTES)
  Stream<DynamicTest> importedExamples(@TempDir Path temp) throws Exception {
    return Pytest.run(environment(), temp, "-rP", files("import_examples")[0]);
  }
}
