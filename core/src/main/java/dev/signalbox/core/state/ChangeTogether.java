package dev.signalbox.core.state;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.access.ValueEvent;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.QueueEvent;
import dev.signalbox.core.queue.ReadyQueues;
import dev.signalbox.core.setting.ChangeSettings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes queues, pools, weights, variables, connections and settings atomically: if one command is
 * rejected, none takes effect.
 */
public record ChangeTogether(List<Command> commands, ChangeSettings settings) implements Command {
  private static final int TAG = 63;

  public ChangeTogether {
    commands = List.copyOf(commands);
    if (!commands.stream().allMatch(ChangeTogether::canUndo)) {
      throw new IllegalArgumentException("a command that cannot be undone");
    }
  }

  private static boolean canUndo(Command command) {
    return command instanceof QueueCommand.SetQueue
        || command instanceof QueueCommand.SetPool
        || command instanceof QueueCommand.WeighNamespace
        || (command instanceof ValueCommand.ShareValue value
            && value.kind() != SharedValue.Kind.SECRET);
  }

  @Override
  public void write(ByteWriter out) {
    settings.write(out.uses(Feature.CLUSTER_FILES).u8(TAG).list(commands, Command::write));
  }

  static @Nullable Command read(int tag, ByteReader in) {
    if (tag != TAG) {
      return null;
    }
    List<Command> commands = in.list(ChangeTogether::readPart);
    if (ChangeSettings.read(in.u8(), in, Entry.SETTINGS) instanceof ChangeSettings settings) {
      return new ChangeTogether(commands, settings);
    }
    throw new ByteReader.MalformedException("a change without settings");
  }

  private static Command readPart(ByteReader in) {
    int tag = in.u8();
    return Optional.ofNullable(QueueCommand.read(tag, in))
        .or(() -> Optional.ofNullable(ValueCommand.read(tag, in)))
        .orElseThrow(() -> new ByteReader.MalformedException("a change of kind " + tag));
  }

  /** The settings come last, because their version cannot be restored. */
  Decision decide(CommandStep step, Function<Command, Decision> decide) {
    Deque<Event> undo = new ArrayDeque<>();
    for (Command command : commands) {
      Optional<Event> inverse = inverse(step.state(), command);
      if (decide.apply(command) instanceof Decision.Rejected rejected) {
        undo.forEach(step.state()::evolve);
        return rejected;
      }
      inverse.ifPresent(undo::push);
    }
    if (!(settings.before().isEmpty() && settings.after().isEmpty())
        && decide.apply(settings) instanceof Decision.Rejected rejected) {
      undo.forEach(step.state()::evolve);
      return rejected;
    }
    return step.accepted();
  }

  /** The event that restores what the command is about to change. */
  private static Optional<Event> inverse(State state, Command command) {
    ReadyQueues queues = state.readyQueues();
    return switch (command) {
      case QueueCommand.SetQueue(String name, _) ->
          Optional.of(
              queues
                  .queue(name)
                  .map(old -> new QueueEvent.QueueConfigured(name, old.concurrency(), old.own()))
                  .orElse(new QueueEvent.QueueConfigured(name, 0, false)));
      case QueueCommand.SetPool(String name, _) ->
          Optional.of(
              new QueueEvent.PoolConfigured(name, queues.pools().sizes().getOrDefault(name, -1)));
      case QueueCommand.WeighNamespace(String name, _) ->
          Optional.of(new QueueEvent.NamespaceWeighed(name, queues.namespaces().weight(name)));
      case ValueCommand.ShareValue(var kind, String name, String text, String author) ->
          state
              .values()
              .get(kind, name)
              .<Event>map(ValueEvent.ValueShared::new)
              .or(
                  () ->
                      Optional.ofNullable(text)
                          .map(
                              given ->
                                  new ValueEvent.ValueGone(
                                      new SharedValue(kind, name, given, author, 0))));
      default -> Optional.empty();
    };
  }
}
