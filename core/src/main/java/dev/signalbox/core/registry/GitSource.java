package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;

/**
 * Where a version of a job was deployed from.
 *
 * @param sync the full name of the {@link GitSync}'s job
 * @param run the number of the sync's run
 * @param fence of that run's attempt, which must be live when the change is applied
 */
public record GitSource(String sync, String commit, long run, long fence) {
  /** Of a version that was applied directly. */
  public static final GitSource NONE = new GitSource("", "", 0, 0);

  public boolean isNone() {
    return sync.isEmpty();
  }

  void write(ByteWriter out) {
    out.string(sync).string(commit).varint(run).varint(fence);
  }

  static GitSource read(ByteReader in) {
    return new GitSource(in.word(), in.word(), in.varint(), in.varint());
  }
}
