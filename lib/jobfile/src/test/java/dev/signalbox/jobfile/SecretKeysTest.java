package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.jobfile.yaml.Problem;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how secrets become a task's environment variables. */
class SecretKeysTest {
  private static JobFile.Result read(String text) {
    return JobFile.parse(
        text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("file", "/jobs"));
  }

  private static Map<String, String> env(String text) {
    return ((JobFile.Result.Good) read(text)).spec().tasks().getFirst().env();
  }

  @Test
  void aListAndAMapBecomeVariables() {
    assertThat(env("{script: x, env: {A: b}, secrets: [db-password, 1st.key]}"))
        .isEqualTo(
            Map.of(
                "A",
                "b",
                "DB_PASSWORD",
                "${secrets.db-password}",
                "_1ST_KEY",
                "${secrets.1st.key}"));
    assertThat(env("{script: x, secrets: {PGPASSWORD: db-password}}"))
        .isEqualTo(Map.of("PGPASSWORD", "${secrets.db-password}"));
  }

  @Test
  void defaultSecretsAreMergedWithTaskSecrets() {
    assertThat(env("{defaults: {secrets: [a]}, tasks: {t: {script: x, secrets: [b]}}}"))
        .isEqualTo(Map.of("A", "${secrets.a}", "B", "${secrets.b}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          {script: x, secrets: a}             ; must be a list of strings
          {script: x, secrets: [a/b]}         ; is not a secret name
          {script: x, secrets: [a-b, a.b]}    ; puts two secrets in A_B
          {script: x, secrets: {A: ''}}       ; is not a secret name
          """)
  void reportsInvalidSecrets(String text, String message) {
    List<Problem> problems = ((JobFile.Result.Bad) read(text)).problems();
    assertThat(problems).singleElement().asString().contains(message);
  }
}
