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
