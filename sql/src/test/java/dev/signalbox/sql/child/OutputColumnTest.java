package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.value.Items;
import dev.signalbox.core.value.Values;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.SqlChild.Setup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OutputColumnTest {
  private static final List<String> PIECES = List.of("a", "1", ",", " ", "\"", "[", "\\", "é", ".");

  @Test
  void anyRowsReachAForEachUnchanged() throws Exception {
    SplittableRandom random = new SplittableRandom(Long.getLong("signalbox.seed", 32));
    for (int i = 0; i < 5_000; i++) {
      List<String> rows =
          Stream.generate(
                  () ->
                      random
                          .ints(random.nextInt(1, 4), 0, PIECES.size())
                          .mapToObj(PIECES::get)
                          .collect(Collectors.joining()))
              .limit(random.nextInt(4))
              .toList();
      if (rows.size() == 1 && rows.getFirst().matches("\\S*,\\S*")) {
        // Skip this case: by design, a task output with one row such as "a,b" is read back as a
        // list of several items, so it does not round-trip.
        continue;
      }
      OutputColumn column = new OutputColumn(0, "v", "select name from shops");
      rows.forEach(row -> column.add(List.of(new Value.Text(Value.Kind.STRING, row))));
      Map<String, String> outputs = new TreeMap<>();
      column.putInto(outputs);
      assertThat(
              Items.of(
                  outputs.getOrDefault("v", "?"),
                  Values.of(outputs).find("v").orElseThrow().type()))
          .isEqualTo(rows);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
      true;  select list(i order by i) @ from t group by i // 3
      true;  select [id, name] @ from t
      true;  select json_build_array(id, name) @ from (select * from t limit 1) join u using (id)
      true;  with b as (select array_agg(i) ids from t group by k) select ids @ from b
      false; select list(i) @ from t
      false; select to_json(list([id, name])) @ from t
      false; select list(ids) @ from (select list(i) ids from t group by (k))
      false; with k as (select k from t group by k) select array_agg(k) @ from k
      false; with b as (select list(i) ids from t) select ids @ from b
      false; select array(select k from t group by k) @
      false; select list(i) @ from t group by k order by k limit 1
      false; select [1, 2] @ -- from the ticket
      false; select shops @ from settings where name = 'group by'
      false; select body['shops'] @ from 'settings.json'
      """)
  void oneArrayWarnsIfTheQueryBuildsOneForEachRow(boolean warns, String query) {
    for (int rows = 0; rows <= 2; rows++) {
      for (Value value : List.of(new Value.Int(1), new Value.Array(List.of(new Value.Int(1))))) {
        var column = new OutputColumn(0, "v", query.replace("@", "as \"values.v\"")).typed();
        Collections.nCopies(rows, List.of(value)).forEach(column::add);

        assertThat(column.warning().isPresent())
            .isEqualTo(warns && rows == 1 && value instanceof Value.Array);
      }
    }
  }

  @Test
  void aProgramWritesPlainNumbersAndTheTypesThatMatter(@TempDir Path dir) throws Exception {
    var result =
        Setup.in(dir)
            .run(
                """
                select 25000000::double as "values.large", 1 / 2000 as "values.small",
                  1.10 as "values.price", '1.10' as "values.release", 'a,b' as "values.constant";
                select unnest(['Smith, John', e'a\\nb']) as "values.names";
                select name as "values.one" from (values ('Smith, John')) t(name);
                select string_agg(i, ', ') as "values.joined" from range(2) t(i);
                select name as "values.grouped", string_agg(name, ';') as tags
                  from (values ('Smith, John')) t(name) group by name;
                select shops as "values.stored" from (values ('north,south')) t(shops);
                select [[1, 2], [3]] as "values.nested";
                select '007' as "values.replaced"; select 'x' as "values.replaced";
                """);
    assertThat(result.stderr()).isEmpty();
    assertThat(Files.readAllLines(dir.resolve("values")))
        .containsExactlyInAnyOrder(
            "large=25000000",
            "small=0.0005",
            "price=1.10",
            "_sb_type_price=NUMBER",
            "release=1.10",
            "_sb_type_release=TEXT",
            "constant=a,b",
            "names=[\"Smith, John\",\"a\\u000ab\"]",
            "one=Smith, John",
            "_sb_type_one=TEXT",
            "joined=0, 1",
            "grouped=Smith, John",
            "_sb_type_grouped=TEXT",
            "stored=north,south",
            "nested=[\"[1,2]\",\"[3]\"]",
            "replaced=x");
  }
}
