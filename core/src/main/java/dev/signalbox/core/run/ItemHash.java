package dev.signalbox.core.run;

import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ActionCodec;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Identifies a loop item by its content. A task name such as {@code load.3} gives only the item's
 * position, and may stand for another item in another run.
 */
public final class ItemHash {
  private static final Pattern NUMBERED = Pattern.compile(".*\\.[0-9]+");
  private static final int ITEM_CHARS = 16;

  private ItemHash() {}

  /** A hash of the task's loop items; empty if its name alone identifies the task. */
  public static String of(Run run, int task) {
    StringBuilder items = new StringBuilder();
    for (int at = task; at >= 0; at = run.spec().indexOf(run.taskSpec(at).parent())) {
      TaskSpec spec = run.taskSpec(at);
      String item = FanOut.variableOf(spec);
      spec.get(TaskOption.STORED_ITEM)
          .forEach(stored -> items.append(stored.list().sha256()).append(stored.index()));
      if (item != null) {
        items.append(item);
      } else if (spec.get(TaskOption.EXPRESSIONS) && spec.fanOut().isOfItem()) {
        spec.get(TaskOption.ITEM).forEach(items::append);
      } else if (NUMBERED.matcher(spec.name()).matches()) {
        items.append(
            switch (spec.action()) {
              case Action.JobCall job -> itemParams(job);
              case Action.Wait wait -> ActionCodec.fields(wait);
              default -> "";
            });
      }
      items.append(items.isEmpty() ? "" : "\0");
    }
    return items.isEmpty()
        ? ""
        : Hashes.sha256Hex(items.toString().getBytes(StandardCharsets.UTF_8))
            .substring(0, ITEM_CHARS);
  }

  /**
   * The arguments of a loop item's job call, for hashing. Type information that newer releases add
   * is removed, so that an upgrade does not change the hash.
   */
  private static Map<String, String> itemParams(Action.JobCall job) {
    Values given = ValueNames.withoutVariables(Values.of(ActionCodec.arguments(job)));
    Values.Builder params = Values.NONE.edit();
    for (String name : given.texts().keySet()) {
      TypedValue value = given.find(name).orElseThrow();
      params.put(name, value.type() == ValueType.JSON ? value : TypedValue.untyped(value.text()));
    }
    return params.build().encoded();
  }
}
