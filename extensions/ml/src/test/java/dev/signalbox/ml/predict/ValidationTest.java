package dev.signalbox.ml.predict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.signalbox.sql.child.SqlChild;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Splits, baselines, weights, thresholds and attributes that name columns, in one SQL process. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ValidationTest {
  private static final String PAYMENTS = "from payments";
  private static final String INCOMES = "from incomes";

  private Prompt sql;

  @BeforeAll
  void open(@TempDir Path dir) throws Exception {
    sql = new Prompt(SqlChild.Setup.in(dir));
    // x has 10 values. Rows with 0 are always fraud, and so are a fifth of those with 1 to 3.
    sql.run(
        "create table payments as select i % 10 as x, if(x = 0 or (x < 4 and i // 10 % 5 = 0), 'fraud', 'ok') as y from range(1000) r(i)",
        "create table incomes as select ['a', 'b', 'c'][1 + i % 3] as city, i as income, -1.0 * i * (1 + i % 3) as y from range(300) r(i)");
  }

  @AfterAll
  void close() throws Exception {
    sql.close();
  }

  /** Trains the model m, and returns the log. */
  private String train(String query, String attributes) {
    return log(
        query
            + " TO TRAIN xgboost.gbtree WITH nthread = 1, "
            + attributes
            + " LABEL y INTO m KEEP 1 VERSIONS");
  }

  private String log(String statement) {
    String before = sql.result("select 1").stderr();
    String after = sql.result(statement).stderr();
    return after.startsWith(before) ? after.substring(before.length()) : after;
  }

  private double number(String statement, String column) {
    return Double.parseDouble(
        Prompt.text(sql.values(statement).getFirst().get(sql.columns(statement).indexOf(column))));
  }

  private List<String> predictions(String query) {
    return sql.rows(query + " TO PREDICT guess USING m");
  }

  @Test
  void metricsDescribeTheRarerClassBesideTheBaseline() {
    sql.run("drop table if exists m");
    assertThat(train(PAYMENTS, "seed = 0"))
        .contains(
            "'fraud' (160 rows), 'ok' (840 rows)",
            "positive class is 'fraud'",
            "Baseline (always ok)",
            "Confusion matrix")
        .doesNotContain("Warning");
    String evaluate = "from payments TO EVALUATE m WITH validation.metrics = 'Recall,Accuracy'";
    assertThat(number(evaluate, "Recall")).isEqualTo(100 / 160.0);
    assertThat(number(evaluate, "baseline_Accuracy")).isEqualTo(0.84);
    assertThat(number(evaluate, "baseline_loss"))
        .isCloseTo(-0.16 * Math.log(0.16) - 0.84 * Math.log(0.84), within(1e-6));
    assertThat(number(evaluate + ", validation.positive_class = ok", "Recall")).isEqualTo(1);
    assertThat(number(evaluate + ", validation.threshold = 0.1", "Recall")).isEqualTo(1);
    assertThat(
            sql.rows(
                evaluate + ", validation.confusion_matrix = True, validation.weight_column = x"))
        .containsExactly("fraud fraud 0.0", "fraud ok 120.0", "ok fraud 0.0", "ok ok 4380.0");
  }

  @Test
  void yesAndTrueArePositiveEvenIfTheyAreCommon() {
    assertThat(train("select x, if(y = 'ok', 'Yes', 'no') as y from payments", "seed = 0"))
        .contains("positive class is 'Yes'");
    String truths = "select x, y = 'ok' as y from payments";
    assertThat(train(truths, "seed = 0")).contains("positive class is 'true'");
    assertThat(train(truths, "model.positive_class = False")).contains("positive class is 'false'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "model.threshold = 0.1",
        "model.class_weights = ['fraud' = 10]",
        "model.positive_class = fraud, scale_pos_weight = 10"
      })
  void aThresholdOrAClassWeightFindsMoreFrauds(String attributes) {
    train(PAYMENTS, attributes);
    assertThat(predictions("select unnest([2, 7]) as x")).containsExactly("2 fraud", "7 ok");
    assertThat(sql.rows("select 2 as x TO PREDICT y WITH predict.threshold = 0.9 USING m"))
        .containsExactly("2 ok");
  }

  @ParameterizedTest
  @ValueSource(strings = {"xgboost.gbtree", "LinearRegressor", "BoostedTreesRegressor"})
  void rowWeightsShiftTheMeanAndAreNotAFeature(String estimator) {
    sql.run(
        "select 1 as x, [0, 10.0, 999][1 + i % 3] as y, [100, 900, 0][1 + i % 3] as w from range(300) r(i) TO TRAIN "
            + estimator
            + " WITH model.weight_column = W LABEL y INTO m");
    assertThat(number("select 1 as x TO PREDICT y USING m", "y")).isCloseTo(9, within(0.2));
    assertThat(number("select 1 as x, 0 as y TO EVALUATE m", "baseline_loss")).isEqualTo(81);
  }

  @Test
  void theSplitDependsOnTheSeedAndNotOnOrder() {
    train(INCOMES, "seed = 0");
    double baseline = number("SHOW TRAIN m", "baseline-loss");
    train("select y, income as INCOME, city from incomes order by hash(income)", "seed = 0");
    assertThat(number("SHOW TRAIN m", "baseline-loss")).isCloseTo(baseline, within(1e-3));
    train(INCOMES, "validation.seed = 1");
    assertThat(number("SHOW TRAIN m", "baseline-loss")).isNotCloseTo(baseline, within(1.0));
  }

  @Test
  void theStoredModelLearnsFromAllRowsUnlessThereAreMany() {
    assertThat(train(INCOMES, "subsample = 0.5, validation.fraction = 0"))
        .contains("not validated");
    List<String> whole = predictions(INCOMES);
    train(INCOMES, "subsample = 0.5");
    assertThat(predictions(INCOMES)).isEqualTo(whole);
    assertThat(train("select i % 2 as x, x as y from range(110000) r(i)", "max_depth = 1"))
        .contains("has not learned from the held-out rows");
    assertThat(number("SHOW TRAIN m", "Rows")).isCloseTo(100_000, within(400.0));
  }

  @Test
  void aTimeColumnHoldsOutTheLatestRows() {
    train("from incomes where income < 240", "seed = 0");
    List<String> early = predictions(INCOMES);
    double loss = number("from incomes where income >= 240 TO EVALUATE m", "loss");
    assertThat(
            train(
                "select *, date '2020-01-01' + (income // 10)::int as day from incomes order by day desc",
                "validation.time_column = day, validation.fraction = 0.19, validation.refit = False"))
        .contains("Holding out 60 of 300");
    assertThat(predictions(INCOMES)).isEqualTo(early);
    assertThat(number("SHOW TRAIN m", "validation-loss")).isCloseTo(loss, within(1e-3));
  }

  @Test
  void aModelOfNoiseGetsAWarningAndStopsEarly() {
    String noise = "select i, sin(i * i) as y from range(500) r(i)";
    String deep = "eta = 1, max_depth = 20, train.num_boost_round = ";
    assertThat(train(noise, deep + "30, train.early_stopping_rounds = 2"))
        .contains("does not beat the baseline in loss", "that of round 1,");
    List<String> stopped = predictions(noise);
    train(noise, deep + "1");
    assertThat(predictions(noise)).isEqualTo(stopped);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "monotone_constraints = [INCOME=1]",
        "monotone_constraints = [0, 0, 0, 1]",
        "colsample_bytree = 0.5, feature_weights = [income = 0]"
      })
  void attributeBindsToTheRightColumnAfterACategoricalOne(String attributes) {
    train(INCOMES, attributes);
    assertThat(rise("a")).isGreaterThanOrEqualTo(0);
  }

  private double rise(String city) {
    String predict = " as income, '" + city + "' as city TO PREDICT y USING m";
    return number("select 290" + predict, "y") - number("select 10" + predict, "y");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[[city], [income]]", "'[[0, 1, 2], [3]]'"})
  void columnsInDifferentGroupsDoNotInteract(String groups) {
    train(INCOMES, "interaction_constraints = " + groups);
    assertThat(rise("a")).isNegative().isCloseTo(rise("c"), within(0.01));
  }

  @Test
  void aMonotoneConstraintIsAboutThePositiveClass() {
    train(PAYMENTS, "monotone_constraints = [x=-1]");
    assertThat(predictions("select 0 as x")).containsExactly("0 fraud");
  }

  @Test
  void boostedTreesAreXgboostWithTensorFlowsAttributes() {
    String probabilities =
        "from range(10) r(x) TO PREDICT y WITH predict.probabilities = True USING m";
    train(PAYMENTS, "train.num_boost_round = 7, eta = 0.1, max_depth = 1, lambda = 5, alpha = 2");
    List<String> expected = sql.rows(probabilities);
    sql.run(
        "from payments TO TRAIN BoostedTreesClassifier WITH model.n_classes = 2, model.n_batches_per_layer = 1, model.center_bias = True, train.epoch = 10, model.n_trees = 7, model.max_depth = 1, model.l2_regularization = 5, model.l1_regularization = 2 LABEL y INTO m",
        "from payments TO EXPLAIN m USING TreeExplainer");
    assertThat(sql.rows(probabilities)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          incomes  | monotone_constraints = [0, 1]          | do not clearly match the 4 features
          incomes  | monotone_constraints = [1, 0, 0, 0] COLUMN income | do not clearly match
          incomes  | interaction_constraints = "[[0], [1, 2, 3]]" COLUMN income | do not clearly match
          incomes  | monotone_constraints = [incom = 1]     | "incom", which is not a feature
          incomes  | monotone_constraints = [city = 1]      | categories have no order
          incomes  | monotone_constraints = [income = 0.5]  | only 1, 0 and -1
          incomes  | monotone_constraints = [0, income = 1] | needs a name for each number
          incomes  | interaction_constraints = "[[0], [1]]" | do not clearly match
          incomes  | interaction_constraints = "[[0], [1"   | must be a list of lists
          incomes  | feature_weights = [income = 2]         | has no effect
          incomes  | model.threshold = 0.2                  | needs a classifier with two classes
          incomes  | model.weight_column = city             | a weight must be a number
          incomes  | validation.time_column = city          | a time must be a date
          payments | model.positive_class = frod            | the classes of "y" are fraud, ok
          payments | model.class_weights = [ok = 1, OK = 2] | twice
          payments | validation.seed = 1, validation.select = "from payments" | cannot be combined
          payments, (select 1 as t) | validation.time_column = t | cannot split these rows
          """)
  void aWrongAttributeIsRejected(String table, String attributes, String message) {
    assertThat(
            sql.error(
                "from "
                    + table
                    + " TO TRAIN xgboost.gbtree WITH "
                    + attributes
                    + " LABEL y INTO m"))
        .contains(message);
  }

  @Test
  void warnsAboutASplitOrChangedPositiveClassWhenContinuingAModel() {
    train(PAYMENTS, "seed = 0");
    assertThat(
            log(
                PAYMENTS
                    + " TO TRAIN xgboost.gbtree WITH nthread = 1, validation.fraction = 0.2 LABEL y USING m INTO m"))
        .contains("metrics are too good")
        .doesNotContain("previous version");
    assertThat(train(PAYMENTS + " where x < 2", "seed = 0"))
        .contains("'ok', unlike in the previous version");
  }

  @Test
  void anEvaluationTableHasTheBaselineOnlyOnRequest() {
    train(PAYMENTS, "seed = 0");
    assertThat(log("from payments TO EVALUATE m INTO quality")).contains("Baseline");
    assertThat(sql.columns("from quality")).hasSize(2);
    sql.run("from payments TO EVALUATE m WITH validation.baseline = True INTO quality");
    assertThat(sql.columns("from quality")).hasSize(4);
  }

  @Test
  void strayValueDoesNotTurnRegressionIntoClassification() {
    assertThat(
            sql.error(
                "select city, if(income = 5, 'n/a', y::text) as y from incomes TO TRAIN xgboost.gbtree WITH nthread = 1, train.num_boost_round = 1 LABEL y INTO odd"))
        .contains("label \"y\"", "n/a");
  }

  @Test
  void aRejectedTableOfClustersLeavesNoModel() {
    assertThat(
            sql.error(
                "select x from payments TO TRAIN KMeans WITH idx_table_name = incomes INTO centers"))
        .contains("SB-MODEL-409");
    assertThat(sql.error("SHOW TRAIN centers")).contains("SB-MODEL-404");
  }
}
