package dev.signalbox.sql.extended;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedStatement.Explain;
import dev.signalbox.sql.extended.ExtendedStatement.Optimize;
import dev.signalbox.sql.extended.ExtendedStatement.Run;
import dev.signalbox.sql.extended.ExtendedStatement.Train;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.Splitter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ParserTest {
  private static final String SELECT = "select * from days ";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          Train     | TO TRAIN DNNClassifier WITH model.n_classes = 4, model.hidden_units = [8, 4] COLUMN wind, rain LABEL sky INTO zoo.sky
          Train     | to train xgboost.gbtree with objective="reg:squarederror", train.num_boost_round=5 label "label" into m;
          Train     | TO TRAIN LinearRegressor LABEL label USING older INTO m
          Train     | TO TRAIN zoo.Clusters WITH model.warm=True, model.rate=1e-3 INTO m
          Train     | TO TRAIN a/b:v1/Net WITH x=[] COLUMN DENSE(hours, [4, 6], ",") FOR deep COLUMN * FOR wide LABEL y INTO m
          Train     | TO TRAIN N COLUMN EMBEDDING(SEQ_CATEGORY_ID(SPARSE(w, 9, COMMA), 9), 4, mean), BUCKET(t, [-1., .5]) INTO m
          Predict   | TO PREDICT db.forecast.sky USING zoo.sky
          Predict   | TO PREDICT forecast.sky WITH predict.batch_size = 16 USING m
          Evaluate  | TO EVALUATE m WITH validation.metrics = "Accuracy,AUC" LABEL sky INTO scores
          Evaluate  | TO EVALUATE m INTO scores
          Explain   | TO EXPLAIN m
          Explain   | TO EXPLAIN m WITH summary.plot_type=bar, summary.sort=True USING TreeExplainer INTO db.why
          Run       | TO RUN tools/smooth:v2.1
          Run       | TO RUN tools/smooth CMD "smooth.py", "--window=7" INTO a, db.b
          Optimize  | TO MINIMIZE SUM(x * cost) WITH variables="x(day)", var_type="Binary" INTO plan
          Optimize  | TO MAXIMIZE SUM(x) CONSTRAINT SUM(x) <= cap GROUP BY site, x >= 1 WITH variables="x(site,day)" USING glpk INTO plan
          """)
  void everyFormParses(String kind, String clauses) {
    ExtendedStatement statement = Parser.parse(SELECT + clauses);
    assertThat(statement.getClass().getSimpleName()).isEqualTo(kind);
    assertThat(statement.select()).isEqualTo(SELECT.strip());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "`my out.a b`",
        "`my out`.`a b`",
        "\"my out\".\"a b\"",
        "db.`my out`.`a b`",
        "`my out`.a"
      })
  void theQuotedPartsOfANameAreJoined(String name) {
    var predict =
        (ExtendedStatement.Predict) Parser.parse(SELECT + "TO PREDICT " + name + " USING m");
    assertThat(predict.target().text()).isEqualTo(name.replaceAll("[`\"]", ""));
  }

  @Test
  void clausesMayHaveCommentsAndEscapes() {
    String text =
        """
        with d as (select 'to train' as s) select * from d
        TO /* why */ TRAIN xgboost.gbtree-- trees
        WITH validation.select = "select \\"a;b\\", 'it''s \\d' from t", -- held out
             seed = -3
        COLUMN `wind speed`, "rain", cross([a, b], 10) LABEL sky USING old INTO zoo.new;
        """;
    Train train = (Train) Parser.parse(text);
    assertThat(train.estimator()).isEqualTo(new Name("xgboost.gbtree", text.indexOf("xgboost")));
    assertThat(Attributes.of(train).text("validation.select"))
        .isEqualTo("select \"a;b\", 'it''s \\d' from t");
    assertThat(show(train.attributes().getLast().value())).isEqualTo("-3");
    assertThat(train.columns().getFirst().columns().stream().map(ParserTest::show))
        .containsExactly("wind speed", "\"rain\"", "CROSS([a b] 10)");
    assertThat(train.startFrom().map(Name::text)).contains("old");
    assertThat(train.model().text()).isEqualTo("zoo.new");
  }

  @Test
  void mySqlHasHashComments() {
    String text = "show train # of last week\n zoo.m";
    var statement = Splitter.split(text, Dialect.MYSQL).statements().getFirst();
    assertThat(Parser.parse(text, statement, Dialect.MYSQL))
        .isEqualTo(new ExtendedStatement.ShowTrain(new Name("zoo.m", text.indexOf("zoo")), false));
  }

  @Test
  void anImageMayHaveARegistryAndADigest() {
    Run run = (Run) Parser.parse(SELECT + "TO RUN 10.0.0.1:5000/a-b@sha256:0f CMD 'x y', \"\"");
    assertThat(run.image().text()).isEqualTo("10.0.0.1:5000/a-b@sha256:0f");
    assertThat(run.command()).containsExactly("x y", "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a-b/c-d                    | ((a - (b / c)) - d)
          sum((price-cost)*x)        | SUM(((price - cost) * x))
          -a * -2 <= 1+2             | (((-a) * -2) <= (1 + 2))
          a <> 1 or b == 2 and not c | ((a != 1) OR ((b = 2) AND (NOTc)))
          """)
  void formulasHaveTheUsualPrecedence(String formula, String tree) {
    Optimize statement = (Optimize) Parser.parse(SELECT + "TO MAXIMIZE " + formula + " INTO t");
    assertThat(show(statement.objective())).isEqualTo(tree);
  }

  /** In each case, a caret marks the expected position of the error. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          410 | TO TRAIN xgboost.gbtree ^LABLE y INTO m | expected WITH, COLUMN, LABEL, USING or INTO, but found "LABLE". Did you mean "LABEL"?
          410 | TO TRAIN xgboost.gbtree LABEL y^ | expected USING or INTO, but the statement ends here.
          410 | TO TRAIN xgboost.gbtree LABEL y ^WITH eta=1 INTO m | Check the order of the clauses.
          410 | TO TRAIN xgboost.gbtree WITH eta=1 ^seed=2 LABEL y INTO m | Is a comma missing before it?
          410 | TO TRAIN xgboost.gbtree WITH eta=1, ^LABEL y INTO m | expected an attribute, but found "LABEL".
          410 | TO TRAIN xgboost.gbtree WITH eta=^1e999 LABEL y INTO m | the number is too large
          410 | TO TRAIN xgboost.gbtree COLUMN a, ^for LABEL y INTO m | put it in backticks
          410 | TO TRAIN ^xgboost.gbtree INTO m | needs a LABEL clause
          410 | TO TRAIN xgboost.gbtree COLUMN a FOR ^wide LABEL y INTO m | Remove the FOR clause
          410 | TO PREDICT ^forecast. USING m | a table and its new column
          410 | TO EXPLAIN m ^select 1 | Is a semicolon missing before it?
          410 | TO RUN image CMD ^a.py | expected an argument in quotes
          410 | TO RUN image CMD ^"a.py | is not closed
          410 | TO MAXIMIZE SUM(x) CONSTRAINT SUM(x) <= c GROUP BY g ^x <= 3 INTO t | Is a comma missing before it?
          410 | TO MAXIMIZE SUM(x ^INTO t | expected "," or ")"
          411 | TO EXPLAIN m WITH ^summary.plottype=bar | Did you mean "summary.plot_type"?
          411 | TO EXPLAIN m WITH ^max_display=3 | Did you mean "summary.max_display"?
          411 | TO EXPLAIN m WITH seed=1, ^SEED=1 | is set twice
          411 | TO EXPLAIN m WITH summary.plot_type=^"bat" | must be one of bar, dot. Did you mean "bar"?
          411 | TO EXPLAIN m WITH summary.alpha=^0 | must be a number above 0 and at most 1.
          411 | TO EXPLAIN m WITH summary.max_display=^2.5 | must be an integer from 1 to 200.
          411 | TO EXPLAIN m WITH summary.max_display=^"2" | Write numbers without quotes.
          411 | TO EXPLAIN m WITH summary.sort=^maybe | must be True or False.
          411 | TO TRAIN DNNClassifier WITH model.hidden_units=[4, ^0] LABEL y INTO m | model.hidden_units must be
          411 | TO TRAIN DNNClassifier WITH model.hidden_units=[4], ^max_depth=3 LABEL y INTO m | unknown attribute "max_depth"
          412 | TO TRAIN ^DNNClassifer LABEL y INTO m | Did you mean "DNNClassifier"?
          412 | TO TRAIN ^zoo.Transformer LABEL y INTO m | run its image with TO RUN
          412 | TO TRAIN xgboost.gbtree COLUMN INDICATOR(^CATEGORY_HSAH(a, 9)) LABEL y INTO m | Did you mean "CATEGORY_HASH"?
          412 | TO TRAIN xgboost.gbtree COLUMN ^numeric(a, 9) LABEL y INTO m | Did you mean "DENSE"?
          412 | TO TRAIN xgboost.gbtree COLUMN ^CATEGORY_ID(a) LABEL y INTO m | Write CATEGORY_ID(column, size
          412 | TO TRAIN xgboost.gbtree COLUMN DENSE(a, [2, ^0]) LABEL y INTO m | expected a positive integer
          412 | TO TRAIN xgboost.gbtree COLUMN BUCKET(a, [2, ^1]) LABEL y INTO m | expected increasing numbers
          412 | TO TRAIN xgboost.gbtree COLUMN CROSS(^[a], 9) LABEL y INTO m | at least two columns
          412 | TO TRAIN xgboost.gbtree COLUMN a ^+ 1 LABEL y INTO m | Compute other values in the SELECT
          412 | TO EXPLAIN m USING ^TreeExplaner | Did you mean "TreeExplainer"?
          """)
  void anErrorHasAPlaceAndAdvice(int code, String clauses, String message) {
    String marked = SELECT + clauses;
    ExtendedException error =
        catchThrowableOfType(
            ExtendedException.class, () -> Checker.check(Parser.parse(marked.replace("^", ""))));
    assertThat(error).hasMessageStartingWith("SB-SQL-" + code).hasMessageContaining(message);
    assertThat(error.offset()).isEqualTo(marked.indexOf('^'));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "delete from t",
        "insert into t select 1",
        "with a as (select 1) delete from t"
      })
  void onlyAQueryCanBeExtended(String sql) {
    assertThatThrownBy(() -> Parser.parse(sql + " TO EXPLAIN m"))
        .hasMessage("SB-SQL-410: TO EXPLAIN must follow a SELECT statement.");
  }

  @ParameterizedTest
  @CsvSource({
    "(, 100000, nested more than 32",
    "[, 100000, nested more than 32",
    "f(, 100000, nested more than 32",
    "'- ', 100000, nested more than 32",
    "x+, 100000, more than 500 operators",
    "x, 2000000, longer than 1048576"
  })
  void hugeInputIsRejected(String piece, int count, String message) {
    assertThatThrownBy(() -> Parser.parse(SELECT + "TO MAXIMIZE " + piece.repeat(count)))
        .isInstanceOf(ExtendedException.class)
        .hasMessageContaining(message);
  }

  @Test
  void attributesHaveDefaultsAndAnyCase() {
    Explain explain =
        (Explain) Parser.parse(SELECT + "TO EXPLAIN m WITH Summary.Plot_Type=BAR, summary.show=1");
    Attributes attributes = Attributes.of(explain);
    assertThat(attributes.text("summary.plot_type")).isEqualTo("bar");
    assertThat(attributes.integer("summary.max_display")).isEqualTo(20);
    assertThat(attributes.ignored()).containsExactly("summary.show");
  }

  private static String show(Expression expression) {
    return switch (expression) {
      case Expression.Numeral number -> AttributeSpec.plain(number.value());
      case Expression.Text text -> '"' + text.value() + '"';
      case Name name -> name.text();
      case Expression.ListOf list -> "[" + show(list.items()) + "]";
      case Expression.Call call -> call.function() + "(" + show(call.arguments()) + ")";
      case Expression.Unary unary -> "(" + unary.operator() + show(unary.operand()) + ")";
      case Expression.Binary binary ->
          "(" + show(binary.left()) + " " + binary.operator() + " " + show(binary.right()) + ")";
    };
  }

  private static String show(List<Expression> items) {
    return String.join(" ", items.stream().map(ParserTest::show).toList());
  }
}
