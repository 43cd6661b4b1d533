package dev.signalbox.server.service.job;

import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.state.State;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.file.BlobPermits;
import java.util.List;

/** Who sends job documents, and what is needed to check what they refer to. Lives for one call. */
public record Submitter(Caller caller, SubmissionRules rules, BlobPermits permits, Alerts alerts) {
  public Submitter(Caller caller, SubmissionRules rules, BlobPermits permits, State state) {
    this(caller, rules, permits, state.alerts());
  }

  /** The alert channels that the caller's jobs may name. */
  List<String> channels() {
    return rules.alerts().names().stream()
        .filter(
            name -> alerts.outbox(name).map(box -> Roles.sees(caller, box.channel())).orElse(true))
        .toList();
  }
}
