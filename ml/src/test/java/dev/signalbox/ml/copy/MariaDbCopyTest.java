package dev.signalbox.ml.copy;

import static dev.signalbox.ml.copy.Copies.MEMORY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.sql.child.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.Test;

class MariaDbCopyTest extends CopyContract {
  @Override
  String createDatabase() throws Exception {
    return TestDatabase.MARIADB.createUrl(dir);
  }

  @Test
  void engineWithoutTransactionsMustBeAccepted() throws Exception {
    sql("create table t (n int) engine = MyISAM");
    assertThatThrownBy(() -> copy("select error('it ran')", Mode.APPEND))
        .hasMessageContaining("atomic: false");
    copies.copy(
        MEMORY, "select 1 n", new CopySpec("", url, "t", Mode.APPEND, List.of(), "", false));
    assertThat(sql("select * from t")).containsExactly("[1]");
  }

  @Test
  void replaceDoesNotCascade() throws Exception {
    sql(
        "create table t (n int primary key); create table child (n int, foreign key (n) references t (n) on delete cascade)");
    assertThatThrownBy(() -> copy("select 1 n", Mode.REPLACE))
        .hasMessageContaining("those of child");
  }

  @Test
  void narrowerColumnsAreChecked() throws Exception {
    sql("create table t (s datetime, v varchar(2), d double(9,2), i tinyint, f float)");
    for (String item :
        List.of("timestamp '2026-01-01 10:00:00.5' s", "'ab ' v", "1.234 d", "300 i")) {
      assertThatThrownBy(() -> copy("select " + item, Mode.APPEND), item)
          .hasMessageContaining("SB-COPY-500");
    }
    assertThatThrownBy(() -> copies.export(url, "select f from t", "t.csv"))
        .hasMessageContaining("CAST(f AS DOUBLE)");
  }
}
