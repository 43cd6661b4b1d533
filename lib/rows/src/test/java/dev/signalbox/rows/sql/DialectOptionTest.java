package dev.signalbox.rows.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DialectOptionTest {
  @Test
  void removingTheOptionRestoresTheOriginalUrl() {
    for (String url :
        List.of("h2:mem:", "trino://h?user=me", "hive2://h/d;a=b?c=d;e=f", "x://h;dialect=own;")) {
      String set = DialectOption.set(DialectOption.set(url, "hive"), "spark");
      assertThat(DialectOption.of(url)).isEmpty();
      assertThat(DialectOption.of(set)).contains("spark");
      assertThat(DialectOption.remove(set)).isEqualTo(url);
    }
    assertThat(DialectOption.remove("x://h?signalbox.dialect=spark&a=b")).isEqualTo("x://h?a=b");
  }
}
