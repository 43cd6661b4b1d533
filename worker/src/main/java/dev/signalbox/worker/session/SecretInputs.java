package dev.signalbox.worker.session;

import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.BoundTask;
import dev.signalbox.core.run.TaskFiles;
import dev.signalbox.core.value.SecretOutput;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import dev.signalbox.worker.engine.AttemptOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Gives an attempt the values of earlier tasks' secret outputs. The secrets are decrypted. */
record SecretInputs(TaskSecrets secrets) {
  /** The values to mask. */
  List<String> masked() {
    return secrets.values().entrySet().stream()
        .filter(each -> each.getKey().startsWith(SecretOutput.NAME))
        .flatMap(each -> SecretOutputs.formsOf(SecretOutput.valueOf(each.getValue())))
        .toList();
  }

  BoundTask open(BoundTask task) throws ExpressionException {
    if (masked().isEmpty()) {
      return task;
    }
    // Other users of the machine can read these.
    List<String> exposed = new ArrayList<>(List.of(task.spec().workdir()));
    if (task.spec().action() instanceof Action.Command command) {
      exposed.addAll(command.argv());
    }
    for (String text : exposed) {
      requireNone(
          Stream.of(task.resolver().text(text)),
          "a command's arguments and its directory cannot have a secret output; pass it in \"env\"");
    }
    Values sealed = task.resolver().values();
    Values.Builder opened = sealed.edit();
    sealed
        .texts()
        .forEach(
            (name, text) ->
                sealed
                    .find(name)
                    .filter(_ -> text.contains(SecretOutput.NAME))
                    .ifPresent(value -> opened.put(name, open(value))));
    return new BoundTask(task.spec(), task.resolver().with(task.spec(), opened.build()));
  }

  /** A nested job's parameter may have the output in its text, and a loop's output as an item. */
  private TypedValue open(TypedValue value) {
    String text = value.text();
    for (SecretOutput.Sealed each : SecretOutput.in(value.text())) {
      String plain = secrets.values().get(each.key());
      if (plain != null) {
        TypedValue own = SecretOutput.valueOf(plain);
        if (each.text().equals(value.text())) {
          return own;
        }
        if (value.isStructure()) {
          text = text.replace("\"" + each.text() + "\"", own.json());
          String quoted = new TypedValue(own.text(), ValueType.TEXT).json();
          text = text.replace(each.text(), quoted.substring(1, quoted.length() - 1));
        } else {
          text = text.replace(each.text(), own.text());
        }
      }
    }
    return new TypedValue(text, value.type());
  }

  /** Fails an attempt that would get an encrypted text instead of a value. */
  static void check(AttemptOrder order, TaskFiles files) throws ExpressionException {
    TaskSpec task = order.task();
    requireNone(
        Stream.concat(order.variables().values().stream(), task.action().texts().stream()),
        "a secret output cannot be a loop's list, or reach another run or namespace");
    requireNone(
        files.files().values().stream()
            .map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1)),
        "a template cannot have a secret output; pass it in \"env\"");
  }

  private static void requireNone(Stream<String> texts, String problem) throws ExpressionException {
    if (texts.anyMatch(text -> !SecretOutput.in(text).isEmpty())) {
      throw new ExpressionException(problem);
    }
  }
}
