package dev.signalbox.cli.session;

import dev.signalbox.cli.local.ServerStarter;
import dev.signalbox.cli.terminal.Terminal;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;

/**
 * Everything that a command may use from its process.
 *
 * @param directory the absolute working directory
 * @param clock wall time for display, and its zone
 * @param tail the arguments after {@code --}; empty if there are none
 * @param nodes starts a data directory's local server
 */
public record ProcessContext(
    Map<String, String> environment,
    Path directory,
    InputStream input,
    Terminal terminal,
    Clock clock,
    List<String> tail,
    ServerStarter nodes) {
  public ProcessContext {
    environment = Map.copyOf(environment);
    tail = List.copyOf(tail);
  }

  /** The variable's value, or the fallback when it is unset or empty. */
  public String variable(String name, String fallback) {
    String value = environment.getOrDefault(name, "");
    return value.isEmpty() ? fallback : value;
  }

  public ProcessContext withTail(List<String> arguments) {
    return new ProcessContext(environment, directory, input, terminal, clock, arguments, nodes);
  }
}
