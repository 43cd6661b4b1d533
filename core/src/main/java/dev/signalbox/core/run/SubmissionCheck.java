package dev.signalbox.core.run;

import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.core.validation.SpecCheck.Problem;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Validates a submission, both its job and its parameters, and reports all problems. */
public final class SubmissionCheck {
  private SubmissionCheck() {}

  public static List<Problem> check(Submission submission) {
    SpecCheck check = new SpecCheck(submission.spec(), submission.effectiveParams());
    Map<String, String> params = new TreeMap<>(submission.params());
    params.keySet().removeIf(ValueNames::isOutput);
    check.variables("params", params, Bounds.PARAMS_MAX);
    submission.params().entrySet().stream()
        .filter(param -> ValueNames.isOutput(param.getKey()))
        .forEach(
            param ->
                check.text("params." + param.getKey(), param.getValue(), Bounds.VALUE_BYTES_MAX));
    check.duration("fetchTimeout", submission.fetchTimeoutMs());
    check.text("requestId", submission.requestId(), Bounds.REQUEST_ID_BYTES_MAX);
    return check.result();
  }
}
