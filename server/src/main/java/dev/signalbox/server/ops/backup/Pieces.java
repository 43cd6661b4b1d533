package dev.signalbox.server.ops.backup;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;

/** Splits a stream into chunks of a bounded size. Closing it emits the last chunk. */
final class Pieces extends OutputStream {
  private static final int BYTES_MAX = 256 * 1024;

  interface Receiver {
    void accept(ByteString piece) throws IOException;
  }

  private final ByteString.Output piece = ByteString.newOutput();
  private final Receiver receiver;

  Pieces(Receiver receiver) {
    this.receiver = receiver;
  }

  @Override
  public void write(int b) throws IOException {
    piece.write(b);
    sendIf(piece.size() == BYTES_MAX);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int count = Math.min(length - done, BYTES_MAX - piece.size());
      piece.write(bytes, offset + done, count);
      done += count;
      sendIf(piece.size() == BYTES_MAX);
    }
  }

  private void sendIf(boolean due) throws IOException {
    if (due) {
      ByteString whole = piece.toByteString();
      piece.reset();
      receiver.accept(whole);
    }
  }

  @Override
  public void close() throws IOException {
    sendIf(piece.size() > 0);
  }
}
