package dev.signalbox.e2e.integrations;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The pytest files of the Airflow provider, which include a real Airflow 3. */
@Tag("slow")
@Tag("airflow")
final class AirflowProviderTest {
  private static final String TESTS = "python/airflow-provider/tests";

  @TestFactory
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  Stream<DynamicTest> pytest(@TempDir Path temp) throws Exception {
    return Pytest.run(environment(), temp, TESTS, "--ignore-glob=*/test_import_*");
  }

  /** Runs the provider's Airflow tests on the oldest version that pyproject.toml allows. */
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

  static Path environment() throws Exception {
    return Pytest.environment(
        "python/airflow-provider/make-environment", "testing/e2e/target/airflow/3");
  }

  static String[] files(String... names) {
    return Stream.of(names).map(name -> TESTS + "/test_" + name + ".py").toArray(String[]::new);
  }
}
