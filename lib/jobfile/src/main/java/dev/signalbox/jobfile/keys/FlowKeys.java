package dev.signalbox.jobfile.keys;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.Condition;
import dev.signalbox.core.job.ExitCodes;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.Repeat;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.text.Spans;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The values of {@code when}, {@code exit-codes}, {@code repeat} and {@code pool}. */
final class FlowKeys {
  private static final Type<TriggerRule> RULE = Type.oneOf(List.of(TriggerRule.values()));
  static final Type<List<TriggerRule>> RULES =
      Type.anyOf(RULE, RULE.list())
          .as(
              Trigger.SUCCESS.rules(),
              FlowKeys::rules,
              rules ->
                  rules.size() == 1
                      ? rules.getFirst().word()
                      : rules.stream().map(TriggerRule::word).toList());

  private static final KeyTable<ExitCodes> CODES_TABLE = new KeyTable<>("exitCodes");
  private static final Type<Integer> CODE = Type.integer(1, 255);
  private static final Type<List<Integer>> CODES =
      Type.anyOf(CODE, CODE.list())
          .as(List.of(), FlowKeys::codes, codes -> codes.stream().map(String::valueOf).toList());
  private static final Key<ExitCodes, List<Integer>> SKIP =
      CODES_TABLE.key("skip", CODES, "With these, the task is skipped.").from(ExitCodes::skip);
  private static final Key<ExitCodes, List<Integer>> NO_RETRY =
      CODES_TABLE
          .key("no-retry", CODES, "With these, the task fails without further attempts.")
          .from(ExitCodes::noRetry);
  private static final Key<ExitCodes, Map<Integer, Long>> RETRY_AFTER =
      CODES_TABLE
          .key(
              "retry-after",
              Type.DURATION
                  .map()
                  .as(
                      Map.of(),
                      FlowKeys::delays,
                      delays ->
                          new TreeMap<>(
                              delays.entrySet().stream()
                                  .collect(
                                      Collectors.toMap(
                                          each -> each.getKey().toString(),
                                          each -> Spans.text(each.getValue()))))),
              "By exit code, the delay before the next of the task's `retries`: `{75: 5m}`.")
          .from(ExitCodes::retryAfterMs);
  static final Type<ExitCodes> EXIT_CODES =
      CODES_TABLE.type().as(ExitCodes.NONE, FlowKeys::exitCodes, CODES_TABLE::write);

  private static final KeyTable<Repeat> REPEAT_TABLE = new KeyTable<>("repeat");
  private static final Key<Repeat, String> UNTIL =
      REPEAT_TABLE
          .key(
              "until",
              Type.text(Condition.BYTES_MAX),
              "A condition, in which `self.NAME` is an output of the task.")
          .required()
          .from(Repeat::until);
  private static final Key<Repeat, Long> EVERY =
      REPEAT_TABLE
          .key("every", Type.DURATION, "The delay before each repetition.")
          .from(Repeat::everyMs);
  private static final Key<Repeat, Integer> AT_MOST =
      REPEAT_TABLE
          .key(
              "at-most",
              Type.integer(1, Repeat.COUNT_MAX),
              "The maximum number of successful attempts.")
          .byDefault(Repeat.COUNT_MAX)
          .from(Repeat::atMost);
  private static final Key<Repeat, Long> TIMEOUT =
      REPEAT_TABLE
          .key("timeout", Type.DURATION, "The maximum time from the first attempt to the last.")
          .from(Repeat::timeoutMs);
  static final Type<Repeat> REPEAT =
      REPEAT_TABLE.type().as(Repeat.NONE, FlowKeys::repeat, REPEAT_TABLE::write);

