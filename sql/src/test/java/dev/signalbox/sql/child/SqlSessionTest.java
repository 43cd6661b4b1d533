package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.sql.SqlMessage;
import dev.signalbox.sql.child.SqlChild.Result;
import dev.signalbox.sql.child.SqlChild.Setup;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests interactive sessions, in which the SQL process reads statements from its input. */
@Timeout(120)
@Tag("slow")
class SqlSessionTest {
  @TempDir Path dir;

  private static List<List<Value>> one(int number) {
    return List.of(List.of(new Value.Int(number)));
  }

  private static List<List<Value>> rows(Result result) {
    return result.rows(result.ends().getFirst().statement());
  }

  @Test
  void aSessionUsesOneConnectionAndDoesNotBlockOthersWhileIdle() throws Exception {
    Setup setup = Setup.in(dir);
    SqlChild session = setup.session();
    session.ask("create schema shop");
    session.ask("use shop");
    session.ask("create table orders (i int)");
    session.ask("create temp table mine as select 7 as i");
    session.ask("set variable v = 5");
    session.ask("create sequence numbers");
    // This query looks read-only, but advances a sequence.
    assertThat(rows(session.ask("select nextval('numbers')::int as n"))).isEqualTo(one(1));

    assertThat(setup.run("insert into shop.orders values (1)").exitCode()).isZero();

    assertThat(rows(session.ask("select count(*) as n from orders"))).isEqualTo(one(1));
    assertThat(rows(session.ask("select i + getvariable('v') as n from mine"))).isEqualTo(one(12));
    session.process.getOutputStream().close();
    assertThat(session.finish().exitCode()).isZero();
  }

  @Test
  void anOpenTransactionStaysAndIsRolledBackAtTheEnd() throws Exception {
    Setup setup = Setup.in(dir);
    SqlChild session = setup.session();
    session.ask("create table t (i int)");
    session.ask("begin");
    session.ask("insert into t values (1)");
    assertThat(rows(session.ask("select count(*) as n from t"))).isEqualTo(one(1));
    session.process.getOutputStream().close();

    Result end = session.finish();
    assertThat(end.stderr()).contains("ended with an open transaction, which was rolled back");
    assertThat(end.exitCode()).isZero();
    assertThat(setup.run("select count(*)::int as n from t").rows(1)).isEqualTo(one(0));
  }

  @Test
  void aFailureEndsOnlyItsStatementAndIsReportedBeforeTheEndFrame() throws Exception {
    SqlChild session = Setup.in(dir).session();
    Result failed = session.ask("select 1 +\n nothing");
    assertThat(failed.exitCode()).isEqualTo(1);
    assertThat(failed.stderr())
        .startsWith("SB-SQL-422: statement 1 failed at line 2, column 2: Binder Error");
    // The driver loses this error's message, so the query is rerun to recover it.
    assertThat(session.ask("select error('why') from range(3)").stderr()).contains("why");
    assertThat(session.ask("create table t as select 1 as i").exitCode()).isZero();
    assertThat(session.ask("-- nothing").ends())
        .extracting(Frame.StatementEnd::statement)
        .containsExactly(4);
    assertThat(session.ask("select 1; select 2").stderr())
        .startsWith("SB-SQL-402: the text contains 2");
    session.process.destroyForcibly();
  }

  @Test
  void cancellingStopsTheStatementButKeepsTheSession() throws Exception {
    SqlChild session = Setup.in(dir).session();
    session.ask("create temp table mine as select 7 as i");
    session.send(SqlMessage.CANCEL);
    session.send(SqlMessage.statement("select count(*) from range(100000000000) a, range(100) b"));
    session.send(SqlMessage.statement("select 2"));
    session.send(SqlMessage.CANCEL);
    assertThat(session.awaitEnd().ends().getFirst().error()).isEqualTo("cancelled");
    assertThat(session.awaitEnd().ends().getFirst().error()).isEqualTo("cancelled");
    assertThat(rows(session.ask("select i from mine"))).isEqualTo(one(7));
    session.process.destroyForcibly();
  }

  @Test
  void theSessionEndsIfItsInputClosesWhileManyStatementsWait() throws Exception {
    SqlChild session = Setup.in(dir).session();
    for (int i = 0; i < 40; i++) {
      session.send(SqlMessage.statement("select sum(range) from range(1000000)"));
    }
    session.process.getOutputStream().close();
    assertThat(session.finish().ends()).hasSize(40);
  }
}
