package dev.signalbox.cli.http2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.twitter.hpack.Decoder;
import com.twitter.hpack.Encoder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.HashMap;
import java.util.Map;

/** The headers of one connection. Each block that arrives may refer to those before it. */
final class HeaderCodec {
  static final int BYTES_MAX = 32 * 1024;
  private static final int TABLE_BYTES = 4_096;

  private final Decoder decoder = new Decoder(BYTES_MAX, TABLE_BYTES);

  /** Without a table: a command sends too few to gain by one. */
  static byte[] encode(Map<String, String> headers) throws IOException {
    Encoder encoder = new Encoder(0);
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    for (Map.Entry<String, String> header : headers.entrySet()) {
      byte[] name = header.getKey().getBytes(ISO_8859_1);
      encoder.encodeHeader(block, name, header.getValue().getBytes(ISO_8859_1), false);
    }
    return block.toByteArray();
  }

  /** Reads the block that begins with this frame. */
  Map<String, String> read(Frame first, FrameSocket socket) throws IOException {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    block.writeBytes(first.content());
    Frame frame = first;
    while (!frame.has(Frame.END_HEADERS)) {
      frame = socket.read();
      if (frame.type() != Frame.CONTINUATION || block.size() > BYTES_MAX) {
        throw new ProtocolException("headers without an end");
      }
      block.writeBytes(frame.payload());
    }
    Map<String, String> headers = new HashMap<>();
    decoder.decode(
        new ByteArrayInputStream(block.toByteArray()),
        (name, value, _) ->
            headers.put(new String(name, ISO_8859_1), new String(value, ISO_8859_1)));
    if (decoder.endHeaderBlock()) {
      throw new ProtocolException("headers of more than " + BYTES_MAX + " bytes");
    }
    return headers;
  }
}
