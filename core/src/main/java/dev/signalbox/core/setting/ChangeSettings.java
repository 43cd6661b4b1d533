package dev.signalbox.core.setting;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.machine.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replaces settings atomically, unless one of them has changed since it was read.
 *
 * @param before the records to remove or replace, as the sender has seen them
 * @param after the new records; each one's key must be free, or among {@code before}
 */
public record ChangeSettings(List<Setting> before, List<Setting> after) implements Command {
  private static final int TAG = 37;

  public ChangeSettings {
    before = List.copyOf(before);
    after = List.copyOf(after);
  }

  @Override
  public void write(ByteWriter out) {
    SettingCodec.write(before, out.u8(TAG));
    SettingCodec.write(after, out);
  }

  /** Decodes this command. Returns null if the type tag belongs to another command. */
  public static @Nullable Command read(int tag, ByteReader in, SettingCodec codec) {
    return tag == TAG ? new ChangeSettings(codec.read(in), codec.read(in)) : null;
  }
}
