package dev.signalbox.core.request;

import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunKind;
import dev.signalbox.core.run.Submission;
import java.util.Optional;

/** Reads the request ids that the state remembers. */
public final class RequestLookup {
  /** The request id prefix for a webhook delivery that is identified only by its body. */
  public static final String OF_WEBHOOK_BODY = "webhook-body-";

  private RequestLookup() {}

  /**
   * The earlier submission that this one repeats. A webhook's body identifies a repeat only while
   * its run is live, because a sender may use the same body for every notification.
   */
  public static Optional<Requests.Entry> find(RequestView state, Submission submission) {
    boolean whileLive =
        state.admissionRules().forgetsWebhookBodies()
            && submission.origin().details().kind() == RunKind.WEBHOOK
            && submission.requestId().startsWith(OF_WEBHOOK_BODY);
    return state
        .requests()
        .find(submission, state.timeMs())
        .filter(entry -> !whileLive || state.run(entry.run()).isPresent());
  }

  /** The run that was submitted with the same request id, whatever its body was. */
  public static Optional<RunId> run(RequestView state, Submission submission) {
    return find(state, submission).map(Requests.Entry::run);
  }
}
