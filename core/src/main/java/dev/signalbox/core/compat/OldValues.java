package dev.signalbox.core.compat;

import dev.signalbox.core.expression.Condition;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.Release04Values;
import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.value.Items;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/** How parameters, variables and task outputs behave at older feature levels. */
final class OldValues {
  private OldValues() {}

  static class Level6 extends ValueRules {
    @Override
    public boolean joinsFields() {
      return false;
    }

    @Override
    public boolean describesTasks() {
      return false;
    }
  }

  static final class Level5 extends Level6 {
    @Override
    public boolean passesNullToJson() {
      return false;
    }
  }

  static class Level4 extends Release04Values {
    /** Merges, so an untyped output inherits the type of an existing value of the same name. */
    @Override
    public void addOutputs(Values.Builder all, String prefix, Values outputs) {
      all.merge(prefix, outputs);
    }

    @Override
    public boolean hasState(TaskSpec task) {
      return true;
    }

    @Override
    public boolean defersStateConditions() {
      return false;
    }

    @Override
    public boolean localizesTicks() {
      return false;
    }

    @Override
    public List<String> variablesInItems(JobSpec job) {
      return List.of();
    }
  }

  static class Level3 extends Level4 {
    @Override
    public TypedValue loopList(String reference, TypedValue value) {
      return value.type() == ValueType.JSON
          ? TypedValue.untyped(value.text())
          : super.loopList(reference, value);
    }

    @Override
    public boolean bindsToNamespace() {
      return false;
    }
  }

  static class Level2 extends Level3 {
    @Override
    public boolean compare(TypedValue left, Condition.Operator operator, TypedValue right)
        throws ExpressionException {
      return operator.accepts(order(left.text(), right.text()));
    }

    private static int order(String a, String b) {
      return isPlainNumber(a.strip()) && isPlainNumber(b.strip())
          ? new BigDecimal(a.strip()).compareTo(new BigDecimal(b.strip()))
          : a.compareTo(b);
    }

    private static boolean isPlainNumber(String text) {
      return text.length() <= 40 && text.matches("-?[0-9]+(\\.[0-9]+)?");
    }

    @Override
    public Optional<Boolean> truth(String text) {
      return text.equals("true") || text.equals("false") ? super.truth(text) : Optional.empty();
    }

    @Override
    public List<String> items(TypedValue list) throws Items.InvalidListException {
      return Items.commaSeparated(list.text());
    }

    @Override
    public boolean exemptsSqlStrings() {
      return false;
    }
  }

  static final class Level1 extends Level2 {
    @Override
    public boolean resolvesVariables() {
      return false;
    }
  }
}
