package dev.signalbox.copy.task;

import static dev.signalbox.copy.task.Copies.into;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.sql.child.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("exhaustive")
class SqliteCopyTest extends CopyContract {
  @Override
  String createDatabase() throws Exception {
    return TestDatabase.SQLITE.createUrl(dir);
  }

  @Test
  void columnGetsATypeForAllOfItsValues() throws Exception {
    sql("create table s (a int, b, c); insert into s values (1, 1, null), ('x', 2.5, 3)");
    copies.copy(url, "select * from s", into("default", "t", Mode.REPLACE));
    assertThat(copies.log()).contains("Column \"a\" is read as text");
    assertThat(copies.sql("default", "from t"))
        .containsExactly("[\"1\",1.0,null]", "[\"x\",2.5,3]");
    assertThatThrownBy(() -> copy("select 'nan'::double x", Mode.REPLACE))
        .hasMessageContaining("cannot be stored");
  }
}
