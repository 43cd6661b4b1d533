package dev.signalbox.core.state;

import dev.signalbox.core.access.Reencryption;
import dev.signalbox.core.access.RetiredSecrets;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.state.Decision.Reason;
import java.util.Optional;

/** Secrets and variables, which are set and deleted one at a time. */
final class ValueCommands {
  private ValueCommands() {}

  static Decision share(Step step, Command.ShareValue command) {
    SharedValues values = step.state.values();
    Optional<SharedValue> now = values.get(command.kind(), command.name());
    String text = command.text();
    if (text == null) {
      if (now.isEmpty()) {
        return Step.rejected(Reason.UNKNOWN_VALUE, command.name());
      }
      retire(step, command, "");
      step.emit(new Event.ValueGone(now.get()));
      return step.accepted();
    }
    SharedValue next =
        new SharedValue(
            command.kind(), command.name(), text, command.author(), step.state.clockMs());
    if (values.with(next).tooMany()) {
      return Step.rejected(Reason.TOO_MANY_VALUES, Integer.toString(SharedValues.COUNT_MAX));
    }
    retire(step, command, text);
    step.emit(new Event.ValueShared(next));
    return step.accepted();
  }

  static Decision reencrypt(Step step, Command.ReencryptValue command) {
    step.state
        .values()
        .get(command.kind(), command.name())
        .filter(now -> Reencryption.version(now).equals(command.version()))
        .map(
            now ->
                new SharedValue(now.kind(), now.name(), command.text(), now.author(), now.timeMs()))
        .ifPresent(next -> step.emit(new Event.ValueShared(next)));
    return step.accepted();
  }

  private static void retire(Step step, Command.ShareValue command, String text) {
    State state = step.state;
    if (command.kind() != SharedValue.Kind.SECRET || !state.level().has(Feature.RETIRED_SECRETS)) {
      return;
    }
    for (SharedValue each :
        RetiredSecrets.changes(
            state.values(), command.name(), text, state.runs().values(), state.nextFence())) {
      step.emit(each.text().isEmpty() ? new Event.ValueGone(each) : new Event.ValueShared(each));
    }
  }
}
