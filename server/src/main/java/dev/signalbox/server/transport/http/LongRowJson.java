package dev.signalbox.server.transport.http;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.Row;
import dev.signalbox.api.v1.Value;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.text.JsonString;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/** Streams the JSON of an oversized row. One string would take several times its size. */
final class LongRowJson {
  private static final int LONG_BYTES = 1024 * 1024;

  /** A multiple of three, because base64 encodes three bytes as four characters. */
  private static final int SLICE_BYTES = 3 * 16 * 1024;

  private final OutputStream out;
  private final ByteWriter slice = new ByteWriter(2 * SLICE_BYTES);

  private LongRowJson(OutputStream out) {
    this.out = out;
  }

  static boolean isLong(Response response) {
    return response.hasRow() && response.getSerializedSize() > LONG_BYTES;
  }

  static void write(Response response, OutputStream out) throws IOException {
    Response blank = response.toBuilder().setRow(Row.getDefaultInstance()).build();
    String around = JsonForm.print(blank);
    // The JSON ends with an empty row. Insert the values before the two closing braces.
    ascii(around.substring(0, around.length() - 2), out);
    new LongRowJson(out).values(response.getRow().getValuesList());
    ascii("}}", out);
  }

  private void values(List<Value> values) throws IOException {
    ascii("\"values\":[", out);
    for (int i = 0; i < values.size(); i++) {
      ascii(i == 0 ? "" : ",", out);
      value(values.get(i));
    }
    ascii("]", out);
  }

  private void value(Value value) throws IOException {
    switch (value.getKindCase()) {
      case STRING -> text("string", value.getStringBytes());
      case JSON -> text("json", value.getJsonBytes());
      case DECIMAL -> text("decimal", value.getDecimalBytes());
      case BYTES -> base64(value.getBytes());
      case ARRAY -> {
        ascii("{\"array\":{", out);
        values(value.getArray().getValuesList());
        ascii("}}", out);
      }
      default -> out.write(JsonForm.print(value).getBytes(StandardCharsets.UTF_8));
    }
  }

  private void text(String name, ByteString text) throws IOException {
    ascii("{\"" + name + "\":\"", out);
    for (int from = 0; from < text.size(); from += SLICE_BYTES) {
      byte[] utf8 = slice(text, from);
      JsonString.escape(utf8, 0, utf8.length, slice);
      out.write(slice.array(), 0, slice.size());
      slice.clear();
    }
    ascii("\"}", out);
  }

  private void base64(ByteString bytes) throws IOException {
    ascii("{\"bytes\":\"", out);
    for (int from = 0; from < bytes.size(); from += SLICE_BYTES) {
      out.write(Base64.getEncoder().encode(slice(bytes, from)));
    }
    ascii("\"}", out);
  }

  private static byte[] slice(ByteString bytes, int from) {
    return bytes.substring(from, Math.min(bytes.size(), from + SLICE_BYTES)).toByteArray();
  }

  private static void ascii(String text, OutputStream out) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
  }
}
