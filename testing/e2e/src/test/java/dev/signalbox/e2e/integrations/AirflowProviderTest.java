package dev.signalbox.e2e.integrations;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The pytest files of {@code python/airflow-provider}, which include a real Airflow 2 and 3. */
@Tag("slow")
@Tag("airflow")
final class AirflowProviderTest {
  private static final String TESTS = "python/airflow-provider/tests";

  @TestFactory
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  Stream<DynamicTest> pytest(@TempDir Path temp) throws Exception {
    return Pytest.run(environment(), temp, TESTS, "--ignore-glob=*/test_import_*");
  }

  @TestFactory
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  Stream<DynamicTest> imports(@TempDir Path temp) throws Exception {
    return Pytest.run(
        environment(),
        temp,
        files("import_files", "import_projects", "import_runs", "import_times", "import_together"));
  }

  @TestFactory
  @Timeout(value = 90, unit = TimeUnit.MINUTES)
  Stream<DynamicTest> importedExamples(@TempDir Path temp) throws Exception {
    return Pytest.run(environment(), temp, "-rP", file("import_examples"));
  }

  /** The lower bound in pyproject.toml, with the files that use Airflow through the provider. */
  @TestFactory
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  Stream<DynamicTest> lowestAirflow(@TempDir Path temp) throws Exception {
    Path environment =
        Pytest.environment(
            "python/airflow-provider/make-environment",
            "testing/e2e/target/airflow/lowest",
            "3.3.0");
    String[] files = files("hook", "operators", "triggers", "real_airflow", "import_runs");
    // The cases for Airflow 2 have environments of their own, and would only be repeated.
    Stream<String> selection = Stream.of("-k", "not 2.7.3 and not 2.9.3 and not 2.11.2");
    return Pytest.run(
        environment, temp, Stream.concat(selection, Stream.of(files)).toArray(String[]::new));
  }

  private static Path environment() throws Exception {
    return Pytest.environment(
        "python/airflow-provider/make-environment", "testing/e2e/target/airflow/3");
  }

  private static String[] files(String... names) {
    return Stream.of(names).map(AirflowProviderTest::file).toArray(String[]::new);
  }

  private static String file(String name) {
    return TESTS + "/test_" + name + ".py";
  }
}
