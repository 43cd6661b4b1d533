package dev.signalbox.core.request;

import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import java.util.Optional;

/** Reads the request ids that the state remembers. */
public final class RequestLookup {
  private RequestLookup() {}

  /** The run that was submitted with the same request id, whatever its body was. */
  public static Optional<RunId> run(RequestView state, Submission submission) {
    return state.requests().find(submission, state.timeMs()).map(Requests.Entry::run);
  }
}
