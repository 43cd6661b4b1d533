package dev.signalbox.copy.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.CopyOptions;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.FileKeys;
import dev.signalbox.rows.sql.CopySettings;
import dev.signalbox.sql.child.TestDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class OmittedFieldsTest {
  @TempDir Path dir;

  /** Each word is a file of ten items, and each letter a field. Only odd items have a capital. */
  @ParameterizedTest
  @CsvSource({"a b, 1", "ac bc, 1", "a a b, 1", "a ab, 0", "ab a, 0", "A b, 0", "a A b, 0"})
  void aFieldThatGivesWayToANewOneIsAWarning(String files, int warnings) throws Exception {
    try (Copies copies = new Copies(dir)) {
      int id = 0;
      for (String fields : files.split(" ", -1)) {
        StringBuilder items = new StringBuilder();
        for (int item = 0; item < 10; item++) {
          items.append("{\"id\":").append(id++);
          for (String field : fields.replaceAll(item % 2 == 0 ? "[A-Z]" : " ", "").split("", -1)) {
            items.append(field.isEmpty() ? "" : ",\"" + field.toLowerCase(Locale.ROOT) + "\":5");
          }
          items.append("}\n");
        }
        Files.writeString(dir.resolve(id + ".jsonl"), items);
        copies.load(id + ".jsonl", "default", "single", Mode.APPEND);
      }
      assertThat(copies.warnings()).hasSize(warnings);

      copies.load("*.jsonl", "default", "together", Mode.APPEND);
      assertThat(copies.warnings()).hasSize(warnings);
    }
  }

  @ParameterizedTest
  @EnumSource(TestDatabase.class)
  void anOmittedFieldIsClearedOnlyInMatchingRowsAndPlainColumns(TestDatabase database)
      throws Exception {
    try (Copies copies = new Copies(dir)) {
      String url = new OwnDriver(database, dir, "America/New_York").url;
      copies.sql(
          url,
          "create table o(id bigint primary key, blocked varchar(9), origin varchar(9) default 'api')");
      copies.sql(url, "insert into o values (1, 'debt', 'own'), (2, 'debt', 'own')");
      if (database == TestDatabase.POSTGRES || database == TestDatabase.DUCKDB) {
        copies.sql(url, "comment on column o.blocked is 'The reason'");
      }
      Files.writeString(dir.resolve("a.json"), "[{\"id\": 1}]");
      var keys = FileKeys.NONE.with(FileKeys.Name.OMITTED, "clear");
      copies.settings =
          new CopySettings(
              new CopyOptions(CopyOptions.Alter.OWN, false, keys), false, false, List.of());

      copies.copy(
          Copies.MEMORY,
          "",
          new CopySpec("a.json", url, "o", Mode.MERGE, List.of("id"), "", true),
          "id",
          Map.of());

      assertThat(copies.sql(url, "select coalesce(blocked, 'none'), origin from o order by id"))
          .containsExactly("[\"none\",\"own\"]", "[\"debt\",\"own\"]");
    }
  }
}
