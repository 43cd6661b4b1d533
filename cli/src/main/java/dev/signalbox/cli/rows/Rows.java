package dev.signalbox.cli.rows;

import dev.signalbox.api.v1.Response;
import dev.signalbox.arrow.ApiValues;
import dev.signalbox.arrow.PackedBytes;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.Value;
import java.util.List;

/** Rows as they come from the API, packed or one by one. */
public final class Rows {
  private Rows() {}

  /** Returns the response's rows, or an empty list for other kinds of response. */
  public static List<List<Value>> of(Response response) {
    return switch (response.getKindCase()) {
      case ROW -> List.of(ApiValues.of(response.getRow().getValuesList()));
      case PACKED_ROWS -> FrameCodec.unpackRows(PackedBytes.of(response.getPackedRows()));
      default -> List.of();
    };
  }

  /** Returns the response's rows in the encoding of {@link FrameCodec#packRows}. */
  public static byte[] packed(Response response) {
    return response.hasPackedRows()
        ? PackedBytes.of(response.getPackedRows())
        : FrameCodec.packRows(of(response));
  }
}
