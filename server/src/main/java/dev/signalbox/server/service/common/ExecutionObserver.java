package dev.signalbox.server.service.common;

import dev.signalbox.api.v1.InputRequest;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.Submission;
import dev.signalbox.server.rpc.Caller;
import java.util.concurrent.CompletionStage;

/** Observes the code that users submit, over any protocol. No method may block. */
public interface ExecutionObserver {
  ExecutionObserver NONE = new ExecutionObserver() {};

  /**
   * A submission has been proposed.
   *
   * @param decision fails if the outcome is unknown
   * @return the same result, once it has been observed
   */
  default CompletionStage<Decision> submitted(
      Caller caller, Submission submission, CompletionStage<Decision> decision) {
    return decision;
  }

  /** A chunk of input is about to be sent to a run. */
  default void input(Caller caller, Run run, InputRequest chunk) {}
}
