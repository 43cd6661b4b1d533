package dev.signalbox.e2e.connections;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.LiveFiles;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.Shared;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What a run knows of its files reaches each task. {@link PartnerDaysTest} has real services. */
@Tag("slow")
@Timeout(240)
class DeliveredFilesTest {
  @RegisterExtension static final Shared<SecuredServer> SHARED = Shared.securedServer();
  @TempDir Path dir;
  @TempDir Path box;
  private final String namespace = SHARED.namespace("files");

  @BeforeEach
  void connect() throws Exception {
    ok("connection set box " + box + " settle=1ms");
    ok("datasource set db sqlite:" + dir.resolve("test.db"));
  }

  private Launcher.Result cli(String line) throws Exception {
    return Launcher.runWith(
        dir,
        Map.of(
            "SIGNALBOX_SERVER",
            SHARED.get().node.address(),
            "SIGNALBOX_TOKEN",
            SHARED.get().admin,
            "SIGNALBOX_NAMESPACE",
            namespace),
        line.split(" ", -1));
  }

  private String ok(String line) throws Exception {
    Launcher.Result result = cli(line);
    assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
    return result.out() + result.err();
  }

  private void job(String text) throws IOException {
    Files.writeString(dir.resolve("job.yaml"), "version: 2\n" + text.replace("BOX/", box + "/"));
  }

  private void put(String path, String content) throws IOException {
    Files.createDirectories(box.resolve(path).resolveSibling(""));
    Files.setLastModifiedTime(
        Files.writeString(box.resolve(path), content), FileTime.fromMillis(1));
  }

  private List<String> files() throws IOException {
    return LiveFiles.list(box).stream().map(file -> box.relativize(file).toString()).toList();
  }

  @Test
  void aNestedMoveLeavesWhatArrivedAfterTheLoad() throws Exception {
    put("in/a.csv", "id\n1\n");
    job("name: partner\nscript: echo id >BOX/in/b.csv");
    ok("job apply job.yaml");
    job(
        """
        tasks:
          load: {load: "box:in/*.csv", into: {datasource: db, table: t, mode: append}}
          partner: {needs: load, job: partner, separate: true}
          archive:
            needs: partner
            job: {tasks: {move: {transfer: {from: "box:in/*.csv", to: "box:done/", move: true}}}}
        """);

    assertThat(ok("run job.yaml")).contains("Left box:in/b.csv");
    assertThat(files()).containsExactly("done/a.csv", "in/b.csv");
  }

  @Test
  void aScriptsOwnFilesAreMovedWithAWarningAndWithinTheTimeout() throws Exception {
    ok("connection set box " + box + " settle=1h");
    put("in/a.csv", "id\n1\n");
    job(
        """
        tasks:
          load: {load: "box:in/*.csv", into: {datasource: db, table: t, mode: append}}
          mask: {needs: load, script: "echo masked | tee BOX/in/a.csv BOX/in/rejects.csv"}
          move: {needs: mask, timeout: 30s, transfer: {from: "box:in/*.csv", to: "box:done/", move: true}}
        """);

    assertThat(ok("validate job.yaml")).contains("${tasks.load.files}");
    assertThat(ok("run job.yaml")).contains("a.csv has arrived or", "rejects.csv has arrived or");
    assertThat(files()).containsExactly("done/a.csv", "done/rejects.csv");
  }

  @Test
  void aFileThatEndsWithinALineAtAWholeBlockIsAWarning() throws Exception {
    String block = "id\n" + "1\n".repeat(2_046) + "2";
    put("cut.csv", block);
    put("whole.csv", block + "2");
    put("lines.csv", block.replaceFirst("1\n2$", "12\n"));
    job("load: box:*.csv\ninto: {datasource: db, table: t, mode: replace}\n");

    assertThat(ok("run job.yaml").lines().filter(line -> line.contains("Warning: ")))
        .singleElement()
        .asString()
        .contains("box:cut.csv");
  }

  @Test
  void aMoveAfterAReusedLoadWithoutAListWarns() throws Exception {
    put("in/a.csv", "id\n1\n");
    // Without a move, the load keeps no list, as in release 0.6.
    String tasks =
        """
        name: listless
        tasks:
          load: {load: "box:in/*.csv", into: {datasource: db, table: t, mode: append}}
          gate: {needs: load, script: "test -e BOX/in/late.csv"}
        """;
    job(tasks);
    ok("job apply job.yaml");
    assertThat(cli("run listless").exitCode()).isEqualTo(1);
    String failed = ok("list --name listless").replaceFirst("(?s).*?\\b(r[0-9]+)\\b.*", "$1");
    put("in/late.csv", "id\n2\n");
    job(tasks + "  move: {needs: gate, transfer: {from: 'box:in/', to: 'box:done/', move: true}}");
    ok("job apply job.yaml");

    ok("retry " + failed + " --failed --latest");

    Await.until("it warns", () -> ok("list --warning file.unread").contains("listless"));
  }

