package dev.signalbox.server.service.output;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Head;
import dev.signalbox.api.v1.Response;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.rows.column.BatchBuilder;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.Value;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A client gets a stored column batch only in a form that it has asked for. */
final class RowFormsTest {
  private static final Responses.Source SOURCE = new Responses.Source("t", 1);
  private static final List<List<Value>> ROWS =
      List.of(List.of(Value.Text.of("a")), List.of(Value.Null.NULL), List.of(Value.Text.of("")));

  private static Frame.Rows batch() {
    return batch(ROWS);
  }

  private static Frame.Rows batch(List<List<Value>> rows) {
    BatchBuilder builder = new BatchBuilder(List.of(ColumnType.parse("ANY")));
    for (List<Value> row : rows) {
      builder.vector(0).append(row.getFirst());
      builder.endRow();
    }
    ByteWriter out = new ByteWriter(0);
    builder.take().writeFrame(out);
    return FrameCodec.rows(Arrays.copyOfRange(out.array(), FrameCodec.HEADER_BYTES, out.size()));
  }

  private static List<Response> responses(Frame frame, int from, RowForm form) {
    return Responses.part(frame, SOURCE, from, Integer.MAX_VALUE, form).responses();
  }

  private static Response stored(Frame frame) {
    return responses(frame, 0, RowForm.COLUMN_BATCHES).getFirst();
  }

  @Test
  void releasedClientsSeeNoDifferenceAtAnyPosition() {
    for (RowForm form : List.of(RowForm.MESSAGES, RowForm.PACKED)) {
      for (int from = 0; from <= ROWS.size(); from++) {
        assertThat(responses(batch(), from, form))
            .isEqualTo(responses(new Frame.Rows(ROWS), from, form));
      }
    }
    assertThat(stored(batch()).getPackedRows().getData().toByteArray()).isEqualTo(batch().packed());
  }

  @Test
  void anArrowPageThatSharesBuffersEqualsACopiedOne() throws Exception {
    Head head = stored(new Frame.Head(1, List.of(new Frame.Column("c", "", "ANY")))).getHead();
    List<Response> page = new ArrayList<>();
    // Mix plain rows with column batches. Plain rows are converted in reused arrays, which the
    // Arrow page must copy instead of sharing.
    for (String letter : List.of("a", "b", "c")) {
      List<List<Value>> rows = Collections.nCopies(500, List.of(Value.Text.of(letter.repeat(5))));
      page.add(stored(new Frame.Rows(rows)));
      page.add(stored(batch(rows)));
    }
    ByteArrayOutputStream copied = new ByteArrayOutputStream();
    new RowPage.Result("t", 1, "sqlite", head, page).writeArrow(copied);

    List<Response> encoded = new ArrowResponses(_ -> "sqlite", _ -> Optional.of(head)).encode(page);

    assertThat(encoded).hasSize(1);
    assertThat(encoded.getFirst().getArrowRows().getData().toByteArray())
        .isEqualTo(copied.toByteArray());
  }

  @Test
  void anArrowClientNeverGetsTheStoredLayout() {
    Head head = stored(new Frame.Head(1, List.of(new Frame.Column("c", "", "ANY")))).getHead();
    ArrowResponses arrow = new ArrowResponses(_ -> "sqlite", _ -> Optional.of(head));
    Response rows = stored(new Frame.Rows(ROWS));
    Response number = stored(new Frame.Rows(List.of(List.of(new Value.Int(1)))));
    Response expected = arrow.encode(List.of(rows)).getFirst();

    assertThat(expected.hasArrowRows()).isTrue();
    assertThat(arrow.encode(List.of(stored(batch()), number))).containsExactly(expected, number);
    assertThat(new ArrowResponses(_ -> "", _ -> Optional.empty()).encode(List.of(stored(batch()))))
        .containsExactly(rows);
  }
}
