package dev.signalbox.ml.optimize;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.core.output.Frame;
import dev.signalbox.core.output.Value;
import dev.signalbox.ml.learn.Metrics;
import dev.signalbox.sql.child.SqlChild;
import dev.signalbox.sql.extended.Metric;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generated cases, compared with scikit-learn's metrics and SciPy's linprog and milp. */
@Tag("slow")
@Tag("python")
class MetricsAndOptimaReferenceTest {
  private static final int NO_PYTHON = 3;
  private static final Path ROOT = Path.of(System.getProperty("signalbox.test.root"));
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir Path dir;

  @Test
  void metricsAgreeWithScikitLearn() throws Exception {
    Set<Metric> compared = new HashSet<>();
    for (JsonNode example : generate("metrics")) {
      JsonNode expected = example.get("expected");
      List<String> names = expected.properties().stream().map(Map.Entry::getKey).toList();
      Metrics metrics = new Metrics(names, example.get("outputs").asInt());
      float[] labels = JSON.treeToValue(example.get("labels"), float[].class);

      metrics.add(JSON.treeToValue(example.get("scores"), float[].class), labels, labels.length);

      metrics
          .values()
          .forEach(
              (name, value) ->
                  assertThat(value)
                      .as(name)
                      .isCloseTo(expected.get(name).asDouble(), within(1e-5)));
      names.forEach(name -> compared.add(Metric.named(name).orElseThrow()));
    }
    assertThat(compared).containsExactlyInAnyOrder(Metric.values());
  }

  @Test
  void optimaAgreeWithSciPy() throws Exception {
    JsonNode problems = generate("optima");
    assertThat(problems.findValuesAsText("outcome")).contains("optimal", "infeasible", "unbounded");
    SqlChild session = SqlChild.Setup.in(dir).session();
    try {
      for (JsonNode problem : problems) {
        String statement = problem.get("statement").asText();
        String outcome = problem.get("outcome").asText();
        String error = session.ask(statement).ends().getFirst().error();
        if (outcome.equals("optimal")) {
          assertThat(error).as(statement).isEmpty();
          Frame.Rows rows =
              session.ask(problem.get("objective").asText()).all(Frame.Rows.class).getFirst();
          assertThat(((Value.Real) rows.rows().getFirst().getFirst()).value())
              .as(statement)
              .isCloseTo(problem.get("optimum").asDouble(), within(1e-4));
        } else {
          assertThat(error).as(statement).contains("the problem is " + outcome);
        }
      }
    } finally {
      session.process.destroyForcibly().waitFor();
    }
  }

  private static JsonNode generate(String kind) throws Exception {
    Path environment = ROOT.resolve("testing/e2e/target/python/reference");
    run(ROOT.resolve("testing/e2e/python/make-reference"), environment);
    Path script = ROOT.resolve("testing/e2e/python/metrics_and_optima.py");
    // HiGHS can print notes before the result.
    return JSON.readTree(
        run(environment.resolve("bin/python"), script, kind)
            .lines()
            .filter(line -> line.startsWith("[{"))
            .findFirst()
            .orElseThrow());
  }

  private static String run(Object... command) throws Exception {
    Process process =
        new ProcessBuilder(Stream.of(command).map(Object::toString).toList())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assumeTrue(process.waitFor() != NO_PYTHON, output);
    assertThat(process.exitValue()).as(output).isZero();
    return output;
  }
}
