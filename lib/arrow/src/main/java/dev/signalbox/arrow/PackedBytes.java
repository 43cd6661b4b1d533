package dev.signalbox.arrow;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.v1.PackedRows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Gets a message's backing array, to avoid copying large rows. */
public final class PackedBytes extends ByteOutput {
  private byte @Nullable [] found;

  private PackedBytes() {}

  /** The packed bytes. The caller must not modify them. */
  public static byte[] of(PackedRows rows) {
    ByteString data = rows.getData();
    PackedBytes bytes = new PackedBytes();
    try {
      UnsafeByteOperations.unsafeWriteTo(data, bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    byte[] found = bytes.found;
    return found != null && found.length == data.size() ? found : data.toByteArray();
  }

  @Override
  public void writeLazy(byte[] value, int offset, int length) {
    found = value;
  }

  @Override
  public void write(byte[] value, int offset, int length) {
    found = value;
  }

  @Override
  public void write(byte value) {}

  @Override
  public void write(ByteBuffer value) {}

  @Override
  public void writeLazy(ByteBuffer value) {}
}
