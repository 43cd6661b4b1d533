package dev.signalbox.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Run;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiffDefinitionsTest extends ServerFixture {
  private static Run.Builder run(String id, String definition) {
    return Run.newBuilder()
        .setId(id)
        .setState("QUEUED")
        .setDefinition(definition.replace('\'', '"'));
  }

  private String diff() {
    return sessions.run("diff", "r1", "r2", "--json").out().replace('"', '\'');
  }

  @Test
  void withoutBothDefinitionsTheComparisonIsPartial() {
    server.run(run("r1", "{'tasks':{'a':{'container':'alpine'}}}").build());
    server.run(run("r2", "").build());

    var ended = sessions.run("diff", "r1", "r2");

    assertThat(ended.out()).isEqualTo("r1 and r2 match in a partial comparison\n");
    assertThat(ended.err()).startsWith("The comparison is partial: the server did not return");
    assertThat(diff()).endsWith("'differences':[],'files':[],'partial':true}\n");
  }

  @Test
  void hiddenDataSourcesMakeTheComparisonPartial() {
    for (String id : List.of("r1", "r2")) {
      Run.Builder run = run(id, "{}");
      run.getSpecBuilder().addTasksBuilder().getSqlBuilder().setDatasource("postgresql:…");
      server.run(run.build());
    }

    assertThat(sessions.run("diff", "r1", "r2").err()).contains("compared only by their kind");
  }

  @Test
  void containerImageShorthandEqualsItsMapForm() {
    server.run(run("r1", "{'x-nested-tasks':{'a.b':{'container':'alpine'}}}").build());
    server.run(
        run("r2", "{'x-nested-tasks':{'a.b':{'container':{'image':'alpine','cpus':'2'}}}}")
            .build());

    assertThat(diff())
        .contains("'differences':[{'path':'spec.tasks.a.b.container.cpus','left':'','right':'2'}]");
  }

  @Test
  void valuesThatOnlyLookEqualDiffer() {
    Run.Builder one = run("r1", "{'tasks':{'a':{'command':['x, y'],'env':{'E':''}}}}");
    one.getSpecBuilder()
        .addTasksBuilder()
        .setName("a")
        .putEnv("E", "")
        .getCommandBuilder()
        .addArgv("x, y");
    Run.Builder other = run("r2", "{'tasks':{'a':{'command':['x','y']}}}");
    other
        .getSpecBuilder()
        .addTasksBuilder()
        .setName("a")
        .getCommandBuilder()
        .addArgv("x")
        .addArgv("y");
    server.run(one.build());
    server.run(other.build());

    assertThat(diff())
        .contains(
            "'spec.tasks.a.command','left':'[\\'x, y\\']'",
            "'spec.tasks.a.env.E','left':'\\'\\'','right':''");
  }

  @Test
  void theTableHasARowForEachKeyOfRetriesAndLimits() {
    for (int n : List.of(1, 2)) {
      String retries = n == 1 ? "'1'" : "{'count':'2','delay':'9s'}";
      Run.Builder run =
          run(
              "r" + n,
              "{'tasks':{'a':{'retries':" + retries + ",'limits':{'umask':'00" + n + "7'}}}}");
      var task = run.getSpecBuilder().addTasksBuilder().setName("a");
      task.getRetryBuilder().setCount(n);
      task.getLimitsBuilder().setUmask("00" + n + "7");
      server.run(run.build());
    }

    assertThat(sessions.run("diff", "r1", "r2").out())
        .containsPattern("a.retries.count +1 +2\n")
        .containsPattern("a.retries.delay +- +9s\n")
        .containsPattern("a.limits.umask +0017 +0027\n")
        .doesNotContain("{");
    assertThat(diff()).contains("'spec.tasks.a.retry'", "'spec.tasks.a.limits'");
  }
}
