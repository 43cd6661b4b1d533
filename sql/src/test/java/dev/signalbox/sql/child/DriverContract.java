package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.JsonText;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.SqlChild.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Additional contract tests for databases whose JDBC driver the user installs. */
abstract class DriverContract extends DatabaseContract {
  /** Lines of an expression, its logical type and its value as JSON, separated by " | ". */
  abstract String typedValues();

  /**
   * Returns two SQL statements that are split correctly only with this database's dialect. The
   * second one must select the number 2.
   */
  abstract String trickyProgram();

  @Override
  final String param(String name) {
    return "signalbox_param('" + name + "')";
  }

  @Test
  void valuesMatchTheirLogicalTypes() throws Exception {
    List<String> expected = typedValues().lines().toList();
    List<String> expressions =
        expected.stream().map(line -> line.substring(0, line.indexOf(" | "))).toList();
    Result result = run("select " + String.join(", ", expressions));
    assertThat(result.stderr()).isEmpty();
    List<Frame.Column> columns = result.all(Frame.Head.class).getFirst().columns();
    List<String> found = new ArrayList<>();
    for (Value value : result.rows().getFirst()) {
      int at = found.size();
      found.add(
          String.join(
              " | ",
              expressions.get(at),
              columns.get(at).logicalType().toString(),
              JsonText.TRUSTING.of(value)));
      assertThat(value instanceof Value.Array)
          .as(found.getLast())
          .isEqualTo(
              columns.get(at).logicalType().toString().endsWith("[]")
                  && !(value instanceof Value.Null));
    }
    assertThat(expected).zipSatisfy(found, (want, got) -> assertThat(got).isEqualTo(want));
  }

  @Test
  void parametersAreBoundInWritesAndFiltersButNotInStrings() throws Exception {
    String value = "O'Brien \\' ${spark.master} \"?\"\n\\";
    Result result =
        setup()
            .params(Map.of("who", value, "none", "", "n", "41"))
            .run(
"""
create table t (s varchar(99));
insert into t values (signalbox_param('who')), ('other');
select s, 'signalbox_param(''who'') ?', /* signalbox_param('x') */ SIGNALBOX_PARAM( 'none' ),
  cast(signalbox_param('n') as int) + 1 from t where s = signalbox_param('who');
select signalbox_param('whom')
""");
    assertThat(result.rows(3))
        .as(result.stderr())
        .containsExactly(
            List.of(
                Value.Text.of(value),
                Value.Text.of("signalbox_param('who') ?"),
                Value.Text.of(""),
                new Value.Int(42)));
    assertThat(result.stderr())
        .contains("statement 4 failed", "the run has no parameter \"whom\". Did you mean \"who\"?");
  }

  @Test
  void programsAreSplitInTheDatabasesDialect() throws Exception {
    Result result = run(trickyProgram());
    assertThat(result.stderr()).isEmpty();
    assertThat(result.rows(2)).containsExactly(List.of(new Value.Int(2)));
  }

  @Test
  void theFirstLineOfASyntaxErrorHasItsCause() throws Exception {
    Result result = run("select (1,\n 2 3 4");
    assertThat(result.stderr().lines().findFirst().orElseThrow())
        .containsPattern("Syntax error|mismatched input")
        .contains("SQLSTATE");
    assertThat(result.stderr()).doesNotContain("\tat ");
  }
}