  @Test
  void aNestedJobKnowsTheVersionOfTheRunsFile() throws Exception {
    put("a.csv", "id\n1\n");
    job(
        """
        name: outer
        on: {files: "box:*.csv", every: 1s}
        tasks:
          correct: {script: "signal=BOX/.done; test -e $signal && exit 1; touch $signal; echo 22 >>BOX/a.csv"}
          inner:
            needs: correct
            params: {path: "${params.file}"}
            job: {tasks: {move: {transfer: {from: "${params.path}", to: "box:done/", move: true}}}}
        """);
    ok("job apply job.yaml");

    Await.until("a run has failed", () -> ok("list --name outer").contains("FAILED"));
    assertThat(ok("list --name outer --error changed")).contains("FAILED");
    assertThat(files()).contains("a.csv").doesNotContain("done/a.csv");
    ok("job delete outer");
  }

  @Test
  void listsPassThroughLoopsAndWrittenFilesNeedNotSettle() throws Exception {
    ok("connection set box " + box + " settle=1h");
    put("in/a.csv", "id\n1\n");
    put("in/${x} [2].csv", "id\n2\n");
    job(
        """
        tasks:
          find: {list-files: {files: "box:in/*.csv"}}
          load: {needs: find, for-each: "${tasks.find.files}", load: "${each}", into: {datasource: db, table: t, mode: append}}
          archive: {needs: load, transfer: {from: "${tasks.load.files}", to: "box:done/", move: true}}
          again: {needs: archive, load: "box:done/*.csv", into: {file: "box:all.csv"}}
          copy: {needs: again, for-each: "${tasks.again.written}", transfer: {from: "${each}", to: "box:out/"}}
        """);

    ok("run job.yaml");
    assertThat(files())
        .containsExactly("all.csv", "done/${x} [2].csv", "done/a.csv", "out/all.csv");
    assertThat(box.resolve("out/all.csv")).hasContent("id\n2\n1\n");
  }

  @Test
  void aCopyKeepsTheTimeOfItsOriginalAndALateFileIsAWarning() throws Exception {
    put("in/z-original.csv", "id,n\n1,1\n");
    put("in/a-correction.csv", "id,n\n1,2\n");
    Files.setLastModifiedTime(box.resolve("in/a-correction.csv"), FileTime.fromMillis(2));
    job(
        """
        name: staged
        tasks:
          copy: {transfer: {from: "box:in/*.csv", to: "box:raw/"}}
          load: {needs: copy, load: {file: "${tasks.copy.written}", time-column: at}, into: {datasource: db, table: t, mode: merge, key: id}}
          partner: {needs: load, script: "echo id >BOX/in/late.csv"}
          move: {needs: partner, transfer: {from: "box:in/*.csv", to: "box:done/", move: true}}
        """);

    assertThat(ok("run job.yaml"))
        .contains("box:in/late.csv has arrived")
        .doesNotContain("correction.csv has arrived");
    assertThat(ok("sql --datasource=db --output=csv -e select(n)||at\tfrom\tt"))
        .contains("21970-01-01");
  }

  @Test
  void aTriggeredFileKeepsItsDirectoryAndAnEarlierTimeIsAWarning() throws Exception {
    put("in/eu/a.csv", "id,n\n1,1\n");
    Files.setLastModifiedTime(box.resolve("in/eu/a.csv"), FileTime.fromMillis(5_000));
    job(
        """
        name: turns
        on: {files: "box:in/**/*.csv", every: 1s}
        concurrency: 1
        tasks:
          load: {load: {file: "${params.file}", time-column: at}, into: {datasource: db, table: t, mode: merge, key: id}}
          move: {needs: load, transfer: {from: "${tasks.load.files}", to: "box:done/", move: true}}
        """);
    ok("job apply job.yaml");
    Await.until("the file is archived", () -> files().equals(List.of("done/eu/a.csv")));
    put("b.csv", "id,n\n1,2\n");
    Files.move(box.resolve("b.csv"), box.resolve("in/b.csv"));

    Await.until("its run warns", () -> ok("list --warning load.older-file").contains("turns"));
    put("c.csv", "id,n\n1,3\n");
    Files.setLastModifiedTime(box.resolve("c.csv"), FileTime.fromMillis(5_000));
    Files.move(box.resolve("c.csv"), box.resolve("in/c.csv"));
    Await.until(
        "a file with the same time warns too",
        () -> ok("list --warning load.older-file").split("turns", -1).length == 3);
    ok("job delete turns");
  }

  @Test
  void appendingAFileAgainWarnsUnlessItHasNoRows() throws Exception {
    put("in/empty.csv", "id\n");
    job("name: again\nload: box:in/*.csv\ninto: {datasource: db, table: t, mode: append}\n");
    put("in/a.csv", "id\n1\n");
    ok("run job.yaml");
    put("in/a.csv", "id\n2\n");
    ok("run job.yaml");
    assertThat(ok("list --name again --warning")).doesNotContain("SUCCEEDED");

    assertThat(ok("run job.yaml")).contains("box:in/a.csv was appended before");
    assertThat(ok("list --name again --warning load.repeated")).contains("SUCCEEDED");
  }