  private static final KeyTable<PoolUse> POOL_TABLE = new KeyTable<>("pool");
  private static final Key<PoolUse, String> NAME =
      POOL_TABLE.key("name", Type.FULL_NAME, "The pool.").required().from(PoolUse::name);
  private static final Key<PoolUse, Integer> WEIGHT =
      POOL_TABLE
          .key(
              "weight",
              Type.integer(1, PoolUse.SLOTS_MAX),
              "The number of slots that the task takes.")
          .byDefault(1)
          .from(PoolUse::weight);
  static final Type<PoolUse> POOL =
      Type.anyOf(Type.FULL_NAME, POOL_TABLE.type())
          .as(
              PoolUse.NONE,
              FlowKeys::pool,
              pool -> pool.weight() == 1 ? pool.name() : POOL_TABLE.write(pool));

  private FlowKeys() {}

  private static Optional<List<TriggerRule>> rules(Fields task, String key) {
    if (!task.holds(key, YamlNode.Sequence.class)
        || task.node(key).orElseThrow().items().isEmpty()) {
      return RULE.parser().apply(task, key).map(List::of);
    }
    List<TriggerRule> allowed =
        Stream.of(TriggerRule.values()).filter(TriggerRule::combines).toList();
    List<String> words = allowed.stream().map(TriggerRule::word).toList();
    List<String> given =
        task.items(
            key,
            item -> words.contains(item.text()),
            "a single rule, or a list of " + String.join(", ", words));
    return Optional.of(allowed.stream().filter(rule -> given.contains(rule.word())).toList())
        .filter(rules -> !rules.isEmpty());
  }

  private static Optional<List<Integer>> codes(Fields map, String key) {
    return Optional.of(
        map.items(key, FlowKeys::isCode, "exit codes from 1 to 255").stream()
            .map(Integer::valueOf)
            .distinct()
            .toList());
  }

  private static boolean isCode(YamlNode node) {
    return node.text().matches("[1-9][0-9]{0,2}") && Integer.parseInt(node.text()) <= 255;
  }

  private static Optional<Map<Integer, Long>> delays(Fields codes, String key) {
    if (!(codes.node(key).orElseThrow() instanceof YamlNode.Mapping node)
        || !node.entries().stream().allMatch(entry -> isCode(entry.key()))) {
      codes.report(
          key,
          ErrorCode.JOB_INVALID_VALUE,
          "must map exit codes from 1 to 255 to durations, as in {75: 5m}");
      return Optional.empty();
    }
    List<String> names = node.entries().stream().map(entry -> entry.key().text()).toList();
    Fields map = codes.nested(key, names);
    Map<Integer, Long> delays = new TreeMap<>();
    names.forEach(
        code ->
            Type.DURATION
                .parser()
                .apply(map, code)
                .ifPresent(ms -> delays.put(Integer.valueOf(code), ms)));
    return Optional.of(delays);
  }

  private static Optional<ExitCodes> exitCodes(Fields task, String key) {
    Fields map = task.nested(key, CODES_TABLE.names());
    ExitCodes codes = new ExitCodes(SKIP.get(map), NO_RETRY.get(map), RETRY_AFTER.get(map));
    if (!Collections.disjoint(codes.skip(), codes.noRetry())) {
      NO_RETRY.reject(map, "has a code that is also in " + SKIP);
    }
    return Optional.of(codes);
  }

  private static Optional<Repeat> repeat(Fields task, String key) {
    Fields map = task.nested(key, REPEAT_TABLE.names());
    String until = UNTIL.get(map);
    Condition.problem(until, true)
        .ifPresent(why -> UNTIL.reject(map, "is not a valid condition: " + why));
    return Optional.of(new Repeat(until, EVERY.get(map), AT_MOST.get(map), TIMEOUT.get(map)));
  }

  private static Optional<PoolUse> pool(Fields task, String key) {
    if (!task.holds(key, YamlNode.Mapping.class)) {
      return task.fullName(key).map(name -> new PoolUse(name, 1));
    }
    Fields map = task.nested(key, POOL_TABLE.names());
    return Optional.of(new PoolUse(NAME.get(map), WEIGHT.get(map)));
  }
}
