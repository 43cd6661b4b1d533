package dev.signalbox.core.run;

import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.text.Spans;

/** Messages whose wording differs between releases. Log replay must produce the original text. */
public class StoredTexts {
  public String of(ExpressionException e) {
    return e.getMessage();
  }

  public String falseCondition(String condition) {
    return "condition is false: " + condition;
  }

  public String invalidCondition(ExpressionException e) {
    return "its condition cannot be evaluated: " + of(e);
  }

  public String emptyLoop() {
    return "the for-each list is empty";
  }

  public String outputsTooLarge(long bytesMax) {
    return "the run's task outputs exceed "
        + bytesMax
        + " bytes; write large data to a file, and output its name";
  }

  public String unknownJob(String name) {
    return "job " + name + " is not registered";
  }

  public String registered() {
    return "registered";
  }

  public String lostWorker(WorkerId id) {
    return "worker " + id + " was lost";
  }

  public String timedOut(long timeoutMs, String awaited) {
    return "timed out after " + Spans.text(timeoutMs) + " waiting for " + awaited;
  }
}
