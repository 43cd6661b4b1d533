package dev.signalbox.server.service.common;

import dev.signalbox.core.run.RunId;
import java.io.IOException;
import java.util.function.Predicate;

/**
 * Reads and sets whether a run is suspended. This is stored only in the run's Argo workflow, so
 * Argo's tools and ours cannot disagree.
 *
 * @param suspended tests whether a run is suspended, from memory and without calling Argo
 */
public record Suspensions(Setter setter, Predicate<RunId> suspended) {
  /** For a server without Argo. */
  public static final Suspensions NONE = new Suspensions((run, suspended) -> false, run -> false);

  /** Suspends or resumes a run; false if it has no workflow. */
  public interface Setter {
    boolean set(RunId run, boolean suspended) throws IOException;
  }
}
