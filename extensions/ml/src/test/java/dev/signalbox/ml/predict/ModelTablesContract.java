package dev.signalbox.ml.predict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.SqlChild;
import dev.signalbox.sql.child.TestDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What PREDICT, EVALUATE and stored models do on every database. The tests share one session. */
@Tag("slow")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // JUnit calls open() first.
abstract class ModelTablesContract {
  static final String USING = " USING sqlflow_models.sizes";
  static final String LARGE = "large, \"é\"";

  Path dir;
  SqlChild.Setup setup;
  Prompt sql;

  abstract TestDatabase database();

  /** Creates the table {@code typed} with the columns x and others, and a row of NULLs. */
  abstract List<String> typedTable();

  /** A query for the name and declared type of each column of a table. */
  abstract String declaredTypes(String table);

  /** A SQL expression for a random number from 0 to 100. */
  abstract String random();

  /** A query for the names of all tables, and the temporary ones where the database lists them. */
  abstract String tableNames();

  /** Creates an empty database. */
  SqlChild.Setup create(Path directory) throws Exception {
    return database().create(directory);
  }

  @BeforeAll
  void open(@TempDir Path temporary) throws Exception {
    dir = temporary;
    setup = create(dir);
    sql = new Prompt(setup);
    sql.createSizes();
  }

  @AfterAll
  void close() throws Exception {
    if (sql != null) {
      sql.close();
    }
  }

  void assertNoWorkTables() {
    assertThat(sql.rows(tableNames()))
        .contains("points")
        .noneMatch(n -> n.startsWith("_signalbox"));
  }

  @Test
  void predictKeepsTheTypesAndValuesOfTheSelectedColumns() {
    typedTable().forEach(sql::run);
    sql.run("select * from typed TO PREDICT typed_result.size" + USING);

    List<String> types = sql.rows(declaredTypes("typed_result"));
    assertThat(types.subList(0, types.size() - 1)).isEqualTo(sql.rows(declaredTypes("typed")));
    List<String> source = sql.rows("select * from typed order by x");
    assertThat(sql.rows("select * from typed_result order by x"))
        .containsExactly(source.get(0) + " small", source.get(1) + " " + LARGE);
    assertThat(sql.rows("select * from typed order by x TO PREDICT size" + USING))
        .isEqualTo(sql.rows("select * from typed_result order by x"));
    sql.run("select * from typed TO EXPLAIN sqlflow_models.sizes INTO typed_shap");
    assertThat(sql.rows("select d from typed_shap order by shap_row"))
        .isEqualTo(sql.rows("select d from typed"));
    assertNoWorkTables();
  }

  @Test
  void eachPredictionBelongsToItsRowWhenTheQueryIsRandom() {
    sql.run("select " + random() + " as x from n a, n b TO PREDICT drawn.size" + USING);

    assertThat(sql.rows("select count(*) from drawn")).containsExactly("10000");
    assertThat(sql.rows("select distinct size from drawn where x < 49")).containsExactly("small");
    assertThat(sql.rows("select distinct size from drawn where x > 50")).containsExactly(LARGE);
  }

  @Test
  void withOverwriteThePredictionReplacesTheTableThatItsQueryReads() {
    sql.run(
        "create table own as select 7 as size, i as x from n",
        "select * from own where x in (1, 98, 99) order by x desc -- three\n TO PREDICT Own.Size"
                .replace("Own", database() == TestDatabase.MARIADB ? "own" : "Own")
            + USING
            + " OVERWRITE");

    assertThat(sql.rows("select * from own"))
        .containsExactly("99 " + LARGE, "98 " + LARGE, "1 small");
    assertThat(sql.columns("select * from own"))
        .containsExactly("x", database() == TestDatabase.POSTGRES ? "size" : "Size");
  }

