package dev.signalbox.e2e.projects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.api.v1.Run;
import dev.signalbox.e2e.support.Shared;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares retries after random failures and edits with a clean {@code dbt build}. The properties
 * {@code signalbox.seed} and {@code signalbox.seeds} select other cases.
 */
@Tag("slow")
@Tag("dbt")
@Timeout(900)
class DbtRetryTest {
  @RegisterExtension static final Shared<TestServer> SERVER = Shared.server();

  @TempDir Path temp;
  private Project project;
  private String job;
  private String url = "";

  @BeforeEach
  void createProject() throws Exception {
    project = new Project(Files.createDirectory(temp.resolve("project")), SERVER.get());
    job = SERVER.namespace("dbt") + "/g";
  }

  static IntStream seeds() {
    int first = Integer.getInteger("signalbox.seed", 0);
    return IntStream.range(first, first + Integer.getInteger("signalbox.seeds", 2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void duckDb(int seed) throws Exception {
    url = "duckdb:" + temp.resolve("w.duckdb");
    compare(2 * seed, "type: duckdb, path: " + temp.resolve("w.duckdb"));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void postgres(int seed) throws Exception {
    try (var postgres =
        EmbeddedPostgres.builder().setPGStartupWait(Duration.ofMinutes(2)).start()) {
      url = "postgresql://postgres@127.0.0.1:" + postgres.getPort() + "/postgres";
      compare(
          2 * seed + 1,
          "type: postgres, host: 127.0.0.1, user: postgres, password: '', dbname: postgres, port: "
              + postgres.getPort());
    }
  }

  private void compare(int seed, String profile) throws Exception {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    GeneratedDbtProject generated = new GeneratedDbtProject(random);
    sql("create table faults (name text, id int); insert into faults values " + generated.faults());
    apply(generated);
    assertThat(project.cli().fails("run", job)).contains(" failed: ");
    boolean appendedOnce = true;
    for (int left = random.nextInt(2); left >= 0; left--) {
      Set<String> edited = generated.edit();
      sql(
          "delete from faults"
              + (left == 0 ? "" : "; insert into faults values " + generated.faults()));
      apply(generated);
      var retry = project.cli().run("retry", job, "--failed", "--latest");
      assertThat(retry.exitCode()).as(retry.out() + retry.err()).isEqualTo(left);
      Run run = project.latest(job);
      for (int chain = 0; chain < GeneratedDbtProject.CHAINS; chain++) {
        assertThat(Project.task(run, "m.seed" + chain).getBypassed())
            .as("seed%d is reused after edits of %s", chain, edited)
            .isEqualTo(Collections.disjoint(edited, List.of("var", "start", "seed" + chain)));
      }
      appendedOnce =
          !Project.task(run, "m." + generated.appending()).getMessage().startsWith("warning:");
    }

    project.write(
        "dbt/profiles.yml", "g: {target: a, outputs: {a: {schema: clean, " + profile + "}}}");
    String variables =
        generated.environment().entrySet().stream()
            .map(Object::toString)
            .collect(Collectors.joining(" "));
    Shell.run(
            "cd \"$0\"/dbt; " + variables + " \"$1\"/bin/dbt build --no-send-anonymous-usage-stats",
            project.directory().toString(),
            Project.dbtEnvironment().toString())
        .orThrow();
    List<String> tables = generated.tables(appendedOnce);
    assertThat(rows("ours", tables)).hasSizeGreaterThan(20).isEqualTo(rows("clean", tables));
    ManifestEdges.assertEqual(
        project, job, "m", project.directory().resolve("dbt/target/manifest.json"));
  }

  private void apply(GeneratedDbtProject generated) throws Exception {
    generated.writeTo(project);
    Map<String, String> env = new TreeMap<>(generated.environment());
    env.put("PATH", Project.dbtEnvironment() + "/bin:/usr/bin:/bin");
    project.write(
        "g.yaml",
        "namespace: %s\nassets: {paths: [dbt/]}\ntasks: {m: {dbt: {project: dbt, schema: ours}, datasource: '%s', env: %s}}"
            .formatted(job.replace("/g", ""), url, new ObjectMapper().writeValueAsString(env)));
    project.cli().succeeds("job", "apply", "g.yaml");
  }

  private List<String> rows(String schema, List<String> tables) throws Exception {
    return sql(tables.stream()
            .map(table -> "select '%s' as t, id, v from %s.%1$s".formatted(table, schema))
            .collect(Collectors.joining(" union all ", "", " order by 1, 2, 3")))
        .lines()
        .toList();
  }

  private String sql(String text) throws Exception {
    return project.cli().succeeds("sql", "--datasource", url, "-o", "csv", "-e", text);
  }
}
