package dev.signalbox.core.machine;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.FeatureLevel;
import org.jspecify.annotations.Nullable;

/** Commands about time and the feature level, which concern all features. */
public sealed interface ClusterCommand extends Command {
  /** Does what is due by the entry's time. */
  record PassTime() implements ClusterCommand {
    private static final int TAG = 6;

    @Override
    public void write(ByteWriter out) {
      out.u8(TAG);
    }
  }

  /**
   * The wall clock was set, or the machine has slept. The clock is now so far ahead of the time of
   * entries, or behind if negative. A timer that is running keeps its remaining time.
   */
  record SetClock(long aheadMs) implements ClusterCommand {
    private static final int TAG = 11;

    @Override
    public void write(ByteWriter out) {
      out.u8(TAG).zigzag(aheadMs);
    }
  }

  /** Every server and worker supports this level. It applies from the next command on. */
  record RaiseLevel(FeatureLevel level) implements ClusterCommand {
    private static final int TAG = 33;

    @Override
    public void write(ByteWriter out) {
      out.u8(TAG).varint(level.number());
    }
  }

  /** Null if the tag belongs to another command. */
  static @Nullable Command read(int tag, ByteReader in) {
    return switch (tag) {
      case PassTime.TAG -> new PassTime();
      case SetClock.TAG -> new SetClock(in.zigzag());
      case RaiseLevel.TAG -> new RaiseLevel(LevelHistory.readLevel(in));
      default -> null;
    };
  }
}
