package dev.signalbox.importers.optimus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.jobfile.template.Templates;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OptimusMacrosTest {
  private static final Map<String, Object> FACTS =
      Map.of(
          "tick", "2026-03-01T03:00:00Z",
          "window",
              Map.of(
                  "start",
                  "2026-02-28T00:00:00Z",
                  "end",
                  "2026-03-01T00:00:00Z",
                  "date",
                  "2026-02-28"),
          "vars", Map.of("X", "value"));

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '^',
      delimiter = '#',
      value = {
        "{{.DSTART}} to {{ .DEND }} # ${params.window_start} to ${params.window_end}",
        "{{ .inst.EXECUTION_TIME }} # ${params.tick}",
        "{{ .DSTART | Date }} # ${params.window_date}",
        "{{ Date .DSTART }} # ${params.window_date}",
        "{{.GLOBAL__X}}{{ .proj.X }} # ${vars.X}${vars.X}",
        "a{{.secret.X}}b # a${secrets.X}b",
        "a {{- .proj.X -}} b{{/* a word */}} # a${vars.X}b",
        "{{.task.T}}-{{ .TASK__T }} # of ${vars.X}-of ${vars.X}",
        "{ $1 } # { $1 }",
      })
  void translatesMacrosToReferences(String text, String expected) {
    OptimusMacros macros = OptimusMacros.read(text, Map.of("T", "of {{.proj.X}}"));
    assertThat(macros.isReferences()).isTrue();
    assertThat(macros.references()).isEqualTo(expected);
    assertThat(macros.unknown()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '^',
      delimiter = '#',
      value = {
        "{{ .DEND | Date }} # 2026-03-01",
        "{{ .DEND | toDate \"2006-01-02T15:04:05Z07:00\" | date \"Jan 2, 06\" }} # -",
        "{{ .DEND | toDate \"2006-01-02T15:04:05Z07:00\" | date \"02 Jan 06 15h\" }} # 01 Mar 26"
            + " 00h",
        "{{ .DEND | toDate `2006` | date_modify \"-1h30m\" | date \"2006-01-02 15:04\" }} #"
            + " 2026-02-28 22:30",
        "{{ .DSTART | toDate \"2006\" | date_modify \"24h\" | unixEpoch }} # 1772323200",
        "{{ .DSTART | toDate \"2006\" }} # 2026-02-28 00:00:00 +0000 UTC",
        "{{ .DSTART | trunc 7 }} # 2026-02",
        "{{ .DSTART | Date | replace \"-\" \"\" }} # 20260228",
        "{{ .DSTART | Date | replace \"-\" \"\" | trunc 6 }} # 202602",
        "{{ list \"it's\" .proj.X | join \", \" }} # it's, value",
        "{\"a\": { {{- .proj.X | trunc 3 }}} # {\"a\": {val}",
      })
  void translatesMacrosToTemplates(String text, String expected) throws Exception {
    OptimusMacros macros = OptimusMacros.read(text, Map.of());
    if (expected.equals("-")) {
      assertThat(macros.unknown()).hasSize(1);
      return;
    }
    assertThat(macros.unknown()).isEmpty();
    Map<String, byte[]> files = Map.of("a.j2", macros.template().getBytes(StandardCharsets.UTF_8));
    assertThat(new Templates(files, 0).render("a.j2", FACTS))
        .as(macros.template())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{{ .JOB_DESTINATION }}",
        "{{ if .DSTART }}",
        "{{ .DSTART | upper }}",
        "{{ .secret.X | trunc 3 }}",
        "{{ (.DSTART) }}",
        "{{ \"open }}",
        "{{ }}",
      })
  void unsupportedMacrosAreKeptAndReported(String text) throws Exception {
    OptimusMacros macros = OptimusMacros.read("{{ .DEND }} " + text, Map.of());
    assertThat(macros.unknown()).containsExactly(text);
    assertThat(macros.references()).endsWith(text);
    Map<String, byte[]> files = Map.of("a.j2", macros.template().getBytes(StandardCharsets.UTF_8));
    assertThat(new Templates(files, 0).render("a.j2", FACTS)).endsWith(" " + text);
  }
}
