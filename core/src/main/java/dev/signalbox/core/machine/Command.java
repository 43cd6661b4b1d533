package dev.signalbox.core.machine;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;

/**
 * A request to the state machine. Every server decides it in the same way when it applies the log.
 * Each feature declares its own commands, whose encoding starts with a tag that is never reused.
 */
public interface Command {
  /** Writes the tag and the fields, and declares required features with {@link ByteWriter#uses}. */
  void write(ByteWriter out);

  /** The command inside all wrappers; any other command is returned as it is. */
  default Command unwrapped() {
    return this;
  }

  /**
   * A command that a server has sent to the leader. It takes effect once, however often it is sent.
   *
   * @param sender identifies one process of that server
   * @param sequence numbers the sender's commands
   * @param oldestPending the sender no longer waits for any command with a lower number
   */
  record Forwarded(long sender, long sequence, long oldestPending, Command command)
      implements Command {
    public static final int TAG = 40;

    /** The maximum size that the wrappers add to the encoded command. */
    public static final int OVERHEAD_BYTES = 32;

    public Forwarded {
      if (command instanceof Forwarded || oldestPending < 0 || sequence < oldestPending) {
        throw new IllegalArgumentException("an invalid forwarded command");
      }
    }

    @Override
    public Command unwrapped() {
      return command.unwrapped();
    }

    @Override
    public void write(ByteWriter out) {
      command.write(
          out.uses(Feature.FORWARDED_COMMANDS)
              .u8(TAG)
              .i64(sender)
              .varint(sequence)
              .varint(oldestPending));
    }
  }

  /**
   * Wraps a command that a server authorized with its own, possibly stale, copy of the security
   * settings. The command is rejected with {@code AUTH_CHANGED} unless {@code version} is the
   * current version of those settings.
   */
  record IfSettings(long version, Command command) implements Command {
    public static final int TAG = 57;

    public IfSettings {
      if (command instanceof Forwarded || command instanceof IfSettings) {
        throw new IllegalArgumentException("an invalid conditional command");
      }
    }

    @Override
    public Command unwrapped() {
      return command;
    }

    @Override
    public void write(ByteWriter out) {
      command.write(out.uses(Feature.SETTINGS_VERSIONS).u8(TAG).varint(version));
    }
  }
}
