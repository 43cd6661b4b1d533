package dev.signalbox.cli.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.Blob;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.cli.Sessions;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.terminal.WindowSize;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.jobfile.JobFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProjectFilesTest {
  @TempDir Path temp;
  private @Nullable CommitFiles commit;
  private final List<String> notices = new ArrayList<>();
  private final List<String> archived = new ArrayList<>();

  @BeforeEach
  void createProject() throws IOException {
    write(".gitignore", ".env\nbuild/\n");
    for (String name :
        List.of(
            "etl/a.sql",
            "etl/.env",
            "etl/build/b",
            ".git/config",
            "../outside/secret",
            "../outside/h.ics")) {
      write(name, "x");
    }
    write("jobs/other.yaml", "script: x");
  }

  private Path path(String name) {
    return temp.resolve("repo").resolve(name).normalize();
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(path(name + "/.."));
    Files.writeString(path(name), text);
  }

  private List<JobDocument> load() {
    OutputStream none = OutputStream.nullOutputStream();
    Terminal terminal = new Terminal(none, none, false, false, WindowSize.fixed(80, 24), false);
    return JobFiles.confined(
        new Sessions(path("")).context(terminal),
        new JobFiles.Checkout(".", commit),
        "prod",
        files -> {
          archived.addAll(files.names());
          return Blob.getDefaultInstance();
        },
        notices::add);
  }

  private Set<String> sent(String keys) throws IOException {
    write("jobs/daily.yaml", "{script: x, " + keys + "}");
    List<JobDocument> jobs = load();
    assertThat(jobs).map(JobDocument::getName).containsExactly("prod/daily", "prod/other");
    return jobs.getFirst().getAssetsMap().keySet();
  }

  @Test
  void sendingTheWholeRootExcludesJobFilesAndGit() throws IOException {
    write("etl/page.j2", "{% if");
    Files.createSymbolicLink(path("etl/link"), path(".git/config"));
    assertThat(sent("assets: {root: .., paths: [.], exclude: ['*.sql', '!build/', '!.git']}"))
        .containsExactlyInAnyOrder(".gitignore", "etl/build/b");
    assertThat(archived).containsExactly("etl/page.j2");
  }

  @Test
  void tasksRunInACopyExceptContainersThatDeclineFiles() throws IOException {
    Files.move(path(".git"), path("../moved"));
    String job =
        """
    assets: {root: .., paths: [etl]}
    tasks:
      a: {script: ls $SIGNALBOX_ASSETS}
      b: {script: ls, container: alpine}
      c: {sql: {file: etl/a.sql}, workdir: etl}
      d: {script: ls, container: alpine, artifacts-from: []}
      e: {script: ls $SIGNALBOX_ASSETS, container: alpine, artifacts-from: []}
      f: {script: ls, container: alpine, artifacts-from: [], artifacts: [out]}
      g: {python: "etl:main", container: python, artifacts-from: []}
    """;
    var defaults = new JobFile.Defaults("j", path("jobs").toString(), new AssetFiles(path("jobs")));
    var spec =
        InputFile.requireValid(JobFile.parse(job.getBytes(StandardCharsets.UTF_8), defaults), "j")
            .spec();
    assertThat(spec.assets().files()).containsOnlyKeys("etl/a.sql");
    assertThat(spec.tasks().stream().map(task -> task.workdir() + task.files().workspace()))
        .containsExactly(".", ".", "etl", "", "", ".", ".");
    assertThat(spec.tasks())
        .filteredOn(task -> task.get(TaskOption.NO_ASSETS))
        .map(task -> task.name())
        .containsExactly("d");
  }

  @Test
  void aCommitSendsItsIgnoredFilesButNoneThatWereAddedSince() throws IOException {
    commit = CommitFiles.in(path(""), JobRules.UNSET, _ -> {});
    write("etl/cache/a", "x");
    assertThat(sent("assets: {root: .., paths: [etl]}"))
        .containsExactlyInAnyOrder("etl/a.sql", "etl/.env", "etl/build/b");
  }

  @Test
  void jobsShareOneArchive() throws IOException {
    String assets = "assets: {root: .., paths: [etl], archive: true}";
    write("jobs/other.yaml", "script: x\n" + assets);
    assertThat(sent(assets)).isEmpty();
    assertThat(load()).allMatch(JobDocument::hasAssetArchive);
    // sent() and load() each read both jobs and store their shared archive once, so the file is
    // archived twice instead of four times.
    assertThat(archived).containsExactly("etl/a.sql", "etl/a.sql");
  }

  @Test
  void explicitAssetListWarnsAboutGitIgnoredFiles() throws IOException {
    AssetFiles files = new AssetFiles(path(""));
    files.read("etl");
    assertThat(files.names()).hasSize(3);
    assertThat(files.ignoredFilesWarning().orElseThrow())
        .contains("ignores: etl/.env, etl/build/b.");
  }

  @Test
  void inlineFilesMayBeNamedLikeTheSettings() throws IOException {
    assertThat(sent("assets: {root: a, paths: b}")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
    assets: {root: ../../outside, paths: [secret]} | outside it
    assets: {root: link, paths: [secret]}          | outside it
    assets: {root: ../.git, paths: [config]}       | outside it
    assets: {paths: [.]}                           | outside it
    assets: [link/secret]                          | outside it
    schedule: {cron: 0 3 * * *, calendar: link/h.ics} | outside it
    assets: {root: /, paths: [a]}                  | relative to the job file
    assets: {paths: [../etl]}                      | below the root
    assets: {root: .., paths: etl}                 | a list of "paths"
    assets: {root: .., path: [etl]}                | Did you mean "paths"
    assets: {root: .., paths: [etl/.env]}          | leaves it out
    retention: {}                                  | needs "runs" or "age"
    retention: {runs: 0}                           | from 1 to 10000
    retention: {age: 0s}                           | more than 0
    """)
  void invalidSettingsAreRejected(String keys, String problem) throws IOException {
    Files.createSymbolicLink(path("jobs/link"), path("../outside"));
    assertThatThrownBy(() -> sent(keys)).hasMessageContaining(problem);
  }

  @Test
  void aJobFileMayNotLinkOutOfTheCheckout() throws IOException {
    Files.createSymbolicLink(path("a.yaml"), path("../outside/secret"));
    assertThatThrownBy(this::load).hasMessageContaining("outside it");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name: shop\nservices: {db: {command: x}}",
        "name: shop\nprofile: shop\nvars: {a: 1}",
        "version: 2\nmodels:\n- name: {{ a }} b",
        "dbt: {target: dev, outputs: {dev: {type: duckdb}}}",
        "default: {outputs: {dev: {type: duckdb}}}",
        "name: CI\non: push\njobs: {}",
        "apiVersion: v1\n---\napiVersion: v1",
        "db: x\nssl: true",
        "[a, b]"
      })
  void otherYamlIsSkippedUnlessItIsNamed(String text) throws IOException {
    write("a.yml", text);
    assertThat(load()).hasSize(1);
    assertThat(notices).containsExactly("skipped YAML files that are not jobs: ./a.yml");
    assertThat(new Sessions(path("")).run("validate", "a.yml").code()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "# later",
        "{}",
        "name: a",
        "taks: {}",
        "Script: x",
        "slq: x",
        "run: x",
        "script x",
        "- script: x",
        "{script: [",
        "<<<<<<< HEAD\na: b",
        "work: {a: {script: x}}",
        "models: {needs: a}\ntsaks: {}",
        "services: {}\n---\nscirpt: x",
        "extract: {python: 'a:b'}\nmodels: {dbt: x}"
      })
  void aDamagedJobIsNeverSkipped(String text) throws IOException {
    write("a.yml", text);
    assertThatThrownBy(this::load).hasMessageContaining("./a.yml:");
  }

  @Test
  void aSyncOfRelease04WarnsOfWhatItCannotFetch() throws IOException {
    Files.createDirectory(path("jobs/vendor"));
    write("etl/model.bin", "version https://git-lfs.github.com/spec/v1");
    List<String> log = new ArrayList<>();
    commit = CommitFiles.in(path(""), JobRules.V0_4, log::add);
    commit.checkSearch(path("jobs"));
    assertThat(sent("assets: {root: .., paths: [etl]}")).contains("etl/a.sql");
    assertThat(String.join("\n", log))
        .contains("jobs/vendor is a submodule", "etl/model.bin is in Git LFS");
    assertThat(log).allMatch(note -> note.startsWith("Warning [sync.missing-files]: "));
  }
}
