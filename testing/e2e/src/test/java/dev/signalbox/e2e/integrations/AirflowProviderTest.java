package dev.signalbox.e2e.integrations;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The pytest files of {@code python/airflow-provider}, which include a real Airflow 3. */
@Tag("slow")
@Tag("airflow")
final class AirflowProviderTest {
  @TestFactory
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  Stream<DynamicTest> pytest(@TempDir Path temp) throws Exception {
    Path environment =
        Pytest.environment(
            "python/airflow-provider/make-environment", "testing/e2e/target/airflow/3");
    return Pytest.run(environment, temp, "python/airflow-provider/tests");
  }
}
