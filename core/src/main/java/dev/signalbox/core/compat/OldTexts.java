package dev.signalbox.core.compat;

import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.run.StoredTexts;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.text.Spans;

/**
 * The wording of run and task messages at feature levels 1 and 2. Messages are part of the
 * replicated state, so replaying an old log must produce the old words.
 */
final class OldTexts extends StoredTexts {
  @Override
  public String of(ExpressionException e) {
    return e.getMessage()
        .replaceFirst("^(task \\S+) has no output (\\S+) set it", "$1 has handed on no $2 it does");
  }

  @Override
  public String falseCondition(String condition) {
    return "it is not so that " + condition;
  }

  @Override
  public String invalidCondition(ExpressionException e) {
    return "its condition cannot be decided: " + of(e);
  }

  @Override
  public String emptyLoop() {
    return "there was no item";
  }

  @Override
  public String outputsTooLarge(long bytesMax) {
    return "the tasks of the run have handed on more than "
        + bytesMax
        + " bytes: write what is long to a file, and hand on its name";
  }

  @Override
  public String unknownJob(String name) {
    return "the cluster keeps no job " + name;
  }

  @Override
  public String registered() {
    return "kept";
  }

  @Override
  public String lostWorker(WorkerId id) {
    return "worker " + id + " is gone";
  }

  @Override
  public String timedOut(long timeoutMs, String awaited) {
    return "waited " + Spans.text(timeoutMs) + " in vain for " + awaited;
  }
}
