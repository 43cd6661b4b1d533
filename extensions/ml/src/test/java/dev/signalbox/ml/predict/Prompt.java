package dev.signalbox.ml.predict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.CopySpec;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.sql.child.SqlChild;
import dev.signalbox.sql.child.SqlChild.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A session of the SQL process, which keeps its connection after a statement fails. */
final class Prompt implements AutoCloseable {
  final SqlChild child;

  Prompt(SqlChild.Setup setup) throws IOException {
    child = setup.session();
  }

  Result ask(String statement) {
    try {
      return child.ask(statement);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void run(String... statements) {
    for (String statement : statements) {
      result(statement);
    }
  }

  Result result(String statement) {
    Result result = ask(statement);
    assertThat(result.ends().getLast().error()).as(statement).isEmpty();
    return result;
  }

  String error(String statement) {
    return ask(statement).ends().getLast().error();
  }

  List<List<Value>> values(String query) {
    Result result = result(query);
    return result.rows(result.ends().getLast().statement());
  }

  List<String> rows(String query) {
    return text(values(query));
  }

  List<String> versions(String model) {
    return values("SHOW TRAIN " + model + " VERSIONS").stream()
        .map(row -> text(row.getFirst()))
        .toList();
  }

  List<String> columns(String query) {
    return result(query).all(Frame.Head.class).getFirst().columns().stream()
        .map(Frame.Column::name)
        .toList();
  }

  /** Each row as its values with spaces between them. */
  static List<String> text(List<List<Value>> rows) {
    return rows.stream()
        .map(row -> row.stream().map(Prompt::text).collect(Collectors.joining(" ")))
        .toList();
  }

  static String text(Value value) {
    return switch (value) {
      case Value.Int(long number) -> Long.toString(number);
      case Value.Real(double number) -> Double.toString(number);
      case Value.Bool(boolean truth) -> Boolean.toString(truth);
      case Value.Text text -> text.value();
      case Value.Bytes bytes -> HexFormat.of().formatHex(bytes.value());
      case Value.Array array -> array.values().stream().map(Prompt::text).toList().toString();
      case Value.Null _ -> "NULL";
    };
  }

  /** Creates {@code n} (i from 0 to 99), {@code points}, and a model that says if x is below 50. */
  void createSizes() {
    run(
        "create table digits (d integer)",
        "insert into digits values (0), (1), (2), (3), (4), (5), (6), (7), (8), (9)",
        "create table n as select 10 * a.d + b.d as i from digits a, digits b",
        "create table points as select i as x,"
            + " case when i < 50 then 'small' else 'large, \"é\"' end as size from n",
        "select * from points TO TRAIN xgboost.gbtree WITH objective = \"binary:logistic\""
            + " LABEL size INTO sqlflow_models.sizes");
  }

  void kill() throws InterruptedException {
    child.process.destroyForcibly().waitFor();
  }

  @Override
  public void close() throws IOException {
    child.process.getOutputStream().close();
    child.process.onExit().join();
  }

  /**
   * A setup for run r-7 that queries {@code source} and writes models and results to {@code store}.
   */
  static SqlChild.Setup storingIn(SqlChild.Setup store, SqlChild.Setup source) {
    Map<String, String> settings = new HashMap<>(source.env());
    settings.put("SIGNALBOX_RUN", "r-7");
    settings.put(
        CopyOrder.SETTING,
        new CopyOrder(CopySpec.ofModels(store.program().datasource()), "", store.env()).encode());
    return source.env(settings);
  }
}
