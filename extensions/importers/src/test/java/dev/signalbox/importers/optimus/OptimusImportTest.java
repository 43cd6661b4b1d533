package dev.signalbox.importers.optimus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.importers.optimus.OptimusImport.Imported;
import dev.signalbox.importers.optimus.OptimusImport.ImportedJob;
import dev.signalbox.jobfile.AssetSource;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.JobFile.Result.Good;
import dev.signalbox.jobfile.template.Templates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A project of ten jobs, with plugins, parents, hooks and assets, becomes job files. */
class OptimusImportTest {
  private static final long START_MS = Instant.parse("2026-03-01T12:00:00Z").toEpochMilli();

  private static final Imported IMPORTED = read();

  private static Imported read() {
    Path root = Path.of("src/test/resources/optimus");
    SortedMap<String, byte[]> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(root.relativize(file).toString(), Files.readAllBytes(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return OptimusImport.read(files, Map.of(), START_MS);
  }

  private static ImportedJob job(String name) {
    return IMPORTED.jobs().stream()
        .filter(job -> job.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static Good good(ImportedJob job) {
    byte[] text = job.files().getOrDefault(job.file(), new byte[0]);
    JobFile.Result result =
        JobFile.parse(text, new JobFile.Defaults("", "/", AssetSource.of(job.files())));
    assertThat(result).as(new String(text, StandardCharsets.UTF_8)).isInstanceOf(Good.class);
    return (Good) result;
  }

  private static TaskSpec task(Good job, String name) {
    return job.spec().tasks().stream().filter(t -> t.name().equals(name)).findFirst().orElseThrow();
  }

  private static String text(ImportedJob job, String file) {
    return new String(job.files().getOrDefault(file, new byte[0]), StandardCharsets.UTF_8);
  }

  @Test
  void eachFileIsReadAgainUnderItsNamespace() {
    assertThat(IMPORTED.problems()).isEmpty();
    assertThat(IMPORTED.jobs()).hasSize(10);
    for (ImportedJob job : IMPORTED.jobs()) {
      assertThat(good(job).spec().name()).isEqualTo(job.name());
    }
  }

  @Test
  void hooksRunInTheirOrder() {
    Good job = good(job("sales/daily_orders"));
    assertThat(task(job, "check").needs()).isEmpty();
    assertThat(task(job, "bq2bq").needs()).containsExactly("check");
    assertThat(task(job, "predator").needs()).containsExactly("bq2bq");
    assertThat(task(job, "transporter").needs()).containsExactly("bq2bq", "predator");
    TaskSpec page = task(job, "page");
    assertThat(page.needs()).containsExactlyInAnyOrder("check", "bq2bq", "predator", "transporter");
    assertThat(page.when().rule()).isEqualTo(TriggerRule.ANY_FAILED);
    assertThat(task(job, "bq2bq").when().rule()).isEqualTo(TriggerRule.ALL_SUCCEEDED);
    Container container = task(job, "bq2bq").container();
    assertThat(container.image()).isEqualTo("example.org/bq2bq:1.2");
    assertThat(container.memoryBytes()).isEqualTo(256 << 20);
    assertThat(container.cpuMillis()).isEqualTo(500);
    // The wait task runs before all others.
    assertThat(task(good(job("sales/report")), "bq2bq").needs()).containsExactly("gate");
  }

  @Test
  void theNearestFileWinsAndNamedThingsAreMerged() {
    TaskSpec hook = task(good(job("sales/daily_orders")), "transporter");
    assertThat(hook.env()).containsEntry("TOPIC", "orders").containsEntry("BROKER", "kafka:9092");
    assertThat(hook.retry().count()).isEqualTo(2);
    assertThat(hook.retry().delayMs()).isEqualTo(900_000);
    assertThat(hook.retry().multiplier()).isEqualTo(2);
    assertThat(task(good(job("ops/greet")), "greeter").retry().delayMs()).isEqualTo(600_000);
    assertThat(task(good(job("sales/monthly")), "transporter").env()).containsEntry("TOPIC", "all");
  }

  @Test
  void containersGetTheSameEnvironmentAsInOptimus() {
    TaskSpec task = task(good(job("sales/daily_orders")), "bq2bq");
    assertThat(task.env())
        .containsEntry("JOB_NAME", "daily_orders")
        .containsEntry("JOB_DIR", "/data")
        .containsEntry("PROJECT", "shop")
        .containsEntry("NAMESPACE", "sales")
        .containsEntry("INSTANCE_TYPE", "task")
        .containsEntry("INSTANCE_NAME", "bq2bq")
        .containsEntry("SCHEDULED_AT", "${params.tick}")
        .containsEntry("DEND", "${params.window_end}")
        // The job's config overrides the plugin's defaults.
        .containsEntry("LOAD_METHOD", "REPLACE")
        .containsEntry("SQL_TYPE", "STANDARD")
        .containsEntry("PASSWORD", "${secrets.db_password}")
        .containsEntry("FILTER", "event_timestamp >= \"${params.window_start}\"");
    assertThat(task.env().get("JOB_LABELS")).startsWith("orchestrator=optimus,project=shop,");
    TaskSpec hook = task(good(job("sales/daily_orders")), "transporter");
    assertThat(hook.env()).containsEntry("TABLE", "REPLACE_${params.window_date}");
  }

  @Test
  void macrosBecomeEquivalentTemplates() throws Exception {
    ImportedJob job = job("sales/daily_orders");
    Map<String, Object> facts =
        Map.of(
            "window", Map.of("start", "2026-02-28T00:00:00Z", "end", "2026-03-01T00:00:00Z"),
            "vars", Map.of("REGION", "north", "BUCKET", "s3://shop"));
    Templates templates = new Templates(job.files(), 0);
    assertThat(templates.render("assets/query.sql.j2", facts))
        .isEqualTo(
            """
            SELECT '2026-02-28T00:00:00Z', '2026-03-01', 'north', 'gs://shop'
            FROM a,b -- {% not ours %}
            """);
    assertThat(templates.render("config/bq2bq/LAST.j2", facts)).isEqualTo("28.02.2026");
    assertThat(text(job, "assets/lib/plain.sh")).isEqualTo("plain $1\n");
  }

  @Test
  void schedulesBeginWhenOptimusEnds() {
    Good orders = good(job("sales/daily_orders"));
    assertThat(orders.schedule().startMs()).isEqualTo(START_MS);
    assertThat(orders.schedule().catchUp()).hasToString("ALL");
    Good customers = good(job("sales/customers"));
    assertThat(customers.schedule().startMs())
        .isEqualTo(Instant.parse("2030-01-01T00:00:00Z").toEpochMilli());
    assertThat(customers.schedule().after().jobs()).containsExactly("sales/customers");
    assertThat(good(job("sales/report")).schedule().after().jobs())
        .containsExactly("sales/daily_orders", "sales/customers");
    for (String byHand : List.of("ops/greet", "ops/archive", "ops/legacy")) {
      assertThat(good(job(byHand)).schedule().isNone()).as(byHand).isTrue();
    }
  }

  /** WindowsTest checks the intervals of each window model. */
  @Test
  void windowsKeepTheModelOfTheirVersion() {
    assertThat(good(job("sales/customers")).schedule().window())
        .hasToString(window("{size: 168h, truncate: week, model: optimus-1}"));
    assertThat(good(job("sales/monthly")).schedule().window())
        .hasToString(window("{size: 1M, shift: -1M, truncate: month, model: optimus-2}"));
    assertThat(good(job("sales/hourly")).schedule().window()).hasToString(window("2h"));
    assertThat(good(job("sales/report")).schedule().window())
        .hasToString(window("{size: 1w, shift: 3d, truncate: week}"));
  }

  private static String window(String written) {
    String job = "name: a\nscript: b\nschedule: '@daily'\nwindow: " + written;
    return ((Good) parseJob(job)).schedule().window().toString();
  }

  @Test
  void reportsEveryDroppedField() {
    assertThat(job("ops/greet").notes()).isEmpty();
    assertThat(job("sales/daily_orders").notes()).isEmpty();
    ImportedJob odd = job("ops/odd");
    assertThat(odd.notes())
        .anyMatch(note -> note.startsWith("surprise.deep: has no equivalent"))
        .anyMatch(note -> note.startsWith("metadata.airflow.pool: create a queue"))
        .anyMatch(note -> note.startsWith("metadata.resource.request.memory: "))
        .anyMatch(note -> note.startsWith("task.config.A: {{ end }}, {{ if .X }} has no"))
        .anyMatch(note -> note.startsWith("task.name: the definition of the plugin homemade"))
        .hasSize(6);
    odd.notes().forEach(note -> assertThat(text(odd, odd.file())).contains("# - " + note + "\n"));
    assertThat(job("sales/report").notes())
        .satisfiesExactly(
            header -> assertThat(header).startsWith("dependencies[gate].http.headers.X-Key: "),
            other -> assertThat(other).startsWith("dependencies[other_project/rates].job: "));
    assertThat(job("ops/export").notes())
        .anyMatch(note -> note.startsWith("behavior.notify: every channel receives all"));
    assertThat(job("sales/hourly").notes())
        .singleElement()
        .asString()
        .contains("assets/settings.yaml", ".JOB_DESTINATION", "api_key");
    assertThat(text(job("sales/hourly"), "assets/settings.yaml")).contains("{{ .secret.api_key }}");
  }

  @Test
  void aServiceLevelBecomesADeadline() {
    ImportedJob export = job("ops/export");
    assertThat(text(export, export.file()))
        .containsPattern("deadline: \"?2h")
        .containsPattern("'on': .*late");
  }

  @Test
  void listsPrerequisitesAsCommands() {
    assertThat(IMPORTED.setUp())
        .contains(
            "signalbox variable set sales/BUCKET 's3://shop data'",
            "signalbox variable set sales/REGION 'north'",
            "signalbox variable set ops/REGION 'south'",
            "signalbox secret set sales/db_password",
            "alerts.slack-data.url in the server configuration");
  }

  @Test
  void filesThatAreNoJobsAreNamed() {
    SortedMap<String, byte[]> files = new TreeMap<>();
    files.put("a/job.yaml", "name: a\ntask: {name: x}".getBytes(StandardCharsets.UTF_8));
    files.put("b/job.yaml", "name: a\ntask: {name: x}".getBytes(StandardCharsets.UTF_8));
    files.put("c/job.yaml", "name: [".getBytes(StandardCharsets.UTF_8));
    files.put("d/job.yaml", "name: a b".getBytes(StandardCharsets.UTF_8));
    Imported some = OptimusImport.read(files, Map.of(), START_MS);
    assertThat(some.jobs()).extracting(ImportedJob::name).containsExactly("a");
    assertThat(some.problems())
        .satisfiesExactly(
            b -> assertThat(b).isEqualTo("b/job.yaml: another job is already named a"),
            c -> assertThat(c).startsWith("c/job.yaml:1:"),
            d -> assertThat(d).startsWith("d/job.yaml: \"a b\" is not a valid job name"));
  }

  static JobFile.Result parseJob(String text) {
    return JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("job", ""));
  }
}
