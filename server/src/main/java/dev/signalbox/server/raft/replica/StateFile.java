package dev.signalbox.server.raft.replica;

import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.server.raft.log.SnapshotWriter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The state's file in a snapshot directory. */
public final class StateFile {
  private static final String NAME = "state.bin";
  private static final int BUFFER_BYTES = 1 << 16;

  private StateFile() {}

  /** Reads the state. Without a snapshot, returns an empty state at the given feature level. */
  static State read(@Nullable Path snapshotDir, long index, FeatureLevel first) throws IOException {
    if (snapshotDir == null) {
      return new State(first);
    }
    try (InputStream in =
        new BufferedInputStream(Files.newInputStream(snapshotDir.resolve(NAME)), BUFFER_BYTES)) {
      return StateCodec.read(in, first);
    } catch (MalformedException e) {
      throw new IOException("the snapshot of entry " + index + " cannot be read", e);
    }
  }

  public static SnapshotWriter writerOf(StateCodec.Copy copy) {
    return dir -> {
      try (OutputStream out =
          new BufferedOutputStream(Files.newOutputStream(dir.resolve(NAME)), BUFFER_BYTES)) {
        copy.write(out);
      }
    };
  }
}
