package dev.signalbox.jobfile;

import dev.signalbox.core.expression.Condition;
import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.run.RunKind;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.text.Spans;
import dev.signalbox.core.value.Numbers;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.jobfile.yaml.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds comparisons between a reference and a constant that it can never equal. */
record ConstantHints(JobSpec job) {
  /** Includes unfinished states, because rules such as first-done do not wait for all upstreams. */
  private static final List<String> STATES =
      Stream.of(TaskState.values()).map(state -> state.name().toLowerCase(Locale.ROOT)).toList();

  List<String> in(String condition) {
    return in(condition, Condition.Operator::compares);
  }

  /** Skips !=, because a filter may exclude a value that the job's parameter does not allow. */
  List<String> inEventFilter(String condition) {
    return in(condition, operator -> operator.compares() && operator != Condition.Operator.UNEQUAL);
  }

  private List<String> in(String condition, Predicate<Condition.Operator> checked) {
    List<String> hints = new ArrayList<>();
    for (Condition part : Condition.parts(condition, true)) {
      if (part instanceof Condition.Binary binary && checked.test(binary.operator())) {
        boolean equality = binary.operator().isEquality();
        hint(binary.left(), binary.right(), equality)
            .or(() -> hint(binary.right(), binary.left(), equality))
            .ifPresent(hints::add);
      }
    }
    return hints;
  }

  private Optional<String> hint(Condition name, Condition constant, boolean equality) {
    if (!(name instanceof Condition.Reference(Expression reference))
        || !(constant instanceof Condition.Literal(TypedValue value))
        || !reference.filters().isEmpty()
        || value.text().equals(reference.fallback())
        || value.text().equals(job.params().get(ValueNames.key(reference.path())))) {
      return Optional.empty();
    }
    return declaration(reference)
        .map(
            declared ->
                equality
                    ? declared
                    : new Parameter(declared.name(), declared.type(), List.of(), ""))
        .filter(declared -> !canBe(declared, value))
        .map(
            declared ->
                "%s is compared with %s, but it is %s"
                    .formatted(
                        reference.path(),
                        Problems.quote(value.text()),
                        declared.choices().isEmpty()
                            ? declared.type().form()
                            : "one of " + String.join(", ", shown(declared.choices()))));
  }

  private static List<String> shown(List<String> choices) {
    return choices.equals(STATES)
        ? STATES.subList(STATES.indexOf("succeeded"), STATES.size())
        : choices;
  }

  /** Describes a reference's possible values as a parameter declaration. */
  private Optional<Parameter> declaration(Expression reference) {
    String path = reference.path();
    if (path.equals("run.kind") || path.equals("run.trigger")) {
      return oneOf(
          Stream.of(RunKind.values())
              .filter(kind -> kind != RunKind.RETRY || path.equals("run.kind"))
              .map(RunKind::word)
              .toList());
    }
    if (path.equals("run.latest") || path.equals("run.date")) {
      return Optional.of(
          new Parameter(
              path,
              path.equals("run.date") ? Parameter.Type.DATE : Parameter.Type.BOOLEAN,
              List.of(),
              ""));
    }
    int task = ValueNames.isOutput(path) ? job.indexOf(ValueNames.taskOf(path)) : -1;
    if (task < 0) {
      return job.parameters().stream()
          .filter(each -> path.equals("params." + each.name()))
          .findFirst();
    }
    String output = path.substring(path.lastIndexOf('.') + 1);
    if (output.equals("state")) {
      return oneOf(STATES);
    }
    return job.tasks().get(task).action() instanceof Action.Approval approval
            && job.tasks().get(task).fanOut().isNone()
        ? approval.form().inputs().stream().filter(each -> each.name().equals(output)).findFirst()
        : Optional.empty();
  }

  private static Optional<Parameter> oneOf(List<String> choices) {
    return Optional.of(new Parameter("", Parameter.Type.TEXT, choices, ""));
  }

  private static boolean canBe(Parameter declared, TypedValue constant) {
    String text = constant.text();
    if (declared.constraints().nullable() && (text.isEmpty() || text.equals("null"))) {
      return true;
    }
    if (!declared.choices().isEmpty() && declared.type() != Parameter.Type.LIST) {
      return declared.choices().stream()
          .anyMatch(
              choice ->
                  Condition.areEqual(
                      new TypedValue(choice, declared.type().valueType()), constant));
    }
    return switch (declared.type()) {
      case TEXT -> true;
      case INTEGER, NUMBER -> Numbers.isNumber(text);
      case BOOLEAN ->
          Stream.of("true", "false")
              .anyMatch(
                  each -> Condition.areEqual(new TypedValue(each, ValueType.BOOLEAN), constant));
      case DATE, DATETIME -> text.matches("[0-9]{4}-[0-9]{2}-[0-9]{2}([T ][0-9]{2}:.*)?");
      case TIME -> text.matches("[0-9]{2}:[0-9]{2}(:.*)?");
      case DURATION -> Spans.parse(text, Long.MAX_VALUE).isPresent() || text.startsWith("P");
      case LIST, OBJECT -> constant.isStructure();
    };
  }
}
