package dev.signalbox.rows.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.Deflated;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.RetryPolicy;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SqlOrderTest {
  private static final SqlOrder ORDER =
      new SqlOrder(
          new Action.Sql("select 'é';\n", "default", "use x"),
          Map.of("b", "2", "a", "'1'"),
          "/d/default.duckdb",
          "/d/values/r1",
          RetryPolicy.NONE);

  @Test
  void encodingRoundTrips() {
    assertThat(SqlOrder.fromBytes(ORDER.toBytes())).isEqualTo(ORDER);
  }

  @Test
  void truncatedBytesAreRejected() {
    byte[] bytes = ORDER.toBytes();
    for (int length = 0; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> SqlOrder.fromBytes(cut)).isInstanceOf(MalformedException.class);
    }
  }

  @Test
  void anotherVersionIsRejected() {
    byte[] bytes = ORDER.toBytes();
    bytes[0] = 2;
    assertThatThrownBy(() -> SqlOrder.fromBytes(bytes))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("version 2");
  }

  @Test
  void onlyStatementRetriesChangeTheFormat() {
    Action.Sql sql = new Action.Sql("q", "d", "s");
    assertThat(new SqlOrder(sql, Map.of(), "p", "v", RetryPolicy.NONE).toBytes())
        .containsExactly(3, 1, 'd', 1, 'q', 1, 's', 0, 1, 'p', 1, 'v');
    ByteReader plain =
        new ByteReader(
            new ContainerOrder(sql, Map.of(), Map.of(), 5, 6, RetryPolicy.NONE).toBytes());
    assertThat(plain.u8()).isEqualTo(1);
    assertThat(Deflated.read(plain, 100).rest())
        .containsExactly(1, 'q', 1, 'd', 1, 's', 0, 0, 5, 6);

    RetryPolicy retry = new RetryPolicy(3, 100, 2, 500, 0.5);
    SqlOrder order = new SqlOrder(sql, Map.of(), "p", "v", retry);
    assertThat(SqlOrder.fromBytes(order.toBytes())).isEqualTo(order);
    ContainerOrder container = new ContainerOrder(sql, Map.of(), Map.of(), 5, 6, retry);
    assertThat(ContainerOrder.fromBytes(container.toBytes())).isEqualTo(container);
  }
}
