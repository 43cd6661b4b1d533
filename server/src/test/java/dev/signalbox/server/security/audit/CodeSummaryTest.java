package dev.signalbox.server.security.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Submission;
import dev.signalbox.rows.sql.SqlMessage;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CodeSummaryTest {
  private static Submission run(Action action) {
    return Submission.of(JobSpec.of("job", TaskSpec.of("a", action)));
  }

  private static void assertSummary(Action action, String expected) {
    Map<String, String> details = CodeSummary.of(run(action));
    assertThat(details).containsEntry("summary.a", expected);
    assertThat(details.toString()).doesNotContainIgnoringCase("hunter2");
  }

  @Test
  void aSummaryHasNamesAndNoValues() {
    assertSummary(new Action.Command(List.of("mysql", "-phunter2")), "command mysql");
    assertSummary(new Action.Script("#!/bin/sh\n\n./load.sh hunter2\nhunter2"), "script ./load.sh");
    assertSummary(new Action.Script("PGPASSWORD=hunter2 psql"), "script …");
    assertSummary(
        new Action.Sql(
            "alter user u password 'hunter2'; hunter2; insert into a select * from b, 'hunter2.csv'",
            "shop"),
        "sql ALTER,other,INSERT; writes a; reads b; datasource shop");
    assertSummary(
        new Action.Sql("select 'from hunter2 " + "x".repeat(20_000) + "'", "duckdb:/hunter2"),
        "sql SELECT,…; datasource duckdb:");
    assertSummary(
        new Action.Sql("select " + "(".repeat(16_000), "shop"), "sql SELECT; datasource shop");
  }

  @Test
  void theHashCoversTheCodeAndParametersButNotTheRequestId() {
    Submission first = run(new Action.Script("a"));
    assertThat(CodeSummary.of(first.withRequestId("id"))).isEqualTo(CodeSummary.of(first));
    assertThat(
            Stream.of(first, run(new Action.Script("b")), first.withParams(Map.of("p", "1")))
                .map(each -> CodeSummary.of(each).get("sha256")))
        .doesNotHaveDuplicates();
  }

  @Test
  void aSessionsStatementHasTheHashOfItsText() {
    assertThat(CodeSummary.ofSqlInput(SqlMessage.statement("delete from t").toBytes(), "shop"))
        .containsEntry("summary", "sql DELETE; writes t")
        .containsEntry("sha256", Hashes.sha256Hex("delete from t".getBytes(UTF_8)));
    assertThat(CodeSummary.ofSqlInput(new byte[2], "shop")).containsEntry("summary", "2 bytes");
  }
}
