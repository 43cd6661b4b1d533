package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.dataset.ViewOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ViewTablesTest {
  private static final ViewOrder ORDER =
      new ViewOrder("w", List.of("w.items", "w.orders", "w.other", "w.raw.orders", "w.raw.other"));

  @TempDir Path dir;

  private String answer(String url, String setup, String program) throws Exception {
    SqlChild.Setup child = SqlChild.Setup.in(dir).datasource(url);
    assertThat(child.run(setup).stderr()).isEmpty();
    SqlChild.Result result = child.env(Map.of(ViewOrder.VARIABLE, ORDER.encode())).run(program);
    assertThat(result.stderr()).isEmpty();
    return Files.readString(dir.resolve("values")).strip().replace(ViewOrder.OUTPUT + "=", "");
  }

  @ParameterizedTest
  @EnumSource
  void theTablesBelowNestedViewsAreReported(TestDatabase database) throws Exception {
    String setup =
        """
        create table orders (id int); create table items (id int); create table other (id int);
        create table plain (id int); create view unread as select * from other;
        create view low as select o.id from orders o join plain p on p.id = o.id left join plain q on q.id = o.id;
        create view Top as with other as (select id from low) select * from other where id in (select id from items)
        """;

    assertThat(answer(database.createUrl(dir), setup, "select * from Top"))
        .isEqualTo("[\"w.items\",\"w.orders\"]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from sales",
        "select raw.\"Total\" ()",
        "select * from looped(1)",
        "select * from atomic_ids()",
        "refresh materialized view mv"
      })
  void theTablesBelowFunctionsAndRefreshedViewsAreReported(String program) throws Exception {
    String setup =
        """
        create schema raw; create table raw.orders (id int); create table raw.other (id int);
        create function paid() returns setof raw.orders language sql as 'select * from raw.orders';
        create function raw.paid() returns setof raw.other language sql as 'select * from raw.other';
        create view sales as select * from paid();
        create materialized view mv as select * from raw.orders;
        create function raw."Total"() returns bigint return (select count(*) from raw.orders);
        create function atomic_ids() returns setof int begin atomic select id from raw.orders; end;
        create function looped(n int) returns setof int language plpgsql as $$
          declare m int; begin m := n; return query select id from raw.orders; end $$
        """;

    assertThat(answer(TestDatabase.POSTGRES.createUrl(dir), setup, program))
        .isEqualTo("[\"w.raw.orders\"]");
  }

  @Test
  void aViewCountsOnlyInTheSchemaInWhichTheProgramFindsIt() throws Exception {
    String setup =
        """
        create schema raw; create schema mart; create schema old;
        create table raw.orders (id int); create table raw.other (id int);
        create materialized view mart."Low" as select * from raw.orders;
        create view mart.v as select * from mart."Low"; create view old.v as select * from raw.other
        """;

    assertThat(
            answer(
                TestDatabase.POSTGRES.createUrl(dir),
                setup,
                "select set_config('search_path', 'public, mart', false); select * from v"))
        .isEqualTo("[\"w.raw.orders\"]");
  }
}
