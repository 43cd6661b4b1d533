package dev.signalbox.ml.predict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sql.child.SqlChild;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests of concurrent sessions, which only database servers support. */
abstract class ServerModelTablesContract extends ModelTablesContract {
  /** A query that has a row while a session of this database waits for a table's lock. */
  abstract String waitingForTable();

  private void awaitWaiting(boolean waiting) throws InterruptedException {
    while (sql.rows(waitingForTable()).isEmpty() == waiting) {
      Thread.sleep(20);
    }
  }

  /** Ends the session of a killed process, which the server may not have noticed yet. */
  abstract String terminate(String session);

  @Test
  void aKillOrCancellationAtTheLastStepLeavesThePreviousTable() throws Exception {
    sql.run("select 1 as x TO PREDICT contested.size" + USING);
    try (Prompt reader = new Prompt(setup)) {
      reader.run("begin", "select * from contested");
      String replace = "select 99 as x TO PREDICT contested.size" + USING;

      for (Consumer<ProcessHandle> stop :
          List.<Consumer<ProcessHandle>>of(
              ProcessHandle::destroy, ProcessHandle::destroyForcibly)) {
        SqlChild writer = setup.start(replace);
        awaitWaiting(true);
        stop.accept(writer.process.toHandle());
        assertThat(writer.process.waitFor()).isNotZero();
        sql.rows(waitingForTable()).forEach(session -> sql.ask(terminate(session)));
        awaitWaiting(false);
      }
    }

    assertThat(sql.rows("select * from contested")).containsExactly("1 small");
    // The statement waits for the killed session's lock, then removes its leftover tables.
    sql.run("select 2 as x TO PREDICT contested.size" + USING);
    assertNoWorkTables();
  }

  @Test
  void writersOfOneNameRunOneAfterAnother() throws Exception {
    sql.run("select 0 as x TO PREDICT counted.size" + USING);
    String increments =
        ("select x + 1 as x from counted TO PREDICT counted.size" + USING + " OVERWRITE;")
            .repeat(15);

    for (SqlChild writer : List.of(setup.start(increments), setup.start(increments))) {
      SqlChild.Result result = writer.finish();
      assertThat(result.exitCode()).as(result.stderr()).isZero();
    }

    assertThat(sql.rows("select * from counted")).containsExactly("30 small");
  }

  @Test
  void concurrentTrainingsLoseNoVersion() throws Exception {
    String trainings = (constantModel(1, "shared") + ";").repeat(4);
    for (SqlChild writer : List.of(setup.start(trainings), setup.start(trainings))) {
      SqlChild.Result result = writer.finish();
      assertThat(result.exitCode()).as(result.stderr()).isZero();
    }
    assertThat(sql.versions("shared")).containsExactly("1", "2", "3", "4", "5", "6", "7", "8");
  }
}
