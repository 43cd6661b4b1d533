package dev.signalbox.ml.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.SqlChild;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Models that users have stored must keep their predictions. Never record {@code format-1.csv}
 * again: a new format gets a new file.
 */
@Tag("slow")
class FrozenModelsTest {
  private static final String PROGRAM =
      """
      create table trees as select * exclude (model) from 'format-1.csv' where model = 'trees';
      create table net as select * exclude (model) from 'format-1.csv' where model = 'net';
      create table days as
      select *, month(date) as month, [temp_max, temp_min] as temps from (values
        (date '2012-01-01', 0.0, 12.8, 5.0, 4.7, 'drizzle'),
        (date '2012-07-01', 0.0, 20.0, 12.2, 2.3, 'rain'),
        (date '2013-01-01', 0.0, 5.0, -2.8, 2.7, 'sun')
      ) t(date, precipitation, temp_max, temp_min, wind, weather);
      select * from days TO PREDICT a.high USING trees;
      select * from a TO PREDICT b.sky WITH predict.probabilities = True USING net;
      select sky, high, sky_rain from b order by date;
      SHOW TRAIN net;
      select wind, temp_max from days TO TRAIN xgboost.gbtree LABEL temp_max INTO trees;
      select * from days order by date TO PREDICT high USING trees@1;
      SHOW TRAIN trees VERSIONS;
      """;

  @Test
  void modelsOfFormatOnePredictAsWhenTheyWereStored(@TempDir Path dir) throws Exception {
    try (InputStream fixture = getClass().getResourceAsStream("format-1.csv")) {
      Files.copy(Objects.requireNonNull(fixture), dir.resolve("format-1.csv"));
    }

    SqlChild.Result result = SqlChild.Setup.in(dir).run(PROGRAM);

    assertThat(result.exitCode()).as(result.stderr()).isZero();
    List<List<Value>> rows = result.rows(6);
    assertThat(rows).extracting(List::getFirst).containsOnly(Value.Text.of("sun"));
    assertThat(numbers(rows, 1))
        .containsExactly(new double[] {14.163055, 21.119158, 6.865833}, within(1e-5));
    assertThat(numbers(rows, 2))
        .containsExactly(new double[] {0.17215079, 0.16271655, 0.13899365}, within(1e-5));
    assertThat(result.rows(7).getFirst())
        .contains(Value.Text.of("DNNClassifier"), new Value.Int(1461));
    assertThat(numbers(result.rows(9), 8)).containsExactly(numbers(rows, 1));
    assertThat(result.rows(10))
        .extracting(List::getFirst)
        .containsExactly(new Value.Int(1), new Value.Int(2));
  }

  private static double[] numbers(List<List<Value>> rows, int column) {
    return rows.stream().mapToDouble(row -> ((Value.Real) row.get(column)).value()).toArray();
  }
}
