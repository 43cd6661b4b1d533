package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.machine.Command;
import org.jspecify.annotations.Nullable;

public record ChangeDatasets(DatasetRequest request) implements Command {
  private static final int TAG = 45;

  @Override
  public void write(ByteWriter out) {
    request.write(out.u8(TAG));
  }

  public static @Nullable Command read(int tag, ByteReader in) {
    return tag == TAG ? new ChangeDatasets(DatasetRequest.read(in)) : null;
  }
}
