package dev.signalbox.server.service.torun;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.access.SourceLogin;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.sql.lineage.JobTables;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.worker.session.LoginUrl;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunChainTest {
  private static final String MYSQL = "mysql://etl-user@db.example/shop";
  private static final String RUN = "select 1 TO RUN tool:1 CMD 'go'";

  private static TaskSpec task(String program, String url) {
    return TaskSpec.of("t", new Action.Sql(program, url));
  }

  private static List<TaskSpec> chain(TaskSpec task, String engine) {
    Action.Sql sql = (Action.Sql) task.action();
    Dialect dialect = Dialect.named(Datasource.kind(sql.datasource())).orElse(Dialect.DUCKDB);
    RunProgram program = RunProgram.of(sql.text(), dialect).orElseThrow();
    return new RunChain(task, program, new ImageTasks(task, sql.datasource(), engine)).tasks();
  }

  private static List<TaskSpec> chain(String program, String url) {
    return chain(task(program, url), "docker");
  }

  @Test
  void aFileNeedsAnExportAndAnImportAndTheLastTaskHasTheName() {
    assertThat(chain(RUN, "default"))
        .extracting(TaskSpec::name)
        .containsExactly("t.1-export", "t.2-run", "t");
    assertThat(chain("select 1;" + RUN + ";" + RUN, MYSQL))
        .extracting(TaskSpec::name)
        .containsExactly("t.1-sql", "t.2-run", "t.3-run", "t");
    assertThat(RunProgram.of("select 'to run' as run", Dialect.DUCKDB)).isEmpty();
  }

  @Test
  void onlyTheFirstTaskHasTheTrigger() {
    TaskSpec task = task(RUN, MYSQL).withNeeds("a").withWhen(TriggerRule.ANY_FAILED);

    List<TaskSpec> chain = chain(task, "docker");

    assertThat(chain).extracting(TaskSpec::when).containsExactly(task.when(), Trigger.SUCCESS);
    assertThat(chain).extracting(TaskSpec::needs).containsExactly(List.of("a"), List.of("t.1-run"));
  }

  @Test
  void aPythonFileIsAModuleUnlessItIsAPath() {
    TaskSpec module = chain("select 1 TO RUN x CMD 'bin.py', '--n=2'", MYSQL).getFirst();
    TaskSpec path = chain("select 1 TO RUN x CMD '/opt/bin.py'", MYSQL).getFirst();

    assertThat(module.container().entrypoint()).containsExactly("python");
    assertThat(module.action()).isEqualTo(new Action.Command(List.of("-m", "bin", "--n=2")));
    assertThat(path.action()).isEqualTo(new Action.Command(List.of("/opt/bin.py")));
  }

  @Test
  void onlyADockerContainerForALoopbackAddressGetsTheHostsNetwork() {
    String local = "mysql://u:p@tcp(127.0.0.1:3306)/";
    TaskSpec pod = chain(task(RUN, local).withRunsOn("server"), "argo").getFirst();

    assertThat(chain(RUN, local).getFirst().container().network()).isEqualTo("host");
    assertThat(chain(RUN, MYSQL).getFirst().container().network()).isEmpty();
    assertThat(pod.container().network()).isEmpty();
    assertThat(pod.runsOn()).containsExactly("argo", "server");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          begin; RUN; commit                           | default         | open transaction
          begin; savepoint a; rollback to a; RUN       | sqlite:a.db     | open transaction
          create or replace temp table a (i int); RUN  | default         | temporary object
          create table temp.a (i int); RUN             | sqlite:a.db     | temporary object
          RUN; use shop; RUN                           | mysql://h/      | effect of this statement
          RUN                                          | duckdb::memory: | in-memory
          select @day TO RUN x                         | mysql://h/      | no parameters
          select current_setting('signalbox.a') TO RUN x | postgresql://h/ | no parameters
          select '${params.a}' TO RUN x                | default         | reference
          RUN INTO a, A                                | default         | twice
          RUN; select 1 TO TRAIN                       | default         | estimator
          """)
  void invalidProgramIsRejected(String program, String url, String reason) {
    assertThatThrownBy(() -> chain(program.replaceAll("(?<!TO )RUN", RUN), url))
        .hasMessageContaining(reason);
  }

  @Test
  void aFinishedTransactionAndLaterSessionStateAreAccepted() {
    String program = "begin; set local a = 1; commit;" + RUN + "; create temp table a (i int)";

    assertThat(chain(program, "postgresql://h/")).hasSize(3);
  }

  @Test
  void aLoopIsRejected() {
    TaskSpec loop = task(RUN, MYSQL).withFanOut(FanOut.of(List.of("a"), 0));

    assertThatThrownBy(() -> chain(loop, "docker")).hasMessageContaining("for-each");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mysql://u:a@b?/c@tcp(h:1)/?x=0     | ''  | ''   | mysql://u:a@b?/c@tcp(h:1)/?x=0  | a@b?/c
          mariadb://h/shop                   | u   | p@ss | mysql://u:p@ss@tcp(h:3306)/shop | p@ss
          mysql://u:p%40ss@h:1               | ''  | ''   | mysql://u:p@ss@tcp(h:1)/        | p@ss
          postgres://h/shop?sslmode=require  | u   | p@ss | postgresql://u:p%40ss@h/shop?sslmode=require | p%40ss
          postgresql://h/?user=u&password=pw | ''  | ''   | postgresql://u:pw@h/            | pw
          """)
  void aDataSourceBecomesOneUrl(
      String url, String user, String password, String full, String mask) {
    var login = LoginUrl.of(SourceLogin.NONE.with(url, user, password), true);

    assertThat(login.url()).isEqualTo(full);
    assertThat(login.secrets()).contains(mask, full);
  }

  @Test
  void onlyTheLastTaskProducesDatasets() {
    TaskSpec task =
        task("delete from a;" + RUN + " INTO b", "default")
            .with(TaskOption.DATASETS, new DatasetUse(List.of(), List.of("c")));
    JobSpec job = JobTables.addTo(JobSpec.of("job", task).withTasks(chain(task, "docker")));
    assertThat(job.tasks().stream().map(each -> String.join(" ", DatasetUse.of(each).produces())))
        .containsExactly("", "", "", "a b c");
  }
}
