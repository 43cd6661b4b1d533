package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.level.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * When a task starts.
 *
 * @param rules how its dependencies must end; all of these must hold
 * @param condition an additional condition in the syntax of {@code Condition.parse}, or empty
 */
public record Trigger(List<TriggerRule> rules, String condition) {
  public static final Trigger SUCCESS = new Trigger(TriggerRule.ALL_SUCCEEDED, "");

  private static final TaggedFields.Schema FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field MORE_RULES = FIELDS.field(1, Feature.CONTROL_FLOW);

  public Trigger {
    rules = List.copyOf(rules);
  }

  public Trigger(TriggerRule rule, String condition) {
    this(List.of(rule), condition);
  }

  /** The first rule, which is usually the only one. */
  public TriggerRule rule() {
    return rules.getFirst();
  }

  /** Whether the trigger has a single rule, and feature levels below 4 support that rule. */
  public boolean isBasic() {
    return rules.size() == 1 && rule().compareTo(TriggerRule.ALWAYS) <= 0;
  }

  /** Whether an upstream failure can prevent the start. */
  public boolean needsSuccess() {
    return rules.stream()
        .anyMatch(
            rule ->
                switch (rule) {
                  case ALL_SUCCEEDED, NONE_FAILED, ANY_SUCCEEDED, FIRST_SUCCEEDED, ALL_SKIPPED ->
                      true;
                  case ALL_DONE,
                      ANY_FAILED,
                      ALWAYS,
                      ALL_FAILED,
                      NONE_SKIPPED,
                      FIRST_FAILED,
                      FIRST_DONE ->
                      false;
                });
  }

  /** Whether the task starts only after a failure. */
  public boolean needsFailure() {
    return rules.contains(TriggerRule.ANY_FAILED)
        || rule() == TriggerRule.ALL_FAILED
        || rule() == TriggerRule.FIRST_FAILED;
  }

  public Trigger withCondition(String other) {
    return new Trigger(rules, other);
  }

  /** The rules in job file spelling, separated by commas. */
  public String words() {
    return rules.stream().map(TriggerRule::word).collect(Collectors.joining(", "));
  }

  void writeRules(ByteWriter out) {
    if (!isBasic()) {
      new TaggedFields()
          .put(MORE_RULES, more -> rules.stream().skip(1).forEach(rule -> more.u8(rule.ordinal())))
          .write(out);
    }
    out.u8(rule().ordinal());
  }

  static List<TriggerRule> readRules(ByteReader in) {
    Optional<ByteReader> more = TaggedFields.read(in, FIELDS).get(MORE_RULES);
    List<TriggerRule> rules = new ArrayList<>(List.of(in.oneOf(TriggerRule.values())));
    while (more.isPresent() && more.get().remaining() > 0) {
      rules.add(more.get().oneOf(TriggerRule.values()));
    }
    return rules;
  }
}
