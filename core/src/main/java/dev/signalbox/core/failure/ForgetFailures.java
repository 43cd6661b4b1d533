package dev.signalbox.core.failure;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Drops the failures of runs that retention has deleted, unless a dataset still has them. */
public record ForgetFailures(List<Long> runs) implements Command {
  private static final int TAG = 64;

  public ForgetFailures {
    runs = List.copyOf(runs);
  }

  @Override
  public void write(ByteWriter out) {
    out.uses(Feature.FAILURES).u8(TAG).list(runs, (run, to) -> to.varint(run));
  }

  public static @Nullable Command read(int tag, ByteReader in) {
    return tag == TAG ? new ForgetFailures(in.list(ByteReader::varint)) : null;
  }
}
