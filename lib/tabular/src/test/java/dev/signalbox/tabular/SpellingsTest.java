package dev.signalbox.tabular;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.FileFormat;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Saves random tables in many file formats. Each file must load to the same rows, or be rejected
 * with an error that names the option that makes it load.
 */
class SpellingsTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);
  private static final int SEEDS = Integer.getInteger("signalbox.seeds", 3_000);
  private static final Pattern KEY =
      Pattern.compile("\"(delimiter|encoding|decimal|date-format|skip)\\b");

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  @Tag("exhaustive")
  void everyFormatLoadsTheSameRowsOrNamesTheMissingOption(boolean tableExists) throws IOException {
    int unaided = checkSpellings(SEEDS, tableExists);
    assertThat(unaided).as("files that need no key").isGreaterThan(SEEDS / 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everyFormatLoadsTheSameRowsOrNamesTheMissingOptionInASample(boolean tableExists)
      throws IOException {
    checkSpellings(150, tableExists);
  }

  /** Returns the number of files that load without any option. */
  private int checkSpellings(int seeds, boolean tableExists) throws IOException {
    int unaided = 0;
    List<String> wrong = new ArrayList<>();
    for (long seed = SEED; seed < SEED + seeds && wrong.size() < 10; seed++) {
      Spelling spelling = new Spelling(seed);
      // A comma-separated file that writes 12345 as 12.345 looks like standard CSV with a fraction.
      // The reader cannot detect that, so the test sets the "decimal" option in advance.
      FileFormat format =
          spelling.groupsWithPointsBetweenCommas()
              ? spelling.with(FileFormat.NONE, "decimal")
              : FileFormat.NONE;
      while (true) {
        try {
          List<List<Object>> rows = load(spelling, format, tableExists);
          unaided += format.equals(FileFormat.NONE) ? 1 : 0;
          if (!rows.equals(expected(spelling))) {
            wrong.add("seed %d: %s gives %s".formatted(seed, spelling.text(), rows));
          }
          break;
        } catch (TableFileException e) {
          FileFormat before = format;
          for (Matcher key = KEY.matcher(e.withRemedy()); key.find(); ) {
            format = spelling.with(format, key.group(1));
          }
          if (format.equals(before)) {
            wrong.add(
                "seed %d: %s is refused: %s".formatted(seed, spelling.text(), e.withRemedy()));
            break;
          }
        }
      }
    }
    assertThat(wrong).isEmpty();
    return unaided;
  }

  private static List<List<Object>> expected(Spelling spelling) {
    return Stream.concat(Stream.of(List.<Object>copyOf(spelling.names)), spelling.rows.stream())
        .map(
            row ->
                row.stream()
                    .map(value -> value instanceof BigDecimal n ? n.stripTrailingZeros() : value)
                    .toList())
        .toList();
  }

  private static List<List<Object>> load(Spelling spelling, FileFormat given, boolean tableExists)
      throws IOException {
    FileFormat format =
        (tableExists || spelling.hasIsoDates()) ? given : spelling.with(given, "date-format");
    byte[] bytes = spelling.bytes();
    TableFile file =
        new TableFile(
            FileLayout.ofText(spelling.kind(), () -> new ByteArrayInputStream(bytes), format),
            format);
    List<List<Object>> rows = new ArrayList<>();
    rows.add(file.columns().stream().<Object>map(FileColumn::name).toList());
    if (!rows.getFirst().equals(spelling.names)) {
      return rows;
    }
    if (!tableExists) {
      file.columns().stream()
          .flatMap(column -> column.doubt().stream())
          .findFirst()
          .ifPresent(
              doubt -> {
                throw doubt;
              });
    }
    List<TypeId> types =
        tableExists
            ? spelling.types
            : file.columns().stream().map(column -> column.type(false).id()).toList();
    file.<RuntimeException>read(
        types, row -> rows.add(row.stream().map(SpellingsTest::plain).toList()));
    return rows;
  }

  private static @Nullable Object plain(Value value) {
    return switch (value) {
      case Value.Null _ -> null;
      case Value.Int(long number) -> BigDecimal.valueOf(number).stripTrailingZeros();
      case Value.Text(Kind kind, String text) when kind == Kind.DECIMAL ->
          new BigDecimal(text).stripTrailingZeros();
      case Value.Text(Kind kind, String text) -> kind == Kind.DATE ? LocalDate.parse(text) : text;
      default -> value;
    };
  }
}
