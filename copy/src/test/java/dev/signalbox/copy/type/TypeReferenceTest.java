package dev.signalbox.copy.type;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.sql.split.Dialect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TypeReferenceTest {
  private static final Path PAGE = Path.of("../docs/reference/copying.md");

  private static final List<String> TYPES =
      List.of(
          "BOOLEAN",
          "TINYINT",
          "INTEGER",
          "UINTEGER",
          "BIGINT",
          "UBIGINT",
          "DECIMAL(12,2)",
          "DECIMAL(50,10)",
          "FLOAT",
          "DOUBLE",
          "VARCHAR",
          "BLOB",
          "DATE",
          "TIME",
          "TIMETZ",
          "TIMESTAMP",
          "TIMESTAMP_NS",
          "TIMESTAMPTZ",
          "INTERVAL",
          "UUID",
          "JSON",
          "INTEGER[]",
          "INTEGER[][]",
          "MAP(VARCHAR, INTEGER)",
          "OTHER");

  @Test
  void referenceHasTheTableOfConversions() throws IOException {
    StringBuilder table =
        new StringBuilder("| column | value | stored if, and how |\n|---|---|---|\n");
    for (ConversionTable.Entry entry : ConversionTable.ENTRIES) {
      String from =
          entry.from().size() == SourceKind.values().length
              ? "any"
              : entry.from().stream().map(kind -> kind.label).collect(Collectors.joining(", "));
      table.append("| %s | %s | %s |\n".formatted(entry.to().label, from, entry.condition()));
    }
    check(table.toString());
  }

  @Test
  void referenceHasTheTypesOfNewTables() throws IOException {
    StringBuilder table =
        new StringBuilder(
            "| source | DuckDB | PostgreSQL | MySQL, MariaDB | SQLite |\n|---|---|---|---|---|\n");
    for (String name : TYPES) {
      ColumnType type = ColumnType.parse(name);
      table.append(
          Stream.of(Product.DUCKDB, Product.POSTGRES, Product.MYSQL, Product.SQLITE)
              .map(product -> SqlTypes.of(type, product, Dialect.MARIADB, false))
              .map(declared -> declared.replace(" CHARACTER SET utf8mb4", ""))
              .collect(Collectors.joining("` | `", "| `" + name + "` | `", "` |\n"))
              .replace("`OTHER`", "any other"));
    }
    check(table.toString());
  }

  @Test
  void noPairHasTwoRules() {
    assertThat(
            ConversionTable.ENTRIES.stream()
                .flatMap(entry -> entry.from().stream().map(from -> from + " to " + entry.to())))
        .doesNotHaveDuplicates();
  }

  private static void check(String table) throws IOException {
    if ("write".equals(System.getProperty("signalbox.golden"))) {
      String header = Pattern.quote(table.lines().findFirst().orElseThrow());
      Files.writeString(
          PAGE,
          Files.readString(PAGE)
              .replaceFirst(header + "\n(.+\n)*", Matcher.quoteReplacement(table)));
    }
    assertThat(Files.readString(PAGE))
        .as("./dev test copy TypeReferenceTest -Dsignalbox.golden=write")
        .contains(table + "\n");
  }
}
