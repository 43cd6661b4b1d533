package dev.signalbox.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Inputs from which the fuzzer starts: each feature of a syntax once. */
final class TextSeeds {
  private TextSeeds() {}

  private static List<byte[]> of(String... texts) {
    return Stream.of(texts).map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
  }

  static List<byte[]> conditions() {
    return of(
        "tasks.t.rows > 40000 && params.a == \"full\"\nfull",
        "!(params.a <= -1.5) || vars.b != 'x'\n2.5E7",
        "params.a >= params.a\n1e999999999",
        "params.a < '2026-01-31T00:00:00Z'\n2026-01-30 23:00:00+01:00",
        "params.a == true\nTrue");
  }

  static List<byte[]> cronRules() {
    return of(
        "*/15 2 * * *",
        "0,30 1-5/2 1,15 JAN-MAR MON-FRI",
        "30 0 2 L * ?",
        "0 0 15W * *",
        "0 0 * * 5#3",
        "0 22-2 * * 7L",
        "0 0 29 2 *",
        "@daily");
  }

  static List<byte[]> crontabs() {
    return of(
        "# nightly\nMAILTO=\"a@b\"\nCRON_TZ=Asia/Tokyo\n0 3 * * 1-5 ann ~/a.sh \\% 'b' %in%put\n",
        "SHELL = /bin/bash\r\nPATH=$HOME/bin\r\n@reboot x\r\n-*/5 1~3 * jan sun cd /a && b $X\r\n");
  }

  static List<byte[]> extendedStatements() {
    return of(
        "select 1 TO TRAIN xgboost.gbtree WITH eta=.1, objective=\"multi:softprob\" LABEL y INTO m",
        "select 1 TO TRAIN DNNClassifier WITH model.hidden_units=[4, 2] /* c */ COLUMN `a b`,"
            + " EMBEDDING(CATEGORY_ID(SPARSE(c, 9, \",\"), 9), 2), BUCKET(d, [-1, 2e1]),"
            + " CROSS([a, b], 5), DENSE(e, [2, 3]) LABEL 'y' USING o INTO m; SHOW TRAIN m;",
        "from t TO PREDICT a.b.c USING m; from t TO EVALUATE m WITH validation.metrics='AUC' INTO e",
        "select 1 TO EXPLAIN m WITH summary.sort=True, summary.alpha=1 USING TreeExplainer INTO t",
        "select 1 TO RUN a/b:1 CMD \"x\\\"\", 'y' INTO t, u",
        "select 1 TO MAXIMIZE SUM((a-b)*x) CONSTRAINT SUM(x/2) <= c GROUP BY g, -x >= 0 WITH"
            + " variables=\"x(g,h)\", var_type=\"Integers\" USING glpk INTO t");
  }

  static List<byte[]> sqlPrograms() {
    return of(
        "select 'a''b;', \"c;\", `d;`, [e;], E'\\';' -- f;\n; /* g /* h; */ */ # i;\r\nselect 2",
        "create function f() returns int as $x$ select 1; $x$; do $$ begin end $$;",
        "create function f() begin atomic select case when a then 1 end; end; select 1;",
        "create trigger t after insert on a begin update b set c = 1; end; select 1;",
        "DELIMITER //\ncreate procedure p() l: begin if a then select 1; end if; end l//\nDELIMITER ;",
        "/*!40101 SET a=1 */; /*M! select 1 */;",
        "\\restrict abc\nCOPY t (a) FROM stdin;\n1\t;\n\\.\nselect 1;",
        "select * from t TO TRAIN m WITH a = \"\\\"\" LABEL b INTO c; show train c;");
  }
}
