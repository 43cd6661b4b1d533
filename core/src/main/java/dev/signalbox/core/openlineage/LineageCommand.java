package dev.signalbox.core.openlineage;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import org.jspecify.annotations.Nullable;

/** Controls the outbox of OpenLineage events. */
public sealed interface LineageCommand extends Command {
  /** Starts or stops collecting events. */
  record EnableLineage(boolean enabled) implements LineageCommand {
    private static final int TAG = 47;

    @Override
    public void write(ByteWriter out) {
      out.uses(Feature.OPEN_LINEAGE).u8(TAG).bool(enabled);
    }
  }

  /**
   * Removes the events numbered below {@code next} from the outbox. {@code dropped} means that the
   * last of them was discarded instead of delivered.
   */
  record LineageSent(long next, boolean dropped) implements LineageCommand {
    private static final int TAG = 48;

    @Override
    public void write(ByteWriter out) {
      out.uses(Feature.OPEN_LINEAGE).u8(TAG).varint(next).bool(dropped);
    }
  }

  static @Nullable Command read(int tag, ByteReader in) {
    return switch (tag) {
      case EnableLineage.TAG -> new EnableLineage(in.bool());
      case LineageSent.TAG -> new LineageSent(in.varint(), in.bool());
      default -> null;
    };
  }
}
