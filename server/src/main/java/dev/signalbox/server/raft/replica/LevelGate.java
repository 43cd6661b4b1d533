package dev.signalbox.server.raft.replica;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.state.Entry;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Keeps commands out of the log that a server of the previous release could not read. */
final class LevelGate {
  private LevelGate() {}

  /** Proposes the commands that the feature level allows, and returns all outcomes in order. */
  static List<CompletableFuture<Decision>> propose(
      FeatureLevel level,
      List<Command> commands,
      Function<List<Command>, List<CompletableFuture<Decision>>> log) {
    if (level == FeatureLevel.CURRENT) {
      return log.apply(commands);
    }
    List<Optional<Decision>> rejections =
        commands.stream().map(command -> Entry.rejectionAt(level, command)).toList();
    List<Command> allowed =
        IntStream.range(0, commands.size())
            .filter(i -> rejections.get(i).isEmpty())
            .mapToObj(commands::get)
            .toList();
    Iterator<CompletableFuture<Decision>> proposed =
        allowed.isEmpty() ? Collections.emptyIterator() : log.apply(allowed).iterator();
    return rejections.stream()
        .map(
            rejection ->
                rejection.map(CompletableFuture::completedFuture).orElseGet(proposed::next))
        .toList();
  }
}
