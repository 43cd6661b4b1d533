package dev.signalbox.server.cluster;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import java.util.concurrent.CompletionStage;

/** Sends a client's input to a live attempt, wherever it runs. */
@FunctionalInterface
public interface TaskInput {
  /** Completes when the attempt has buffer space for the input, which may never happen. */
  CompletionStage<InputTaken> input(AttemptKey attempt, InputPart part);
}