  @Test
  void probabilitiesGetAColumnForEachClass() {
    sql.run("select 3 as x TO PREDICT chances.size WITH predict.probabilities = True" + USING);

    assertThat(sql.columns("select * from chances"))
        .containsExactly("x", "size", "size_" + LARGE, "size_small");
    List<Value> row = sql.values("select * from chances").getFirst();
    double small = ((Value.Real) row.get(3)).value();
    assertThat(small).isGreaterThan(0.9);
    assertThat(((Value.Real) row.get(2)).value() + small).isBetween(0.9999, 1.0001);
  }

  @Test
  void anEmptyQueryGivesAnEmptyTable() {
    sql.run("select * from points where x < 0 TO PREDICT nothing_found.guess" + USING);

    assertThat(sql.columns("select * from nothing_found")).containsExactly("x", "size", "guess");
    assertThat(sql.rows("select * from nothing_found")).isEmpty();
  }

  @Test
  void aFailureLeavesThePreviousTable() {
    sql.run("select 1 as x TO PREDICT previous.size" + USING);

    assertThat(sql.error("select 'tall' as x TO PREDICT previous.size" + USING)).contains("tall");
    assertThat(sql.error("select 1 as y TO PREDICT previous.size" + USING))
        .contains("no column \"x\"")
        .doesNotContain("_signalbox");
    assertThat(sql.error("select x from no_table TO PREDICT previous.size" + USING))
        .contains("no_table");

    assertThat(sql.rows("select * from previous")).containsExactly("1 small");
    assertNoWorkTables();
    sql.run("select 2 as x TO PREDICT previous.size" + USING);
    assertThat(sql.rows("select * from previous")).containsExactly("2 small");
  }

  @Test
  void aViewShowsTheNewRows() {
    sql.run(
        "select 1 as x TO PREDICT viewed.size" + USING,
        "create view shown as select size from viewed",
        "select 99 as x TO PREDICT viewed.size" + USING);

    assertThat(sql.rows("select * from shown")).containsExactly(LARGE);
    assertThat(sql.error("select 1 as x TO PREDICT shown.size" + USING))
        .contains("SB-MODEL-409", "is not a table");
  }

  @Test
  void theQuerySeesTemporaryTables() {
    sql.run(
        "create temporary table recent as select 60 as x",
        "with q as (select * from recent) select * from q TO PREDICT from_temporary.size" + USING);

    assertThat(sql.rows("select * from from_temporary")).containsExactly("60 " + LARGE);
  }

  @Test
  void theProgramsTransactionIncludesTheResultOrRejectsIt() {
    sql.run(
        "select 1 as x TO PREDICT undone.size" + USING, "begin", "insert into digits values (77)");
    String error = sql.error("select 99 as x TO PREDICT undone.size" + USING);
    List<String> inside = sql.rows("select x from undone");
    sql.run("rollback");

    boolean rejects = database() == TestDatabase.MARIADB;
    assertThat(error).matches(rejects ? "SB-MODEL-425.*" : "");
    assertThat(inside).containsExactly(rejects ? "1" : "99");
    assertThat(sql.rows("select x from undone")).containsExactly("1");
    assertThat(sql.rows("select * from digits where d = 77")).isEmpty();
  }

  @Test
  void aFailureInATransactionKeepsItsEarlierChanges() {
    sql.run("begin", "create table earlier as select 5 as x");
    assertThat(sql.error("select 'tall' as x TO PREDICT earlier.size" + USING)).contains("tall");
    sql.run("commit");

    assertThat(sql.rows("select * from earlier")).containsExactly("5");
    assertNoWorkTables();
  }

  @Test
  void modelsAndOtherTablesNeverReplaceEachOther() {
    // The query is invalid too, so this error proves that the target is checked first.
    assertThat(sql.error("select * from no_table TO TRAIN xgboost.gbtree LABEL x INTO points"))
        .contains("SB-MODEL-409", "holds no model");
    assertThat(sql.error("select * from no_table TO TRAIN xgboost.gbtree LABEL x INTO typo.m"))
        .contains("SB-MODEL-409", "schema that does not exist");
    assertThat(sql.error("select 1 as x TO PREDICT sqlflow_models.sizes.size" + USING))
        .contains("SB-MODEL-409", "is a model");
    assertThat(sql.error("SHOW TRAIN points")).contains("SB-MODEL-415");
    assertThat(sql.error("SHOW TRAIN typo.m")).contains("SB-MODEL-404");
    assertThat(sql.rows("select count(*) from points")).containsExactly("100");
  }

