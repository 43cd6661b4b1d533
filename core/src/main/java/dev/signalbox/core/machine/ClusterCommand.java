package dev.signalbox.core.machine;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.FeatureLevel;
import org.jspecify.annotations.Nullable;

/** Commands about time and the feature level, which concern all features. */
public sealed interface ClusterCommand extends Command {
  /** Processes everything that is due at the log entry's time, such as timers and schedules. */
  record PassTime() implements ClusterCommand {
    private static final int TAG = 6;

    @Override
    public void write(ByteWriter out) {
      out.u8(TAG);
    }
  }

  /**
   * Records that the wall clock was set or the machine slept. The clock is {@code aheadMs} ahead of
   * log entry time, or behind if negative. Running timers keep their remaining time.
   */
  record SetClock(long aheadMs) implements ClusterCommand {
    private static final int TAG = 11;

    @Override
    public void write(ByteWriter out) {
      out.u8(TAG).zigzag(aheadMs);
    }
  }

  /**
   * Raises the feature level, from the next command on. Propose it only when all servers and
   * workers support the new level.
   */
  record RaiseLevel(FeatureLevel level) implements ClusterCommand {
    private static final int TAG = 33;

    @Override
    public void write(ByteWriter out) {
      out.u8(TAG).varint(level.number());
    }
  }

  static @Nullable Command read(int tag, ByteReader in) {
    return switch (tag) {
      case PassTime.TAG -> new PassTime();
      case SetClock.TAG -> new SetClock(in.zigzag());
      case RaiseLevel.TAG -> new RaiseLevel(LevelHistory.readLevel(in));
      default -> null;
    };
  }
}
