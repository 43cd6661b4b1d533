package dev.signalbox.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sql.split.Dialect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqlInputTest {
  private static SqlInput of(String text) {
    return SqlInput.of(text, Dialect.POSTGRES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "-- just a comment",
        "select 1;",
        "select ';' ; -- done",
        "select 1; select 2;",
        "begin; insert into t values (1); commit;",
        "select $$;$$;",
        "begin; insert into t values (1);"
      })
  void completeInputIsSent(String text) {
    assertThat(of(text).complete()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"select 1", "select ';", "select 1; select 2", "/* ;", "select $$;"})
  void incompleteInputWaitsForMore(String text) {
    assertThat(of(text).complete()).isFalse();
  }

  @Test
  void customDelimiterKeepsInputOpenUntilTheSemicolonIsRestored() {
    String routine = "delimiter //\ncreate procedure p() begin select 1; end//\n";

    assertThat(SqlInput.of("delimiter //", Dialect.MARIADB).complete()).isFalse();
    assertThat(SqlInput.of(routine, Dialect.MARIADB).complete()).isFalse();
    SqlInput whole = SqlInput.of(routine + "delimiter ;", Dialect.MARIADB);
    assertThat(whole.complete()).isTrue();
    assertThat(whole.statements().stream().map(SqlInput::sent))
        .containsExactly("create procedure p() begin select 1; end");
  }
}