  @Test
  void showTrainGivesTheStatementAndTheMetrics() {
    String show = "SHOW TRAIN sqlflow_models.sizes";

    assertThat(sql.columns(show))
        .startsWith("Model", "Train Statement", "Estimator", "Rows")
        .anyMatch(name -> name.startsWith("train-"));
    assertThat(sql.rows(show).getFirst())
        .startsWith("sqlflow_models.sizes select * from points TO TRAIN")
        .contains(" xgboost.gbtree 100 0.");
  }

  @Test
  void aLargeModelIsStoredInChunksAndDamageIsDetected() {
    sql.run(
        "select a.i as x, b.i as y, "
            + random()
            + " as z from n a, n b TO TRAIN xgboost.gbtree"
            + " WITH max_depth = 14, train.num_boost_round = 25 LABEL z INTO big",
        "SHOW TRAIN big");
    assertThat(sql.rows("select chunk from big where part = 'parameters'")).contains("2");

    sql.run("delete from big where chunk = 1");
    assertThat(sql.error("SHOW TRAIN big")).contains("SB-MODEL-415", "checksums");
    sql.run("update big set data = '?' where chunk = 2");
    assertThat(sql.error("SHOW TRAIN big")).contains("SB-MODEL-415", "Base64");
    sql.run("update big set signalbox_model_format = 2");
    assertThat(sql.error("SHOW TRAIN big")).contains("SB-MODEL-415", "Upgrade");
    sql.run(
        "select x, x as y from points TO TRAIN xgboost.gbtree LABEL y INTO big", "SHOW TRAIN big");
  }

  @Test
  void evaluateWritesOneRowOfMetrics() {
    String rows = "select x, case when x < 60 then 'small' else size end as truth from points";
    sql.run(
        rows
            + " TO EVALUATE sqlflow_models.sizes WITH validation.metrics = \"Accuracy,AUC\""
            + " LABEL truth INTO quality");

    assertThat(String.join(" ", sql.columns("select * from quality")))
        .isEqualToIgnoringCase("loss accuracy auc");
    assertThat(sql.rows("select accuracy from quality")).containsExactly("0.9");
    assertThat(
            sql.error(
                "select * from points where x < 0 TO EVALUATE sqlflow_models.sizes LABEL size INTO quality"))
        .contains("SB-MODEL-422", "no rows");
    assertThat(sql.rows("select accuracy from quality")).containsExactly("0.9");
  }

  @Test
  void halfAMillionRowsPassThroughASmallHeap() throws Exception {
    SqlChild.Setup own = create(Files.createDirectory(dir.resolve("many")));
    try (Prompt prompt = new Prompt(own)) {
      prompt.createSizes();
    }
    SqlChild.Result result =
        own.run(
            """
            select a.i as x from n a, n b, n c where c.i < 50
            TO PREDICT many.size USING sqlflow_models.sizes;
            select * from many TO EVALUATE sqlflow_models.sizes LABEL size INTO quality;
            select count(*), min(accuracy) from many, quality where (x < 50) = (size = 'small');
            """,
            "-Xmx32m",
            "-Dsignalbox.sql.memory=64MiB");

    assertThat(result.exitCode()).as(result.stderr()).isZero();
    assertThat(Prompt.text(result.rows(3))).containsExactly("500000 1.0");
  }

