package dev.signalbox.server.raft.replica;

import dev.signalbox.core.level.FeatureLevel;
import java.util.function.Consumer;

/**
 * How a server replays its log at start-up.
 *
 * @param first the feature level at which the log starts
 * @param contradiction called if a replayed run differs from the stored history; throws to stop the
 *     replay
 */
public record Replay(FeatureLevel first, Consumer<String> contradiction) {
  public static final Replay DEFAULT =
      new Replay(
          FeatureLevel.L2,
          difference -> {
            throw new IllegalStateException(difference);
          });
}
