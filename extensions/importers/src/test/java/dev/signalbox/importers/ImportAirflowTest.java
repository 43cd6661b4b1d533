package dev.signalbox.importers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.cli.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A shell script stands in for Python. */
class ImportAirflowTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ONE = "assets: {root: ../dags, paths: [.]}\nscript: echo one\n";
  private static final String TWO = ONE.replace("one", "two");

  @TempDir Path directory;
  private final ObjectNode answer = JSON.createObjectNode();

  @BeforeEach
  void prepare() throws IOException {
    Files.writeString(Files.createDirectory(directory.resolve("dags")).resolve("a.py"), "pass");
    List.of("jobs", "problems", "notes", "needs").forEach(answer::putArray);
    python("printf '%s\\n' $0 \"$@\" >called; cat >request; echo noise >&2; cat answer");
    Files.createSymbolicLink(
        Files.createDirectory(directory.resolve("venv")).resolve("python"),
        directory.resolve("python"));
  }

  private void python(String script) throws IOException {
    Path file = Files.writeString(directory.resolve("python"), "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private ObjectNode add(String list) {
    return answer.withArrayProperty(list).addObject();
  }

  private ObjectNode dag(String id, String text) {
    return add("jobs")
        .put("dag", id)
        .put("file", id + ".yaml")
        .put("text", text)
        .put("tasks", 1)
        .put("native", 1);
  }

  private Sessions.Ended run(int code, String... options) throws IOException {
    Files.writeString(directory.resolve("answer"), answer.toString());
    Stream<String> command =
        Stream.of("import", "airflow", "dags", "--python", "venv/python", "--to", "jobs");
    Sessions.Ended ended =
        new Sessions(directory)
            .run(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    assertThat(ended.code()).as(ended.toString()).isEqualTo(code);
    assertThat(ended.toString()).doesNotContain("hunter2", "noise");
    return ended;
  }

  private Path job(String name) {
    return directory.resolve("jobs/" + name + ".yaml");
  }

  @Test
  void pythonGetsAbsolutePathsAndADryRunLeavesNothing() throws IOException {
    dag("a", ONE);
    run(0, "--dry-run", "-n", "team", "--start", "2026-02-01", "--pools", "answer");
    List<String> called = Files.readAllLines(directory.resolve("called"));
    assertThat(called.getFirst()).isEqualTo(directory + "/venv/python");
    assertThat(Path.of(called.getLast(), "signalbox_airflow/importer/__main__.py")).exists();
    assertThat(JSON.readTree(directory.resolve("request").toFile()))
        .isEqualTo(
            JSON.readTree(
                """
    {"dags": "D/dags", "to": "D/jobs", "namespace": "team", "worker_python": "", "version": "",
     "start": "2026-02-01T00:00:00Z", "connections": "", "variables": "", "pools": "D/answer",
     "env_file": "", "public": "", "secret": "", "switch_over": ""}
    """
                    .replace("D/", directory + "/")));
    assertThat(directory.resolve("jobs")).doesNotExist();
  }

  @Test
  void reportGroupsMessagesAndOmitsExportedValues() throws IOException {
    dag("a", ONE);
    add("notes").put("dag", "a").put("task", "").put("message", "no SLA");
    add("needs")
        .put("kind", "secret")
        .put("name", "pg")
        .put("source", "connection pg")
        .put("value", "hunter2")
        .putArray("dags")
        .add("a");
    JsonNode report = JSON.readTree(run(0, "--json", "--dry-run", "--store").out());
    assertThat(report.at("/needs/0/status").asText()).isEqualTo("exported");
    assertThat(report.at("/jobs/0/native").asInt()).isOne();
    for (String task : List.of("x", "y")) {
      add("problems").put("dag", "a").put("task", task).put("message", "a callback");
    }
    assertThat(run(1, "-n", "team").out())
        .isEqualTo(
            """
    + jobs/a.yaml: new, 1 task (1 native)

    Not imported:
      a callback
        a: x, y

    Differences from Airflow:
      no SLA
        a

    The jobs need:
      connection pg, for a
        signalbox secret set team/pg   # or import with --store

    blocked   1  a
    To load every task on a worker without running it: signalbox run jobs/.rehearsal.yaml
    1 job (1 new), 1 task (1 native), 2 problems
    """);
  }

  @Test
  void theReportOfManyDagsFitsAScreenWithTheWorstFirst() throws IOException {
    for (int i = 0; i < 100; i++) {
      dag("d" + i, ONE);
      add("notes").put("dag", "d" + i).put("message", "note " + i).put("harmless", i >= 30);
    }
    add("problems").put("dag", "d99").put("message", "a callback");

    assertThat(run(1).out().lines())
        .hasSizeLessThan(40)
        .filteredOn(line -> line.matches("(blocked|check|ready) .*"))
        .extracting(line -> line.substring(0, 11))
        .containsExactly("blocked   1", "check    30", "ready    69");
    assertThat(run(1, "--verbose").out()).contains("note 77");
  }

  @Test
  void reasonsForBlockingAreNeverCutAndVerboseNamesEveryDag() throws IOException {
    for (int i = 0; i < 50; i++) {
      dag("d" + i, ONE);
    }
    String reason = "a long reason, ".repeat(10) + "and what to do";
    add("problems").put("dag", "d0").put("message", reason);

    assertThat(run(1).out()).contains("add --verbose", "d0: " + reason);
    assertThat(run(1, "--verbose").out()).containsPattern("ready +49  d1, .*, d8, d9\n");
  }

  @Test
  void anUneditedFileIsUpdatedWhateverItsLineEndings() throws IOException {
    ObjectNode dag = dag("a", ONE);
    run(0);
    Files.writeString(job("a"), "\ufeff" + Files.readString(job("a")).replace("\n", "\r\n"));
    assertThat(run(0).out()).startsWith("ready     1  a\n").contains("\n1 job (1 unchanged)");
    dag.put("text", TWO);
    run(0, "--dry-run");
    assertThat(run(0).out())
        .contains("+++ jobs/a.yaml\n@@ -1,3 +1,3 @@\n", "-script: echo one\n+script: echo two\n");
    assertThat(job("a")).content().startsWith("# Imported").endsWith(TWO);
  }

  @Test
  void anEditConflictsWithANewTranslationUntilItIsMerged() throws IOException {
    ObjectNode dag = dag("a", ONE);
    run(0);
    String edited = "# mine\n" + Files.readString(job("a"));
    Files.writeString(job("a"), edited);
    assertThat(run(0).out()).contains("edited, kept");
    dag.put("text", TWO);
    String header =
        run(1).out().lines().filter(line -> line.startsWith("+# ")).findFirst().orElseThrow();
    assertThat(job("a")).hasContent(edited);
    Files.writeString(job("a"), header.substring(1) + "\n# mine\n" + TWO);
    assertThat(run(0).out()).contains("edited, kept");
  }

  @Test
  void aJobFileIsRejectedWhileItsSourcesAreNewer() throws IOException {
    dag("a", ONE).putArray("sources").add("../dags/a.py");
    Files.writeString(directory.resolve("dags/a.py"), "one\n");
    run(0);
    Files.writeString(job("a"), Files.readString(job("a")) + "# mine\n");
    Files.writeString(directory.resolve("dags/a.py"), "one\r\n");
    assertThat(new Sessions(directory).run("validate", "jobs").code()).isZero();

    Files.writeString(directory.resolve("dags/a.py"), "two\n");

    assertThat(new Sessions(directory).run("validate", "jobs").toString())
        .contains("a.yaml is out of date", "../dags/a.py", "import airflow again");
    assertThat(run(0).out()).contains("edited, kept");
    assertThat(new Sessions(directory).run("validate", "jobs").code()).isZero();
    assertThat(job("a")).content().endsWith("# mine\n");
  }

  @Test
  void foreignFilesAndThoseOfDeletedDagsAreKept() throws IOException {
    dag("old", ONE);
    run(0);
    answer.putArray("jobs");
    dag("a", ONE);
    Files.writeString(job("a"), TWO);
    assertThat(run(1).out())
        .contains("was not imported from this DAG", "(files kept):\n  jobs/old.yaml\n\n");
    assertThat(job("a")).hasContent(TWO);
    assertThat(job("old")).exists();
  }

  @Test
  void jobsThatWouldBlockTheOthersAreSetAside() throws IOException {
    dag("a", ONE);
    ObjectNode bad = dag("bad", "scrip: x\n");
    dag("caller", "tasks: {t: {job: bad}}\n");
    dag("twin", "name: a\n" + ONE);
    dag("../outside", ONE);
    assertThat(run(1).out())
        .contains(
            "line 2: SB-JOB-",
            "runs the job bad",
            "a.yaml already defines",
            "cannot have the name");
    assertThat(directory.resolve("jobs").toFile().list())
        .containsOnly("a.yaml", "bad.yaml.invalid", "caller.yaml.invalid", "twin.yaml.invalid");
    bad.put("text", ONE);
    run(1);
    assertThat(directory.resolve("jobs").toFile().list())
        .containsOnly("a.yaml", "bad.yaml", "caller.yaml", "twin.yaml.invalid");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
    echo noise >&2; echo bad export >&2; exit 2            | SB-CLI-400: bad export
    echo Traceback >&2; echo hunter2; exit 1               | Traceback
    echo hunter2                                           | is not a translation
    exit 0                                                 | is not a translation
    cat answer                                             | no DAG was found in dags
    """)
  void failuresOfPythonAreExplained(String script, String message) throws IOException {
    python(script);
    assertThat(run(2).err()).contains(message);
    assertThat(directory.resolve("jobs")).doesNotExist();
  }
}
