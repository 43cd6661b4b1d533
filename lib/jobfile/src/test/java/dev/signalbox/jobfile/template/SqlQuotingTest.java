package dev.signalbox.jobfile.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.jobfile.template.Templates.TemplateException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlQuotingTest {
  private static final Map<String, Object> FACTS =
      Map.of(
          "params",
          Map.of("quote", "o'x", "slash", "a\\'", "name", "a\"`b", "nul", "\0", "db", "sqlite"));

  private static Map<String, byte[]> file(String expression) {
    return Map.of("q.j2", ("{{ " + expression + " }}").getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      quoteCharacter = '^',
      value = {
        "params.quote | sql_string # 'o''x'",
        "params.quote | sql_string('mysql') # 'o''x'",
        "params.slash | sql_string('duckdb') # 'a\\'''",
        "params.slash | sql_string(params.db) # 'a\\'''",
        "params.slash | sql_string('postgresql') # E'a\\\\'''",
        "params.slash | sql_string('mysql') # _utf8mb4 X'615c27'",
        "'' | sql_string # ''",
        "7 | sql_string # '7'",
        "params.quote | safe | sql_string # 'o''x'",
        "params.shop | default('all') | sql_string # 'all'",
        "params.quote.split('x') | map('sql_string') | join(', ') # 'o''', ''",
        "[params.slash] | map('sql_string', 'postgresql') | join # E'a\\\\'''",
        "params.name | sql_identifier('postgresql') # \"a\"\"`b\"",
        "params.name | sql_identifier('sqlite') # `a\"``b`",
      })
  void aValueIsQuotedAndItsTemplatePassesTheCheck(String expression, String sql) throws Exception {
    Templates.checking(file(expression)).render("q.j2", Map.of());
    assertThat(new Templates(file(expression), 0).render("q.j2", FACTS)).isEqualTo(sql);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      quoteCharacter = '^',
      value = {
        "params.slash | sql_string # sql_string got a backslash",
        "params.name | sql_identifier # sql_identifier depends on the database",
        "params.quote | sql_string('oracle') # one of [duckdb, sqlite, postgresql, mysql, mariadb]",
        "params.nul | sql_string # NUL",
        "params.missing | sql_string # sql_string got no value",
        "[1] | sql_string # map('sql_string')",
        "'' | sql_identifier('mysql') # an empty name",
        "params.quote | sql_strng # sql_strng",
      })
  void rejectsValuesThatCannotBeQuotedSafely(String expression, String why) {
    assertThatThrownBy(() -> new Templates(file(expression), 0).render("q.j2", FACTS))
        .isInstanceOf(TemplateException.class)
        .hasMessageStartingWith("q.j2:1: ")
        .hasMessageContaining(why);
  }
}
