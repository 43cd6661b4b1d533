package dev.signalbox.core.machine;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.machine.Decision.Reason;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import java.util.List;

/**
 * Encodes a decision for the server that forwarded the command. Events and effects are omitted,
 * because every server derives them from the log.
 */
public final class DecisionCodec {
  private static final int ACCEPTED = 1;
  private static final int ACCEPTED_WITH_RUN = 2;
  private static final int EXISTING = 3;
  private static final int REJECTED = 4;

  private DecisionCodec() {}

  /** Omits the run, which a worker does not read. Each item of a loop would send all the others. */
  public static byte[] encodeForWorker(Decision decision) {
    return decision instanceof Decision.Accepted ? new byte[] {ACCEPTED} : encode(decision);
  }

  public static byte[] encode(Decision decision) {
    ByteWriter out = new ByteWriter(128);
    switch (decision) {
      case Decision.Accepted accepted -> {
        Run run = accepted.run();
        if (run == null) {
          out.u8(ACCEPTED);
        } else {
          out.u8(ACCEPTED_WITH_RUN);
          RunCodec.write(run.withAssets(Assets::reference), out);
        }
      }
      case Decision.Existing existing -> out.u8(EXISTING).varint(existing.run().value());
      case Decision.Rejected rejected ->
          out.u8(REJECTED).u8(rejected.reason().ordinal()).string(rejected.detail());
    }
    return out.toByteArray();
  }

  /** Throws a {@link MalformedException} if the bytes are not a valid decision. */
  public static Decision decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int kind = in.u8();
    return switch (kind) {
      case ACCEPTED -> new Decision.Accepted(List.of(), List.of(), null, List.of());
      case ACCEPTED_WITH_RUN ->
          new Decision.Accepted(List.of(), List.of(), RunCodec.read(in), List.of());
      case EXISTING -> new Decision.Existing(new RunId(in.varint()));
      case REJECTED -> new Decision.Rejected(in.oneOf(Reason.values()), in.string());
      default -> throw new MalformedException("a decision of kind " + kind);
    };
  }
}
