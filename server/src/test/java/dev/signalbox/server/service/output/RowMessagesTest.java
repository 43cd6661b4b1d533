package dev.signalbox.server.service.output;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Row;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.rows.column.BatchBuilder;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RowMessagesTest implements RowMessages.RowSink {
  private final List<Row> rows = new ArrayList<>();

  @Override
  public boolean wants() {
    return true;
  }

  @Override
  public void take(Row.Builder row) {
    rows.add(row.build());
  }

  /** Messages share their input bytes and are sent later, so rows must not reuse a buffer. */
  @ParameterizedTest
  @CsvSource({
    "DATE, DATE, 2026-01-0#",
    "TIME, TIME, 10:20:3#",
    "TIMESTAMP, TIMESTAMP, 2026-01-0#T10:20:30",
    "TIMESTAMP_NS, TIMESTAMP, 2026-01-01T10:20:30.12345678#",
    "TIMESTAMPTZ, TIMESTAMP_TZ, 2026-01-0#T10:20:30Z",
    "'DECIMAL(9,2)', DECIMAL, #.25",
    "VARCHAR, STRING, é#",
    "JSON, JSON, [#]",
    "UUID, UUID, 00000000-0000-0000-0000-00000000000#"
  })
  void eachRowOfAColumnBatchKeepsItsOwnValue(String type, Value.Kind kind, String pattern) {
    List<Value.Text> values =
        Stream.of("1", "2", "3")
            .map(digit -> new Value.Text(kind, pattern.replace("#", digit)))
            .toList();
    BatchBuilder builder = new BatchBuilder(List.of(ColumnType.parse(type)));
    for (Value value : values) {
      assertThat(builder.vector(0).appendExactly(value)).isTrue();
      builder.endRow();
    }
    ByteWriter frame = new ByteWriter(0);
    builder.take().writeFrame(frame);

    FrameCodec.visitRows(
        Arrays.copyOfRange(frame.array(), FrameCodec.HEADER_BYTES, frame.size()),
        Long.MAX_VALUE,
        new RowMessages(this));

    assertThat(rows)
        .isEqualTo(
            values.stream()
                .map(value -> Row.newBuilder().addValues(Responses.value(value)).build())
                .toList());
  }
}
