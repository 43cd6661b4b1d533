package dev.signalbox.cli.http2;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A frame of HTTP/2 (RFC 9113, sections 4 and 6). Stream 0 is the connection itself. */
record Frame(int type, int flags, int stream, byte[] payload) {
  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RST_STREAM = 3;
  static final int SETTINGS = 4;
  static final int PING = 6;
  static final int GOAWAY = 7;
  static final int WINDOW_UPDATE = 8;
  static final int CONTINUATION = 9;

  static final int ACK = 0x1;
  static final int END_STREAM = 0x1;
  static final int END_HEADERS = 0x4;
  static final int PADDED = 0x8;
  static final int PRIORITY = 0x20;

  /** What every peer takes, and none may exceed unasked. */
  static final int PAYLOAD_BYTES_MAX = 16_384;

  private static final int HEAD_BYTES = 9;
  private static final int PRIORITY_BYTES = 5;

  static Frame ofNumber(int type, int stream, int number) {
    return new Frame(type, 0, stream, ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
  }

  static Frame read(DataInputStream in) throws IOException {
    int lengthAndType = in.readInt();
    int length = lengthAndType >>> 8;
    if (length > PAYLOAD_BYTES_MAX) {
      throw new ProtocolException("the answer is not HTTP/2");
    }
    int flags = in.readUnsignedByte();
    int stream = in.readInt() & Integer.MAX_VALUE;
    byte[] payload = new byte[length];
    in.readFully(payload);
    return new Frame(lengthAndType & 0xff, flags, stream, payload);
  }

  byte[] bytes() {
    return ByteBuffer.allocate(HEAD_BYTES + payload.length)
        .putInt((payload.length << 8) | type)
        .put((byte) flags)
        .putInt(stream)
        .put(payload)
        .array();
  }

  boolean has(int flag) {
    return (flags & flag) != 0;
  }

  /** What RST_STREAM, GOAWAY and WINDOW_UPDATE begin with. */
  int number() {
    return ByteBuffer.wrap(payload).getInt() & Integer.MAX_VALUE;
  }

  /** Of DATA and HEADERS: the payload without padding and priority. */
  byte[] content() {
    int from = (has(PADDED) ? 1 : 0) + (type == HEADERS && has(PRIORITY) ? PRIORITY_BYTES : 0);
    int padding = has(PADDED) ? Byte.toUnsignedInt(payload[0]) : 0;
    return from == 0 ? payload : Arrays.copyOfRange(payload, from, payload.length - padding);
  }
}