  @Test
  void noStatementReplacesAUserTable() {
    sql.run("create table customers as select i as id, i as x from n");
    for (String clause :
        List.of(
            "TO PREDICT customers.size" + USING,
            "TO EVALUATE sqlflow_models.sizes INTO customers",
            "TO EXPLAIN sqlflow_models.sizes INTO customers",
            "TO EXPLAIN sqlflow_models.sizes USING XGBoostExplainer INTO customers",
            "TO MINIMIZE sum(v) WITH variables=\"v(x)\", var_type=\"Binary\" INTO customers")) {
      assertThat(sql.error("select * from points " + clause))
          .as(clause)
          .contains("SB-MODEL-409", "is not the result", "OVERWRITE");
    }
    assertThat(sql.rows("select count(id) from customers")).containsExactly("100");
    sql.run(
        "select * from points TO EVALUATE sqlflow_models.sizes INTO customers OVERWRITE",
        "drop table customers",
        "select 1 as x TO PREDICT customers.size" + USING,
        "drop table customers",
        "create table customers as select 1 as id");
    assertThat(sql.error("select 1 as x TO PREDICT customers.size" + USING))
        .contains("is not the result");
    assertNoWorkTables();
  }

  @Test
  void noStatementReplacesAResultThatItsQueryReads() {
    String clause = " TO PREDICT scored.size" + USING;
    sql.run(
        "select x from points" + clause,
        "create view inner_view as select * from scored",
        "create view outer_view as select v.x from digits d join inner_view v on d.d = v.x");
    String qualified =
        switch (database()) {
          case MARIADB -> sql.rows("select database()").getFirst() + ".`scored`";
          case POSTGRES -> "PUBLIC.\"scored\"";
          default -> "Main.\"SCORED\"";
        };
    for (String from :
        List.of("scored", qualified, "outer_view", "digits, (select * from scored) s")) {
      assertThat(sql.error("select x from " + from + " where x < 0" + clause))
          .as(from)
          .contains("SB-MODEL-409", "own query");
    }
    assertThat(sql.rows("select count(*) from scored")).containsExactly("100");
    sql.run(
        "with scored as (select x, x as scored from points scored) select x from scored" + clause);
  }

  @Test
  void anUnmarkedResultOfAnEarlierReleaseIsReplacedAndKeptInACopy() {
    List<String> clauses =
        List.of(
            "TO PREDICT %s.guess" + USING,
            "TO EVALUATE sqlflow_models.sizes INTO %s",
            "TO EXPLAIN sqlflow_models.sizes INTO %s",
            "TO MINIMIZE sum(v) WITH variables=\"v(x)\", var_type=\"NonNegativeReals\" INTO %s");
    for (String clause : clauses) {
      String statement = "select * from points " + clause;
      // Imitates a result table of an old release, which has no marker comment. The marker includes
      // a hash of the table's name, so renaming invalidates it.
      sql.run(statement.formatted("fresh"), "alter table fresh rename to unmarked");
      List<String> before = sql.rows("select * from unmarked");
      assertThat(sql.result(statement.formatted("unmarked")).stderr()).contains("earlier release");
      int number = clauses.indexOf(clause) + 1;
      assertThat(
              sql.rows(
                  "select * from signalbox_backup" + (number == 1 ? "" : number) + "_unmarked"))
          .isEqualTo(before);
      sql.run("select 1 as x TO PREDICT unmarked.other" + USING, "drop table unmarked");
    }
  }

  @Test
  void overwritingATableOnceLeavesItProtected() {
    sql.run(
        "create table rated as select * from points",
        "select * from rated TO PREDICT rated.guess" + USING + " OVERWRITE");
    assertThat(sql.error("select 1 as x TO PREDICT rated.guess" + USING)).contains("SB-MODEL-409");
  }

  @Test
  void anUnmarkedResultMayHaveGainedAColumn() {
    String predict = "select x from points TO PREDICT %s.guess" + USING;
    sql.run(
        predict.formatted("narrow"),
        "alter table narrow rename to wide",
        "alter table wide add column note text");
    assertThat(sql.result(predict.formatted("wide")).stderr()).contains("signalbox_backup_wide");
  }