  @Test
  void aRetryThatMayUndoACorrectionWarns() throws Exception {
    job(
        """
        name: merges
        on: {files: "box:*.csv", every: 1s}
        tasks:
          gate: {script: "test -e BOX/open"}
          load: {needs: gate, load: "${params.file}", into: {datasource: db, table: t, mode: merge, key: id}}
        """);
    assertThat(ok("job apply job.yaml")).contains("overwrite its correction");
    put("a.csv", "id,n\n1,1\n");
    Await.until("the original has failed", () -> ok("list --name merges").contains("FAILED"));
    String failed = ok("list --name merges").replaceFirst("(?s).*?\\b(r[0-9]+)\\b.*", "$1");
    put("open", "");
    put("b.csv", "id,n\n1,2\n");
    Await.until("the correction is loaded", () -> ok("list --name merges").contains("SUCCEEDED"));

    assertThat(ok("retry " + failed + " --failed")).contains("may undo a correction");
    ok("job delete merges");
  }

  @Test
  void aWrittenFileKeepsAnotherIfAskedAndALoopWarns() throws Exception {
    put("out/a.csv", "theirs");
    job(
        """
        defaults: {datasource: db}
        tasks:
          both: {sql: select 1 as id, into: {file: "box:out/a.csv", if-exists: keep-both}}
          same: {needs: both, sql: select 1 as id, into: {file: "box:out/a.csv", if-exists: keep-both}}
          fail: {sql: select 1 as id, into: {file: "box:out/a.csv", if-exists: fail}, optional: true}
          loop: {for-each: [north, south], sql: select 1 as id, into: {file: "box:all.csv"}}
        """);

    assertThat(ok("run job.yaml")).contains("exists with other content", "each item of the loop");
    assertThat(box.resolve("out/a.csv")).hasContent("theirs");
    assertThat(files()).hasSize(3).anyMatch(name -> name.matches("out/a\\.\\w+\\.csv"));
  }

  @Test
  void noValueWidensALocationUnnoticed() throws Exception {
    put("in/acme/a.csv", "id\n1\n");
    put("old/b.csv", "id\n2\n");
    job(
        """
        params: {folder: ""}
        tasks:
          find: {datasource: db, sql: 'SELECT NULL AS "values.name", ''[null]'' AS "values.names"'}
          blank: {script: 'echo name= >>"$SIGNALBOX_VALUES"; echo names:=[null] >>"$SIGNALBOX_VALUES"'}
          none: {needs: find, transfer: {from: "box:in/${tasks.find.name}/", to: "box:none/"}}
          star: {needs: find, load: "box:in/*/${tasks.find.name}*.csv", into: {file: "box:star.csv"}}
          moved: {needs: [blank, find], transfer: {from: "box:old/${tasks.blank.name}/", to: "box:moved/${tasks.find.name}/", move: true}}
          item: {needs: blank, for-each: "${tasks.blank.names}", transfer: {from: "box:in/${each}/", to: "box:item/"}}
          nested:
            needs: find
            params: {name: "${tasks.find.name}"}
            job: {tasks: {copy: {transfer: {from: "box:in/${params.name}/", to: "box:nested/"}}}}
          built:
            needs: find
            params: {from: "box:in/${tasks.find.name}/"}
            job: {tasks: {move: {transfer: {from: "${params.from}", to: "box:built/", move: true}}}}
          read:
            needs: find
            params: {from: "box:in/${tasks.find.name}/"}
            job: {tasks: {copy: {transfer: {from: "${params.from}", to: "box:read/"}}}}
          taken: {needs: find, transfer: {from: "box:in/${tasks.find.name}/", to: "box:taken/", move: true}}
          hidden: {needs: find, load: "box:in/acme/a.csv", into: {file: "box:${tasks.find.name}.csv"}}
          warned: {transfer: {from: "box:in/${params.folder}/", to: "box:warned/"}}
          meant: {transfer: {from: "box:in/${params.folder:-}/", to: "box:meant/"}}
        """);

    Launcher.Result result = cli("run job.yaml");

    assertThat(files())
        .as(result.toString())
        .containsExactly(
            ".csv",
            "in/acme/a.csv",
            "meant/acme/a.csv",
            "moved/b.csv",
            "nested/acme/a.csv",
            "none/acme/a.csv",
            "read/acme/a.csv",
            "star.csv",
            "warned/acme/a.csv");
    String run =
        ok("list --warning path.empty-value").replaceFirst("(?s).*?\\b(r[0-9]+)\\b.*", "$1");
    assertThat(cli("status " + run).out().lines().filter(line -> line.contains("path.empty-value")))
        .as("a warning for each task that has read or written, except \"meant\"")
        .hasSize(5)
        .anyMatch(line -> line.contains("(and 2 more)"));
    assertThat(ok("list --warning path.empty-value")).contains("FAILED");
  }
}
