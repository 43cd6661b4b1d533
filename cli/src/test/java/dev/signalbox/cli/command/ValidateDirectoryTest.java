package dev.signalbox.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.cli.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ValidateDirectoryTest {
  @TempDir Path directory;

  @Test
  void eachJobFileBelowADirectoryIsChecked() throws IOException {
    Path jobs = Files.createDirectories(directory.resolve("jobs/nightly"));
    Files.writeString(jobs.resolve("a.yaml"), "script: x\n");
    Files.writeString(jobs.resolve("b.yaml"), "scirpt: x\n");
    Files.writeString(jobs.resolve("c.yml"), "script: x\n");
    Files.writeString(jobs.resolve("notes.txt"), "scirpt: x\n");
    var checked = new Sessions(directory).run("validate", "jobs");
    assertThat(checked.code()).isEqualTo(2);
    assertThat(checked.out())
        .isEqualTo(
            """
            jobs/nightly/a.yaml: good: job a with 1 task
            jobs/nightly/c.yml: good: job c with 1 task
            """);
    assertThat(checked.err()).startsWith("jobs/nightly/b.yaml:1:1: SB-JOB-401: unknown key");
  }

  @Test
  void aJobThatReadsWhatAnotherWritesIsToldToComeAfterIt() throws IOException {
    daily("load", "sql: insert into Orders select 1");
    daily("report", "sql: select * from orders");
    daily("waits", "after: load, sql: select * from orders");
    daily("waits-too", "after: waits, sql: select * from orders");
    daily("elsewhere", "datasource: shop, sql: select * from orders");
    var checked = new Sessions(directory).run("validate", ".");
    assertThat(checked.err().lines())
        .containsExactly(
            "hint: report reads orders, which load writes; to wait for it, add to report:"
                + " after: [load]");
    assertThat(checked.code()).isZero();
  }

  private void daily(String name, String keys) throws IOException {
    Files.writeString(directory.resolve(name + ".yaml"), "{schedule: '@daily', " + keys + "}");
  }
}
