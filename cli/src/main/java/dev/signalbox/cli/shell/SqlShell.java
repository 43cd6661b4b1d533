package dev.signalbox.cli.shell;

import dev.signalbox.sql.split.Dialect;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.TerminalBuilder;

/** The read-eval-print loop of the SQL prompt. */
public final class SqlShell {
  /** Statements that start with these keywords may change the tables. */
  private static final Set<String> CHANGE_TABLES =
      Set.of("create", "drop", "alter", "use", "attach", "detach", "rename", "rollback", "commit");

  /** Short, so that loading names from a busy database does not block typing. */
  private static final Duration COMPLETION_TIME = Duration.ofSeconds(3);

  private static final Duration DESCRIPTION_TIME = Duration.ofHours(1);

  private final SqlRunner runner;
  private final Terminal terminal;
  private final Dialect dialect;
  private final String prompt;
  private final LineReader reader;

  /** Loaded on demand, and cleared when the tables may have changed. */
  private Catalog catalog = Catalog.EMPTY;

  /** Runs the prompt, which shows the data source's {@code name}, until the user quits. */
  public static void onThisTerminal(
      SqlRunner runner, Dialect dialect, String name, Optional<Path> history) throws IOException {
    try (Terminal terminal = TerminalBuilder.builder().system(true).build()) {
      new SqlShell(runner, terminal, dialect, name, history).run();
    }
  }

  SqlShell(
      SqlRunner runner, Terminal terminal, Dialect dialect, String name, Optional<Path> history) {
    this.runner = runner;
    this.terminal = terminal;
    this.dialect = dialect;
    prompt = name + "> ";
    LineReaderBuilder builder =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .appName("signalbox")
            .parser(new SqlLines(dialect))
            .completer(new SqlWords(() -> catalog(COMPLETION_TIME)))
            .variable(LineReader.SECONDARY_PROMPT_PATTERN, "%P > ")
            // Disable history expansion, because "!" is an operator in SQL.
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .option(LineReader.Option.CASE_INSENSITIVE, true);
    history.ifPresent(file -> builder.variable(LineReader.HISTORY_FILE, file));
    reader = builder.build();
  }

  void run() {
    runner.say("Type help for help, \\q to quit.");
    terminal.handle(Signal.INT, signal -> runner.cancel());
    while (true) {
      String line;
      runner.awaitsInput();
      try {
        line = reader.readLine(prompt);
      } catch (UserInterruptException e) {
        continue;
      } catch (EndOfFileException e) {
        return;
      }
      if (ShellCommand.isOne(line)) {
        ShellCommand command = ShellCommand.of(line);
        if (command.name().equals("\\q")) {
          return;
        }
        runCommand(command);
      } else {
        runStatements(SqlInput.of(line, dialect));
      }
    }
  }

  private void runStatements(SqlInput input) {
    List<String> statements = input.statements().stream().map(SqlInput::sent).toList();
    if (!statements.isEmpty()) {
      runner.run(statements);
    }
    if (statements.stream().map(SqlInput::firstWord).anyMatch(CHANGE_TABLES::contains)) {
      catalog = Catalog.EMPTY;
    }
  }

  private void runCommand(ShellCommand command) {
    switch (command.name()) {
      case "\\?" -> runner.say(ShellCommand.HELP);
      case "\\d" -> describe(command.argument());
      default ->
          runner.say("unknown command " + command.name() + "; type help to list the commands");
    }
  }

  private void describe(String table) {
    catalog = Catalog.EMPTY;
    Catalog now = catalog(DESCRIPTION_TIME);
    if (table.isEmpty()) {
      now.tables().keySet().forEach(runner::say);
    } else if (now.tables().containsKey(table)) {
      now.tables().get(table).forEach(runner::say);
    } else {
      runner.say("table " + table + " does not exist; \\d lists the tables");
    }
  }

  /** Loads the catalog on the session's connection, because no other sees its temporary tables. */
  private Catalog catalog(Duration max) {
    String query = Catalog.query(dialect);
    if (catalog.tables().isEmpty() && !query.isEmpty()) {
      catalog = Catalog.of(runner.query(query, max));
    }
    return catalog;
  }
}
