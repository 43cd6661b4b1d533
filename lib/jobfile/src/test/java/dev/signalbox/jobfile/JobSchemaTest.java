package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.yaml.Problem;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobSchemaTest {
  private static final String KNOWN = "; valid keys are ";

  private final JsonNode schema = read();

  private static JsonNode read() {
    try {
      return new ObjectMapper().readTree(JobSchema.text());
    } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * The JSON Schema must list every key that the parser accepts, or editors would flag valid job
   * files. The made-up key {@code qqqqqqqq} marks the map under test.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          /properties                          ; {qqqqqqqq: 1}
          /$defs/task/properties               ; {tasks: {a: {qqqqqqqq: 1}}}
          /$defs/defaults/properties           ; {defaults: {qqqqqqqq: 1}, tasks: {a: {script: x}}}
          /$defs/hooks/properties              ; {script: x, hooks: {qqqqqqqq: 1}}
          /$defs/hook/properties               ; {script: x, hooks: {after: {qqqqqqqq: 1}}}
          /$defs/parameter/properties          ; {script: x, params: {a: {qqqqqqqq: 1}}}
          /$defs/retries/properties            ; {script: x, retries: {count: 1, qqqqqqqq: 1}}
          /$defs/limits/properties             ; {script: x, limits: {qqqqqqqq: 1}}
          /$defs/container/properties          ; {script: x, container: {image: a, qqqqqqqq: 1}}
          /$defs/window/properties             ; {script: x, window: {size: 1d, qqqqqqqq: 1}}
          /$defs/after/properties              ; {script: x, after: {jobs: a, qqqqqqqq: 1}}
          /$defs/concurrency/properties        ; {script: x, concurrency: {key: a, qqqqqqqq: 1}}
          /$defs/on/properties                 ; {script: x, on: {qqqqqqqq: 1}}
          /$defs/alerts/properties             ; {script: x, alerts: {qqqqqqqq: 1}}
          /$defs/range/properties              ; {tasks: {a: {script: x, for-each: {qqqqqqqq: 1}}}}
          /$defs/waitFor/properties            ; {wait-for: {file: /a, qqqqqqqq: 1}}
          /$defs/schedule/properties           ; {script: x, schedule: {every: 1m, qqqqqqqq: 1}}
          """)
  void theSchemaHasTheKeysThatAreRead(String place, String document) {
    Bad bad =
        (Bad)
            JobFile.parse(
                document.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("f", "/d"));
    String message =
        bad.problems().stream()
            .map(Problem::message)
            .filter(text -> text.contains(KNOWN))
            .findFirst()
            .orElseThrow();
    List<String> known =
        Arrays.asList(message.substring(message.indexOf(KNOWN) + KNOWN.length()).split(", "));
    assertThat(schema.at(place).fieldNames())
        .toIterable()
        .containsExactlyInAnyOrderElementsOf(known);
  }

  @Test
  void aKeyHasItsBoundsAliasAndPlainDescription() {
    JsonNode retries = schema.at("/$defs/retries");
    assertThat(retries.at("/required")).hasToString("[\"count\"]");
    assertThat(retries.at("/properties/backoff/maximum")).hasToString("1000");
    assertThat(schema.at("/properties/queue/description").asText())
        .isEqualTo("The queue for the job's runs. Default: default.");
  }

  @Test
  void eachKeyIsExplained() {
    assertThat(schema.at("/properties"))
        .allMatch(key -> !key.path("description").asText().isEmpty());
  }
}
