package dev.signalbox.rows.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ColumnTypeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
   _numeric(10,2) | DECIMAL(10,2)[]
   numeric(3,-2) | DECIMAL
   INT UNSIGNED | UINTEGER
   ENUM('a)', 'b[]')[3] | VARCHAR[]
   STRUCT(a INTEGER[], "b, ""c" TIME WITH TIME ZONE) | STRUCT("a" INTEGER[], "b, ""c" TIMETZ)
   TUPLE(TIMESTAMP WITH TIME ZONE, DECIMAL(4, 1)) | STRUCT(TIMESTAMPTZ, DECIMAL(4,1))
   MAP(VARCHAR, STRUCT(x HUGEINT))[] | MAP(VARCHAR, STRUCT("x" DECIMAL(38,0)))[]
   STRUCT(truncated INTEGER[] | JSON
   inet | OTHER
   """)
  void databaseTypeNamesRoundTripThroughText(String name, String logical) {
    assertThat(ColumnType.parse(name)).hasToString(logical).isEqualTo(ColumnType.parse(logical));
  }
}
