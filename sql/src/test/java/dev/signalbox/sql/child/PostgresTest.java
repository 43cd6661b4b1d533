package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sql.database.Postgres;
import org.junit.jupiter.api.Test;

final class PostgresTest {
  /** Since PostgreSQL 15, a numeric's scale may be negative or exceed its precision. */
  @Test
  void acceptsEveryScaleThatPostgresAllows() {
    assertThat(Postgres.digits(10, 2)).isEqualTo("(10,2)");
    assertThat(Postgres.digits(2, 5)).isEqualTo("(2,5)");
    assertThat(Postgres.digits(3, 0x7FE)).isEqualTo("(3,-2)");
    assertThat(Postgres.digits(1_000, 0x400)).isEqualTo("(1000,-1024)");
    assertThat(Postgres.digits(1_000, 1_000)).isEqualTo("(1000,1000)");
  }
}
