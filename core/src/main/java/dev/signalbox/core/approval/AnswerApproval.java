package dev.signalbox.core.approval;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.run.RunId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Approves or rejects an open approval. */
public record AnswerApproval(
    RunId run, String task, boolean approved, Map<String, String> inputs, String by, String reason)
    implements Command {
  private static final int TAG = 42;

  public AnswerApproval {
    inputs = Bounds.copy(inputs);
    by = Bounds.message(by);
    reason = Bounds.message(reason);
  }

  @Override
  public void write(ByteWriter out) {
    out.uses(Feature.APPROVALS).u8(TAG).varint(run.value()).string(task);
    out.bool(approved).map(inputs).string(by).string(reason);
  }

  public static @Nullable Command read(int tag, ByteReader in) {
    return tag == TAG
        ? new AnswerApproval(
            new RunId(in.varint()), in.string(), in.bool(), in.map(), in.string(), in.string())
        : null;
  }
}
