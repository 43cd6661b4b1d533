package dev.signalbox.rows.column;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.rows.output.ColumnBatch;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.Value;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BatchBuilderTest {
  private final Random random = new Random(Long.getLong("signalbox.seed", 7));
  private final List<ColumnType> types =
      Stream.of("BOOLEAN", "SMALLINT", "VARCHAR", "TIMESTAMP_NS", "BOOLEAN[]", "VARCHAR[][]")
          .map(ColumnType::parse)
          .toList();
  private final BatchBuilder builder = new BatchBuilder(types);

  /** Returns a random value, which occasionally does not fit the type. */
  private Value value(ColumnType type) {
    int chance = random.nextInt(40);
    if (chance < 5) {
      return chance == 0 ? new Value.Real(0.5) : Value.Null.NULL;
    }
    return switch (type.id()) {
      case BOOLEAN -> new Value.Bool(random.nextBoolean());
      case SMALLINT -> new Value.Int(random.nextInt(-34_000, 34_000));
      case VARCHAR -> Value.Text.of("é".repeat(random.nextInt(4)));
      case LIST ->
          new Value.Array(
              Stream.generate(() -> value(type.element())).limit(random.nextInt(4)).toList());
      default ->
          new Value.Text(
              Value.Kind.TIMESTAMP,
              Instant.EPOCH.plusNanos(random.nextLong()).toString().replace("Z", ""));
    };
  }

  private byte[] batch(List<List<Value>> accepted) {
    while (accepted.size() < 21) {
      List<Value> row = types.stream().map(this::value).toList();
      if (IntStream.range(0, row.size())
          .allMatch(i -> builder.vector(i).appendExactly(row.get(i)))) {
        builder.endRow();
        accepted.add(row);
      } else {
        builder.discardRow();
      }
    }
    ByteWriter out = new ByteWriter(0);
    builder.take().writeFrame(out);
    return Arrays.copyOfRange(out.array(), FrameCodec.HEADER_BYTES, out.size());
  }

  @Test
  void aDiscardedRowLeavesNoTrace() {
    for (int round = 0; round < 300; round++) {
      List<List<Value>> accepted = new ArrayList<>();
      byte[] body = batch(accepted);

      assertThat(FrameCodec.rows(body).rows()).isEqualTo(accepted);
      assertThat(FrameCodec.countRows(new ByteReader(body))).isEqualTo(21);
      assertThat((long) ColumnBatch.read(body).columns().getFirst().nulls())
          .isEqualTo(accepted.stream().filter(row -> row.getFirst() instanceof Value.Null).count());
      assertThat(ColumnBatch.read(body).rowLayoutBytesMin())
          .isLessThan(FrameCodec.packRows(accepted).length);
    }
  }

  @Test
  void aDamagedBatchIsRejected() {
    for (int round = 0; round < 1000; round++) {
      byte[] body = batch(new ArrayList<>());
      body[random.nextInt(1, body.length)] ^= (byte) random.nextInt(1, 256);
      assertThatThrownBy(() -> FrameCodec.rows(body)).isInstanceOf(MalformedException.class);
    }
  }
}
