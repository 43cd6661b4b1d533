package dev.signalbox.core.run;

import dev.signalbox.core.collect.SortedTree;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The live runs at one moment, by id. Most events concern the few runs that have started, so those
 * have a tree of their own.
 */
public record FrozenRuns(SortedTree<Run> queued, SortedTree<Run> started) {
  private static final Comparator<Run> BY_ID = Comparator.comparingLong(run -> run.id().value());

  public static final FrozenRuns NONE =
      new FrozenRuns(SortedTree.empty(BY_ID), SortedTree.empty(BY_ID));

  /** Adds or replaces the run, or removes it if it has ended. */
  public FrozenRuns with(Run run) {
    return run.state() == RunState.QUEUED
        ? new FrozenRuns(queued.with(run), started.without(run))
        : new FrozenRuns(
            queued.without(run), run.state().terminal() ? started.without(run) : started.with(run));
  }

  public List<Run> all() {
    return Stream.concat(queued.stream(), started.stream()).sorted(BY_ID).toList();
  }
}
