package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PipeHintsTest {
  private static List<String> hints(String keys, String script) {
    String text = keys + "\nscript: |\n" + script.indent(2);
    assertThat(JobHints.mayApply(text)).isTrue();
    return JobHints.of((JobFile.Result.Good) JobDriver.read(text)).stream()
        .filter(hint -> hint.contains("closes its pipe"))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "if ls | grep -q x; then a; fi",
        "if ! ls 2>&1 | sort |\n  grep -Fxq \"$f\"\nthen a; fi",
        "if a; then b; elif a && ls \\\n | LC_ALL=C /bin/egrep x --quiet; then c; fi",
        "until ls | grep -m1 x; do a; done",
        "while ls | grep -l x; do a; done",
        "ls | grep -q x && a",
        "ls | zgrep --max-count=1 x || a # it's new",
        "if ls | head -n 1 | grep x; then a; fi",
        "if ls | sed '/x/q'; then a; fi",
        "if ls | awk '/x/ { exit }'; then a; fi",
        "all=$(ls)\nif echo \"$all\" | grep -q x; then a; fi",
        "cat <<E\nit's\nE\nif (ls | grep -q x); then a; fi"
      })
  void aReaderThatExitsEarlyInAConditionGetsAHint(String script) {
    assertThat(hints("version: 2", script)).singleElement().asString().contains("write ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "if grep -q x file; then ls | head; fi",
        "if a || grep -q x file; then b; fi",
        "if ls | grep x >/dev/null; then a; fi",
        "if ls | grep -c 'a -q'; then a; fi",
        "if ls | grep -e -q -equal; then a; fi",
        "if ls | sed 's/a/q/' | awk 'END { exit !NR }'; then a; fi",
        "if echo \"$NAME\" | grep -q x; then a; fi",
        "if tail -n 1 file | grep -q x; then a; fi",
        "if { ls || [ $? = 141 ]; } | grep -q x; then a; fi",
        "if [ -n \"$(ls | head -1)\" ] && [ $(ls | head -1) = x ]; then a; fi",
        "ls | head || true",
        "ls | head || [ $? = 141 ]",
        "ls | while read f; do grep -q x $f && a; done",
        "# if ls | grep -q x\nssh host 'if ls | grep -q x; then a; fi'",
        "cat <<'E'\nif ls | grep -q x; then a; fi\nE",
        "set +o pipefail\nif ls | grep -q x; then a; fi",
        "#!/usr/bin/env python3\nif a | head: pass"
      })
  void aHarmlessScriptGetsNone(String script) {
    assertThat(hints("version: 2", script)).isEmpty();
  }

  @Test
  void onlyPipefailMakesItAHazard() {
    String script = "if ls | grep -q x; then a; fi";
    assertThat(hints("version: 1", script)).isEmpty();
    assertThat(hints("version: 2\nstop-on-error: false", script)).isEmpty();
    assertThat(hints("version: 1", "set -euo pipefail\n" + script)).hasSize(1);
  }
}
