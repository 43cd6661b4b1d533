package dev.signalbox.core.taskstate;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.run.StateKey;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A user's change to the values that a task keeps between runs. An empty map deletes them all. */
public record SetTaskState(StateKey key, Map<String, String> values, String author)
    implements Command {
  private static final int TAG = 43;

  public SetTaskState {
    FullName.require("job", key.job());
    values = Bounds.copy(values);
    author = Bounds.cut(author, Bounds.NAME_CHARS_MAX);
  }

  @Override
  public void write(ByteWriter out) {
    out.uses(Feature.TASK_STATE)
        .u8(TAG)
        .string(key.job())
        .string(key.task())
        .map(values)
        .string(author);
  }

  /** Decodes this command. Returns null if the type tag belongs to another command. */
  public static @Nullable Command read(int tag, ByteReader in) {
    return tag == TAG
        ? new SetTaskState(new StateKey(in.string(), in.string()), in.map(), in.string())
        : null;
  }
}
