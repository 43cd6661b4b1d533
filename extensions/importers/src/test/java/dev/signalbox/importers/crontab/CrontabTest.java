package dev.signalbox.importers.crontab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.importers.crontab.Crontab.Format;
import dev.signalbox.importers.crontab.Crontab.Imported;
import dev.signalbox.importers.crontab.Crontab.JobText;
import dev.signalbox.jobfile.JobFile;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CrontabTest {
  private static final Crontab.Machine MACHINE =
      new Crontab.Machine(
          "Europe/Berlin",
          "/home/ann",
          Map.of("www-data", "/var/www", "mail", "/var/mail"),
          Set.of("php", "mail", "date")::contains);

  private static Imported read(String text, Format format) {
    return Crontab.read(text.getBytes(StandardCharsets.UTF_8), format, MACHINE);
  }

  private static Imported read(String text) {
    return read(text, Format.AUTO);
  }

  private static JobFile.Result.Good good(JobText job) {
    return (JobFile.Result.Good)
        JobFile.parse(job.text().getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("x", "/"));
  }

  @Test
  void oneLineWithoutAUserColumnDecidesForTheOthers() {
    Crontab.Machine machine =
        new Crontab.Machine("UTC", "/home/ann", Map.of("backup", "/", "sync", "/"), name -> false);
    String text = "0 3 * * * /opt/a.sh\n0 4 * * * backup /home /mnt\n0 9 * * * sync && echo ok\n";
    Imported imported = Crontab.read(text.getBytes(StandardCharsets.UTF_8), Format.AUTO, machine);
    assertThat(imported.jobs()).hasSize(3).allMatch(job -> task(job).runsOn().isEmpty());
    assertThat(imported.warnings()).anyMatch(line -> line.contains("--format system"));
  }

  private static TaskSpec task(JobText job) {
    return good(job).spec().tasks().getFirst();
  }

  private static String script(JobText job) {
    return ((Action.Script) task(job).action()).text();
  }

  @Test
  void eachLineBecomesAnEquivalentJobFile() {
    Imported imported =
        read(
            """
            # nightly work
            MAILTO=ops@example.org
            PATH="/usr/bin:/bin"
            0 3 * * *   /opt/backup.sh --to 'it''s here' >/dev/null 2>&1
            @daily /opt/backup.sh second
            15 4 1 * * date +\\%F
            """);
    assertThat(imported.problems()).isEmpty();
    assertThat(imported.jobs())
        .extracting(JobText::name)
        .containsExactly("backup", "backup-2", "date");
    assertThat(imported.warnings())
        .singleElement()
        .asString()
        .startsWith("line 2: output is not mailed");
    var good = good(imported.jobs().getFirst());
    assertThat(good.schedule().cron()).containsExactly("0 3 * * *");
    assertThat(good.schedule().timezone()).isEqualTo("Europe/Berlin");
    assertThat(good.schedule().catchUp()).isEqualTo(Schedule.CatchUp.NONE);
    assertThat(good.schedule().overlap()).isEqualTo(Schedule.Overlap.ALLOW);
    assertThat(good.spec().tasks().getFirst().env()).containsOnlyKeys("PATH");
    assertThat(good.spec().tasks().getFirst().workdir()).isEqualTo("/home/ann");
    assertThat(good.spec().tasks().getFirst().action())
        .isEqualTo(new Action.Script("/opt/backup.sh --to 'it''s here' >/dev/null 2>&1\n"));
    assertThat(imported.jobs().getLast().text()).contains("date +%F");
  }

  @Test
  void aCommandKeepsItsShell() {
    String crontab = "0 1 * * * a\nSHELL=/bin/bash\n0 3 * * * [[ -e x ]] && y\n";
    assertThat(read(crontab).jobs())
        .satisfiesExactly(
            first -> assertThat(first.text()).endsWith("script: |\n  a\n"),
            second ->
                assertThat(second.text())
                    .endsWith("script: |\n  #!/bin/bash\n  [[ -e x ]] && y\n"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          AUTO   | @reboot /opt/x                   | @reboot has no equivalent
          AUTO   | 0 3 * * * mail -s hi me%the text | standard input
          AUTO   | 0 3 * * * echo \\\\%x            | standard input
          AUTO   | nonsense                         | expected NAME=VALUE
          AUTO   | CRON_TZ=Mars/Base                | Mars/Base
          AUTO   | CRON_TZ=UTC+3                    | unknown time zone
          AUTO   | 61 3 * * * /opt/x                | minute "61"
          AUTO   | 0 3 * * * -q /opt/x              | unknown cron option
          AUTO   | */5 * * * * * /opt/x             | ambiguous
          AUTO   | 0 3 * * * 2030 /opt/x            | year field
          AUTO   | 0\u00a03 * * * /opt/x now         | no-break spaces
          USER   | 0 30 3 * * * /opt/x              | has 6 fields
          SYSTEM | 0 3 * * * /opt/x now             | expected a user
          """)
  void reportsUnconvertibleLinesWithTheirNumbers(Format format, String line, String cause) {
    Imported imported = read("# a comment\n" + line, format);
    assertThat(imported.jobs()).isEmpty();
    assertThat(imported.problems())
        .singleElement()
        .asString()
        .startsWith("line 2 was not imported: ")
        .contains(cause);
  }

  @Test
  void linesBelowAnUnknownTimeZoneAreNotImported() {
    Imported imported = read("@daily /a\nCRON_TZ=Mars/Base\n@daily /b\nCRON_TZ=\n@daily /c");
    assertThat(imported.jobs()).extracting(JobText::name).containsExactly("a", "c");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          AUTO        | -0~30 */24 * * * -n /x       | cron: '0~30 */24 * * *'
          AUTO        | */20 2 * * * /x              | dst: exact
          AUTO        | 0 30 3 * * MON-FRI /x        | cron: '0 30 3 * * MON-FRI'
          AUTO        | */2 * * * * * * /x           | cron: '*/2 * * * * *'
          AUTO        | @every 1.5h /x               | every: 90m
          AUTO        | TZ=Asia/Tokyo 0 3 * * * /x   | timezone: Asia/Tokyo
          USER        | 0 3 */2 * MON /x             | cron: '0 3 */2 * MON'
          ROBFIG      | 0 3 */2 * MON /x             | cron: '0 3 1-31/2 * MON'
          ROBFIG      | 0 3 */1 * MON /x             | cron: '0 3 * * MON'
          SUPERCRONIC | 0 3 */1 * MON /x             | cron: '0 3 1-31/1 * MON'
          ROBFIG      | */5 * * * * * /x             | cron: '*/5 * * * * *'
          SUPERCRONIC | */5 * * * * * /x             | cron: '*/5 * * * *'
          """)
  void schedulesKeepTheMeaningOfTheirFormat(Format format, String line, String expected) {
    Imported imported = read(line, format);
    assertThat(imported.jobs().getFirst().text()).contains(expected + "\n");
    assertThat(script(imported.jobs().getFirst())).isEqualTo("/x\n");
    assertThat(imported.warnings()).isEmpty();
  }

  @Test
  void supercronicHasGlobalVariablesPlainPercentSignsAndNoOverlap() {
    JobText job = read("A=1\n@daily date +%F\nA=2\n0 0 0 * * * * /x").jobs().getFirst();
    assertThat(script(job)).isEqualTo("date +%F\n");
    assertThat(task(job).env()).containsEntry("A", "2");
    assertThat(good(job).schedule().overlap()).isEqualTo(Schedule.Overlap.SKIP);
  }

  @Test
  void daemonVariablesBecomeSettingsOrReachTheCommandThatUsesThem() {
    JobText job =
        read("RANDOM_DELAY=10\nSHELL=bash\nMAILTO=ann\n@daily /x $MAILTO").jobs().getFirst();
    assertThat(job.text()).contains("jitter: 10m");
    assertThat(task(job).env()).isEqualTo(Map.of("SHELL", "bash", "MAILTO", "ann"));
    assertThat(script(job)).startsWith("#!/usr/bin/env bash\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"7 * * * *\troot\t/x", "# m h dom mon dow user\tcommand"})
  void theUserColumnBecomesAWorkerLabel(String evidence) {
    Imported imported = read("@daily deploy /opt/a\n@daily mail php b\n" + evidence);
    assertThat(imported.jobs().subList(0, 2))
        .extracting(CrontabTest::script, job -> task(job).runsOn(), job -> task(job).workdir())
        .containsExactly(
            tuple("/opt/a\n", List.of("user=deploy"), "/"),
            tuple("php b\n", List.of("user=mail"), "/var/mail"));
    assertThat(imported.warnings().getFirst()).startsWith("line 1: ").contains("user=deploy");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 3 * * * deploy /opt/a       | --format system
          0 3 * * * mail /opt/a         | --format system
          0 0 3 * * 5-7/2 * /x          | weekday 7
          */90 * * * * /x               | only its first value matches
          0 3 */2 * MON /x              | both day fields must match
          0 3 * * * /x a\\\\b           | two backslashes
          0 3 * * * /x &                | waits for the background process
          0 3 * * * (/x &)              | killed when the task ends
          0 3 * * * sh -c '/x &'        | killed when the task ends
          0 3 * * * setsid /x           | killed when the task ends
          """)
  void aLineThatMayDifferIsImportedWithAWarning(String line, String warning) {
    Imported imported = read(line);
    assertThat(imported.warnings())
        .anyMatch(each -> each.startsWith("line 1: ") && each.contains(warning));
    assertThat(imported.jobs().getFirst().text()).startsWith("# Check: ").contains(warning);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "php a.php && /b 2>&1 >&2",
        "/get 'a?b&c' d\\&e # this & that",
        "mail -s hi ann",
        "cd /a"
      })
  void anOrdinaryCommandIsUnchanged(String command) {
    Imported imported = read("@daily " + command);
    assertThat(imported.warnings()).isEmpty();
    assertThat(script(imported.jobs().getFirst())).isEqualTo(command + "\n");
  }

  /** Without the script's added {@code wait}, the shell would exit before the file exists. */
  @ParameterizedTest
  @CsvSource({"'sh work &', 0", "'sh work &>/dev/null', 0", "'sh work & false', 1"})
  void theScriptOutlastsItsBackgroundProcesses(String command, int code, @TempDir Path directory)
      throws Exception {
    Files.writeString(directory.resolve("work"), "sleep 0.2; touch finished");
    String script = script(read("@daily " + command).jobs().getFirst());
    Process shell =
        new ProcessBuilder("/bin/sh", "-c", script).directory(directory.toFile()).start();
    assertThat(shell.waitFor()).isEqualTo(code);
    assertThat(directory.resolve("finished")).exists();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PW=tulip dump a",
        "PW='a tulip' A=/b /bin/dump",
        "export PW=$(echo tulip); dump",
        "env PW=tulip dump.sh"
      })
  void aJobIsNeverNamedAfterAnAssignment(String command) {
    assertThat(read("@daily " + command).jobs().getFirst().name()).isEqualTo("dump");
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, true", "UTF-16LE, true", "UTF-16BE, false", "ISO-8859-1, false"})
  void usualEncodingsGiveTheSameJob(String charset, boolean mark) {
    String text = (mark ? "\ufeff" : "") + "CRON_TZ=Asia/Tokyo\r\n# é\r\n0 3 * * * /café\r\n";
    Imported imported = Crontab.read(text.getBytes(Charset.forName(charset)), Format.AUTO, MACHINE);
    assertThat(script(imported.jobs().getFirst())).isEqualTo("/café\n");
    assertThat(good(imported.jobs().getFirst()).schedule().timezone()).isEqualTo("Asia/Tokyo");
    assertThat(imported.warnings()).hasSize(charset.startsWith("ISO") ? 1 : 0);
  }
}
