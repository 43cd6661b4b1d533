package dev.signalbox.ml.feature;

import static java.lang.Float.NaN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.ml.model.Model;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.ColumnData;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.ml.read.Spool;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.extended.ExtendedStatement;
import dev.signalbox.sql.extended.Parser;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeaturesTest {
  private final List<String> notices = new ArrayList<>();

  private record Table(List<Column> columns, Batch batch) {}

  /** The header has each column as name or name:type. The cells are in row-major order. */
  private static Table table(String header, @Nullable Object... cells) {
    List<Column> columns =
        Stream.of(header.split(" "))
            .map(each -> (each + ":").split(":", -1))
            .map(parts -> new Column(parts[0], parts[1]))
            .toList();
    int rows = cells.length / columns.size();
    List<ColumnData> data = new ArrayList<>();
    for (int column = 0; column < columns.size(); column++) {
      Value[] values = new Value[rows];
      for (int row = 0; row < rows; row++) {
        values[row] = value(cells[row * columns.size() + column]);
      }
      data.add(new ColumnData.Values(values));
    }
    return new Table(columns, new Batch(rows, data));
  }

  private static Value value(@Nullable Object cell) {
    return switch (cell) {
      case null -> Value.Null.NULL;
      case Value value -> value;
      case Boolean truth -> new Value.Bool(truth);
      case Double number -> new Value.Real(number);
      case Number number -> new Value.Int(number.longValue());
      case List<?> items -> new Value.Array(items.stream().map(FeaturesTest::value).toList());
      default -> Value.Text.of(cell.toString());
    };
  }

  /** Derives a feature mapping, and returns it as if saved with a model and loaded again. */
  private FeatureMapping derive(String clause, Table table) {
    String column = clause.isEmpty() ? "" : " COLUMN " + clause;
    ExtendedStatement.Train train =
        (ExtendedStatement.Train)
            Parser.parse("SELECT 1 TO TRAIN xgboost.gbtree" + column + " LABEL y INTO m");
    int label = ColumnNames.find(table.columns(), "y").orElse(-1);
    ColumnClauses clauses = new ColumnClauses(train.columns(), table.columns(), label);
    try (Spool rows = new Spool(table.columns(), clauses.categoryColumns())) {
      rows.add(table.batch());
      FeatureMapping mapping = new FeatureDerivation(rows, notices::add).derive(clauses, "", label);
      assertThat(notices).containsAll(mapping.describe());
      notices.removeAll(mapping.describe());
      Label y = new Label("y", "", Label.Type.REAL, List.of());
      Model model = new Model("", "", "", mapping, y, 1, Map.of("auc", Double.NaN), new byte[0]);
      return Model.decode(model.metadata(), new byte[0]).features();
    }
  }

  private static float[] encode(FeatureMapping mapping, Table table) {
    return mapping.bind(table.columns()).encode(table.batch()).values();
  }

  private float[] encode(String clause, Table table) {
    return encode(derive(clause, table), table);
  }

  @Test
  void numbersBooleansAndNumericTextAreOneFeature() {
    Value decimal = new Value.Text(Value.Kind.DECIMAL, "2.50");
    assertThat(encode("", table("a", 1, 0.5, true, decimal, " -1e2", "", "NaN", null, Double.NaN)))
        .containsExactly(1, 0.5f, 1, 2.5f, -100, NaN, NaN, NaN, NaN);
  }

  @Test
  void datesAreDaysAndTimesAreSeconds() {
    assertThat(
            encode(
                "",
                table("a", "1970-01-03", "1970-01-02 12:00:00", "1970-01-02T06:00:00+06", null)))
        .containsExactly(2, 1.5f, 1, NaN);
    assertThat(encode("", table("a", "01:02:03"))).containsExactly(3723);
  }

  @Test
  void arraysAndDelimitedNumbersAreExpanded() {
    assertThat(encode("", table("a", "1,2", "[3, null]", null)))
        .containsExactly(1, 2, 3, NaN, NaN, NaN);
    assertThat(encode("", table("a", List.of(1, 2.5), null))).containsExactly(1, 2.5f, NaN, NaN);
    assertThat(encode("DENSE(a, [2, 2], \";\")", table("a", "1;2;3;4")))
        .containsExactly(1, 2, 3, 4);
    assertThatThrownBy(() -> encode("", table("a", "1,2", "3")))
        .hasMessageContaining("'3', of length 1, but the model needs 2");
  }

  @Test
  void unseenAndNullCategoriesSetNoFeature() {
    FeatureMapping mapping = derive("", table("sky n", "sun", 1, "rain, heavy", 2));
    assertThat(mapping.names()).containsExactly("sky=rain, heavy", "sky=sun", "n");
    assertThat(mapping.sources()).containsExactly("sky", "sky", "n");
    assertThat(encode(mapping, table("N other SKY", 7, 0, "sun", 8, 0, "fog", 9, 0, null)))
        .containsExactly(0, 1, 7, 0, 0, 8, 0, 0, 9);
  }

  @Test
  void arraysOfTextHaveSeveralCategories() {
    assertThat(encode("", table("a", List.of("p", "q"), List.of("q")))).containsExactly(1, 1, 0, 1);
  }

  @Test
  void identifiersGetAHintOrAnError() {
    derive("", table("id", IntStream.range(0, 30).mapToObj(i -> "u" + i).toArray()));
    assertThat(notices).singleElement().asString().contains("different value in each row");
    Table many = table("id", IntStream.range(0, 1001).mapToObj(i -> "u" + i).toArray());
    assertThatThrownBy(() -> derive("", many))
        .hasMessageContainingAll("more than 1,000 categories", "CATEGORY_HASH(id, 100)");
    assertThat(derive("INDICATOR(id)", many).width()).isEqualTo(1001);
  }

  @Test
  void aTextAmongNumbersIsReported() {
    derive("", table("a", 1, 2, "n/a"));
    assertThat(notices).singleElement().asString().contains("because 'n/a' is not a number");
  }

  @Test
  void everyEncodingIsDescribed() {
    assertThat(
            derive("BUCKET(b, 1)", table("b n d t l", 1, 2, "2020-01-01", "sun", "0.5,1"))
                .describe())
        .containsExactly(
            "Feature \"b\": 2 ranges of a number.",
            "Feature \"n\": a number.",
            "Feature \"d\": days since 1970.",
            "Feature \"t\": 1 category ('sun').",
            "Feature \"l\": a list of 2 magnitudes.");
  }

  @Test
  void declaredTypeOverridesStrayValues() {
    Table days = table("a:DATE", "infinity", "1970-01-03", "0000-00-00");
    FeatureMapping mapping = derive("", days);
    assertThat(encode(mapping, days)).containsExactly(NaN, 2, NaN);
    assertThat(notices).singleElement().asString().contains("\"a\"", "'infinity', '0000-00-00'");
    assertThatThrownBy(() -> encode(mapping, table("a", "03/01/1970")))
        .hasMessageContaining("needs a date");
    assertThat(encode("", table("a:DECIMAL", 1.5, "n/a"))).containsExactly(1.5f, NaN);
    assertThat(encode("DENSE(a)", table("a:TEXT", "1.5", "n/a"))).containsExactly(1.5f, NaN);
    assertThat(derive("", table("a:INTEGER", 0, "sun", "fog")).width()).isEqualTo(3);
    assertThat(derive("", table("a:ENUM", "1", "2")).names()).containsExactly("a=1", "a=2");
  }

  @Test
  void moneyIsAnAmountInAnyLocale() {
    Table amounts = table("a:money", "-$1,200.50", "($3.00)", "1.200,50 €", "￥1,200", 0.125);
    assertThat(encode("", amounts)).containsExactly(-1200.5f, -3, 1200.5f, 1200, 0.125f);
    assertThat(encode("DENSE(a)", amounts)).isEqualTo(encode("", amounts));
    derive("", table("a:TEXT", "$5", "$6"));
    assertThat(notices).singleElement().asString().contains("text such as '$5'");
  }

  @Test
  void codesAreCategoriesUnlessTheClauseSaysOtherwise() {
    Table codes = table("a", "100000001", "100000002", "100000001", "100000002");
    assertThat(derive("", codes).names()).containsExactly("a=100000001", "a=100000002");
    assertThat(encode("DENSE(a)", codes)).containsExactly(0, 1, 0, 1);
    assertThat(derive("", table("a", "07", "7", "07", "7")).width()).isEqualTo(2);
  }

  @Test
  void largeNumbersStayDistinctOrAreReported() {
    Table large = table("a", 100_000_001, 100_000_002, null);
    assertThat(encode("", large)).containsExactly(0, 1, NaN);
    assertThat(
            encode(
                "",
                table("a", "2024-01-01 00:00:01", "2024-01-01 00:00:02", "2024-01-01 00:00:03")))
        .doesNotHaveDuplicates();
    assertThat(notices).isEmpty();
    derive("", table("a b", 0, 0, 100_000_001, Long.MAX_VALUE, 100_000_002, Long.MAX_VALUE - 1));
    assertThat(notices).hasSize(2).allMatch(line -> line.contains("the same 32-bit float"));
    assertThat(encode("BUCKET(a, 5)", large)).containsExactly(0, 1, 0, 1, 0, 0);
  }

  @Test
  void listsOfIntegersMayBeIds() {
    derive("DENSE(a), b, c", table("a b c", List.of(7, 9), List.of(0, 1), List.of(0.5, 7)));
    assertThat(notices).isEmpty();
    derive("", table("a b", List.of(7, 9), "[7, 9]"));
    assertThat(notices).hasSize(2).allMatch(line -> line.contains("CATEGORY_ID("));
  }

  @Test
  void changedTypesAndMissingColumnsAreErrors() {
    FeatureMapping mapping = derive("", table("n t d", 1, "sun", "2020-01-01"));
    assertThatThrownBy(() -> encode(mapping, table("n t d", "one", "sun", null)))
        .hasMessageContaining("\"n\" has the value 'one', but the model needs a number");
    assertThatThrownBy(() -> encode(mapping, table("n t d", 1, 3, null)))
        .hasMessageContaining("\"t\" has the value 3, but the model was trained on text");
    assertThatThrownBy(() -> encode(mapping, table("n t d", 1, "sun", 5)))
        .hasMessageContaining("needs a date");
    assertThatThrownBy(() -> encode(mapping, table("n t d", 1e300, "sun", null)))
        .hasMessageContaining("infinite");
    assertThatThrownBy(() -> encode(mapping, table("n d", 1, null)))
        .hasMessageContainingAll("no column \"t\"", "Its columns are n, d.");
    assertThatThrownBy(() -> encode(mapping, table("n n t d", 1, 2, "sun", null)))
        .hasMessageContaining("2 columns named \"n\"");
  }

  @Test
  void namesThatDifferInCaseAreDifferentColumns() {
    assertThat(encode(derive("", table("a A", 1, 2)), table("A a", 3, 4))).containsExactly(4, 3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SPARSE(a, 4)                                                        | 1,3,3     | 0 1 0 2
          SPARSE(a, 3, COMMA, "float", ":")                                   | 0:0.5,2:2 | 0.5 0 2
          CATEGORY_ID(a, 3)                                                   | 2         | 0 0 1
          SEQ_CATEGORY_ID(a, 3, SPACE)                                        | 2  0 2    | 1 0 2
          CATEGORY_ID(SPARSE(a, 2, ",", "int", ":"), 2)                       | 1:0.5     | 0 1
          WEIGHTED_CATEGORY(CATEGORY_ID(SPARSE(a, 2, ",", "int", ":"), 2))    | 1:0.5     | 0 0.5
          INDICATOR(CATEGORY_HASH(a, 5))                                      | 123456789 | 0 0 1 0 0
          EMBEDDING(CATEGORY_ID(a, 2), 8, mean)                               | 0,1,1,1   | 0.25 0.75
          EMBEDDING(SPARSE(a, 2), 8, "sqrtn")                                 | 0,1,1,1   | 0.5 1.5
          BUCKET(a, [0, 0.1, 2])                                              | 0.1       | 0 0 1 0
          BUCKET(DENSE(a, 2), 5)                                              | 9,1       | 0 1 1 0
          """)
  void columnFunctionsEncodeAsDocumented(String clause, String cell, String expected) {
    String encoded = Arrays.toString(encode(clause, table("a", cell)));
    assertThat(encoded.replaceAll("\\.0\\b|[\\[\\],]", "")).isEqualTo(expected);
  }

  @Test
  void largeIntegersStayDistinctCategories() {
    assertThat(derive("INDICATOR(a)", table("a", 16_777_216, 16_777_217)).width()).isEqualTo(2);
  }

  @Test
  void aCrossHasOneCategoryForEachCombination() {
    Table table = table("a b", "p", 1, "p", 2, "q", 1, "p", 1);
    float[] cells = encode("CROSS([a, b], 1000)", table);
    List<Integer> set =
        IntStream.range(0, cells.length)
            .filter(i -> cells[i] == 1)
            .mapToObj(i -> i % 1000)
            .toList();
    assertThat(set).hasSize(4).endsWith(set.getFirst());
    assertThat(set.subList(0, 3)).doesNotHaveDuplicates();
  }

  @Test
  void patternsExpandAndOtherColumnsFollow() {
    FeatureMapping mapping = derive("INDICATOR(\"[cy].*\")", table("n c1 c2 y", 5, 1, 2, 0));
    assertThat(mapping.names()).containsExactly("c1=1", "c2=2", "n");
    assertThat(notices).containsExactly("The other selected columns are features too: n.");
    Table table = table("n c1 c2 y", 5, 1, 2, 0);
    assertThat(derive("\"c[0-9]\"", table).names()).containsExactly("c1", "c2", "n");
    assertThat(derive("*", table).names()).containsExactly("n", "c1", "c2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          b                        | no column "b"
          "z.*"                    | no column "z.*"
          "[*"                     | regular expression
          y                        | is the label
          CATEGORY_ID(a, 7)        | an integer from 0 to 6
          CATEGORY_HASH(a, 200000) | 200,000 features
          BUCKET(a, [2, 1])        | increasing
          a FOR wide               | FOR
          """)
  void wrongClausesAreErrors(String clause, String message) {
    assertThatThrownBy(() -> encode(clause, table("a y", 7, 0))).hasMessageContaining(message);
  }

  private static <T> T label(Function<LabelDerivation, T> derive, @Nullable Object... cells) {
    Table table = table("y", cells);
    try (Spool rows = new Spool(table.columns(), Set.of(0))) {
      rows.add(table.batch());
      return derive.apply(new LabelDerivation(rows, 0));
    }
  }

  @Test
  void classesAreTheLabelsOwnValuesInOrder() {
    Label label = label(values -> values.classes(0, ""), 10, -1, null, 9);
    assertThat(label.classes()).containsExactly("-1", "9", "10");
    assertThat(label.classValue(2)).isEqualTo(new Value.Int(10));
    assertThat(label.encode(table("y", 9, null).batch(), 0)).containsExactly(1, NaN);
    assertThatThrownBy(() -> label.encode(table("y", 5).batch(), 0))
        .hasMessageContaining("not one of the model's classes (-1, 9, 10)");
    assertThat(label(values -> values.classes(0, ""), true, false).classValue(1))
        .isEqualTo(new Value.Bool(true));
    assertThat(label(values -> values.classes(4, ""), 0, 2).classes()).hasSize(4);
  }

  @Test
  void theLabelSuggestsClassificationOrRegression() {
    assertThat(label(LabelDerivation::suggestsClasses, "a", "b")).isTrue();
    assertThat(label(LabelDerivation::suggestsClasses, 1, 2, 3)).isTrue();
    assertThat(label(LabelDerivation::suggestsClasses, 1.0, 2.0)).isFalse();
    assertThat(label(LabelDerivation::suggestsClasses, IntStream.range(0, 11).boxed().toArray()))
        .isFalse();
  }

  @Test
  void unsuitableLabelsAreErrors() {
    assertThatThrownBy(() -> label(LabelDerivation::regression, null, null))
        .hasMessageContaining("NULL in every row");
    assertThatThrownBy(() -> label(LabelDerivation::regression, "sun"))
        .hasMessageContaining("a regression needs numbers");
    assertThatThrownBy(() -> label(values -> values.classes(0, ""), 0.5, 1.0))
        .hasMessageContaining("fractions");
    assertThatThrownBy(() -> label(values -> values.classes(0, ""), "a", "a"))
        .hasMessageContaining("only the class a");
    assertThatThrownBy(() -> label(values -> values.classes(2, "num_class"), 0, 1, 2))
        .hasMessageContaining("3 classes (0, 1, 2), but num_class needs 2");
  }
}
