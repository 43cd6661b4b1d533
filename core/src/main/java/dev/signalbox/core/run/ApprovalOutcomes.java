package dev.signalbox.core.run;

import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ApprovalForm;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.text.Spans;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.Values;
import java.util.Map;
import java.util.TreeMap;

/** Outcomes of approval tasks. The values that the approver enters become task outputs. */
public final class ApprovalOutcomes {
  private ApprovalOutcomes() {}

  /** The caller must have validated the approver's {@code inputs} against the form. */
  public static Outcome approved(
      ApprovalForm form, Map<String, String> inputs, String by, String reason, ValueRules rules) {
    Values.Builder values = Values.NONE.edit();
    for (Parameter input : form.inputs()) {
      String text =
          inputs.getOrDefault(input.name(), form.defaults().getOrDefault(input.name(), ""));
      values.put(input.name(), new TypedValue(text, rules.typeOfInput(input.type())));
    }
    return new Outcome(AttemptState.SUCCEEDED, 0, 0, message("approved", by, reason))
        .with(values.putText("by", by).putText("reason", reason).build())
        .silently();
  }

  public static Outcome rejected(String by, String reason) {
    Map<String, String> values = new TreeMap<>();
    values.put("by", by);
    values.put("reason", reason);
    return Outcome.failed(message("rejected", by, reason)).with(values).silently();
  }

  static Outcome byDefault(Action.Approval approval, long timeoutMs, ValueRules rules) {
    return approved(
        approval.form(),
        Map.of(),
        "",
        "by default, after no answer within " + Spans.text(timeoutMs),
        rules);
  }

  private static String message(String verb, String by, String reason) {
    return verb + (by.isEmpty() ? "" : " by " + by) + (reason.isEmpty() ? "" : ": " + reason);
  }
}
