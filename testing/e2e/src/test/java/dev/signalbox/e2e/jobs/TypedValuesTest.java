package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shared;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests that task outputs keep their types between programs, DuckDB and the file system. */
@Tag("slow")
class TypedValuesTest {
  @RegisterExtension static final Shared<TestServer> SHARED = Shared.server();

  @TempDir Path temp;

  private String run(String job) throws Exception {
    Path file = Files.writeString(temp.resolve("typed-values.yaml"), job);
    Launcher.Result result =
        Launcher.run("run", "--server", SHARED.get().address(), file.toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  @Test
  void listsAndObjectsPassThroughSqlUnchanged() throws Exception {
    assertThat(
            run(
                """
    tasks:
      make:
        script: |
          echo 'shops:=[{"name": "a, b", "n": 1}]' >>"$SIGNALBOX_VALUES"
          echo 'long:=[9007199254740993, 0.5]' >>"$SIGNALBOX_VALUES"
      query:
        needs: make
        for-each: ${tasks.make.shops}
        state: {seen: []}
        sql: |
          SELECT {'name': getvariable('each').name, 'less': getvariable('each').n - 2,
                  'long': getvariable('tasks.make.long')[1],
                  'seen': len(getvariable('state.seen'))} AS "values.row:json"
      show: {needs: query, command: [echo, "got ${tasks.query.row}"]}
    """))
        .contains("got [{\"name\":\"a, b\",\"less\":-1,\"long\":\"9007199254740993\",\"seen\":0}]");
  }

  @Test
  void aPatternListsItsMatchesWithoutHiddenFiles() throws Exception {
    for (String name : List.of("b.csv", "a, [1].csv", ".c.csv", "d.txt")) {
      Files.createFile(temp.resolve(name));
    }
    assertThat(
            run(
                """
    tasks:
      past: {wait-for: {time: "00:00"}}
      future: {wait-for: {time: "${run.time | add 1d}"}, timeout: 1s, on-timeout: skip}
      files: {needs: past, wait-for: {file: "*.csv"}}
      show:
        needs: [files, future]
        when: none-failed
        command: [echo, "got ${tasks.files.paths | join ;} ${tasks.future.state}"]
    """))
        .contains("got %s/a, [1].csv;%<s/b.csv skipped".formatted(temp));
  }
}