  @Test
  void aTableOfLabelsIsNotTakenForAnUnmarkedResult() {
    sql.run(
        "create table partly as select x, nullif(size, 'small') as size from points",
        "create table keyed (x integer primary key, size text)",
        "insert into keyed select * from points");
    for (String table : List.of("points", "partly", "keyed")) {
      assertThat(sql.error("select 1 as x TO PREDICT " + table + ".size" + USING))
          .as(table)
          .contains("is not the result");
    }
  }

  @Test
  void predictAndEvaluateReturnRowsWithoutATable() {
    assertThat(
            sql.rows(
                "select size, x from points where x in (1, 99) order by x desc TO PREDICT size"
                    + USING))
        .containsExactly("99 " + LARGE, "1 small");
    assertThat(sql.rows("select x from points where x < 0 TO PREDICT size" + USING)).isEmpty();
    assertThat(sql.rows("select " + random() + " as x from n a, n b TO PREDICT size" + USING))
        .hasSize(10_000)
        .noneMatch(row -> row.matches("[6-9]\\d\\S* small|[1-3]\\d\\S* large.*"));
    assertThat(sql.values("select * from points TO EVALUATE sqlflow_models.sizes").getFirst())
        .element(1)
        .isEqualTo(new Value.Real(1));
  }

  /** Trains a model that predicts the class with this number where x is 1. */
  static String constantModel(int answer, String into) {
    return "select x, case when x < 50 then 'c%d' else 'other' end as y from points TO TRAIN xgboost.gbtree LABEL y INTO %s"
        .formatted(answer, into);
  }

  @Test
  void trainingAddsAVersionUpToTheModelsLimit() {
    sql.run(
        constantModel(1, "grown KEEP 3 VERSIONS"),
        constantModel(2, "grown"),
        constantModel(3, "grown"),
        constantModel(4, "grown"));
    assertThat(sql.versions("grown")).containsExactly("2", "3", "4");
    for (int version = 2; version <= 4; version++) {
      assertThat(sql.rows("select 1 as x TO PREDICT y USING grown@" + version))
          .containsExactly("1 c" + version);
      assertThat(sql.rows("SHOW TRAIN grown@" + version).getFirst())
          .contains(constantModel(version, "grown"));
    }
    assertThat(sql.rows("select 1 as x TO PREDICT y USING grown")).containsExactly("1 c4");
    assertThat(sql.rows("select chunk from grown where part = 'parameters'")).containsExactly("0");
    assertThat(sql.error("SHOW TRAIN grown@1")).contains("SB-MODEL-404", "oldest is 2");
    assertThat(sql.error(constantModel(5, "grown@2"))).contains("names a version");
    sql.run("delete from grown where part = 'v2.parameters'");
    assertThat(sql.error("SHOW TRAIN grown@2")).contains("checksums");
    sql.run(constantModel(5, "grown KEEP 1 VERSION"));
    assertThat(sql.versions("grown")).containsExactly("5");
  }

  @Test
  void modelsAndResultsCanComeFromAnotherDataSource() throws Exception {
    Path other = dir.resolve("other.sqlite");
    String program =
        """
    create table t as with recursive r(x) as (select 0 union all select x + 1 from r where x < 99) select 'k' || x as id, x, x / 50 as y from r;
    select x, y from t TO TRAIN xgboost.gbtree LABEL y INTO visitor;
    select id, x from t TO PREDICT visited.y USING visitor;
    select id, x from t where x = 99 TO PREDICT visited.y USING visitor;
    select name from sqlite_master;
    select x from t TO PREDICT digits.y USING visitor;
    """;
    SqlChild.Result result =
        Prompt.storingIn(setup, SqlChild.Setup.in(dir).datasource("sqlite:" + other)).run(program);
    assertThat(result.stderr()).contains("statement 6 failed", "is not the result");
    assertThat(Prompt.text(result.rows(5))).containsExactly("t");
    assertThat(sql.rows("select id, x from visited where y > 0.9")).containsExactly("k99 99");
    assertThat(sql.rows("SHOW TRAIN visitor").getFirst()).endsWith(" r-7");
  }
}
