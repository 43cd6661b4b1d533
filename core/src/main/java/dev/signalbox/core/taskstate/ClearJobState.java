package dev.signalbox.core.taskstate;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import org.jspecify.annotations.Nullable;

/** Deletes the values that a job's tasks keep between runs. The job need not be registered. */
public record ClearJobState(String job) implements Command {
  private static final int TAG = 55;

  public ClearJobState {
    FullName.require("job", job);
  }

  @Override
  public void write(ByteWriter out) {
    out.uses(Feature.STATE_BUDGET).u8(TAG).string(job);
  }

  /** Decodes this command. Returns null if the type tag belongs to another command. */
  public static @Nullable Command read(int tag, ByteReader in) {
    return tag == TAG ? new ClearJobState(in.string()) : null;
  }
}
