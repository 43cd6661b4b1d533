package dev.signalbox.cli.command.job;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.cli.render.GraphView;
import dev.signalbox.cli.source.ExtendedProblems;
import dev.signalbox.cli.source.InputFile;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.cli.text.Table;
import dev.signalbox.cli.text.Table.Cell;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.jobfile.yaml.Problem;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.SplitProgram;
import dev.signalbox.sql.split.Splitter;
import dev.signalbox.sql.split.Statement;
import dev.signalbox.sql.split.Utf8Offsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Shows how a SQL program splits into statements. */
final class SqlCheck {
  /** Limits text output only; {@code --json} is complete. */
  private static final int SHOWN_MAX = 500;

  private static final int BEGINNING_CHARS = 120;

  record Options(Dialect dialect, boolean json, boolean graph) {}

  private final Terminal terminal;
  private final InputFile input;
  private final Options options;

  SqlCheck(Terminal terminal, InputFile input, Options options) {
    this.terminal = terminal;
    this.input = input;
    this.options = options;
  }

  int run() {
    String text = input.exactText();
    SplitProgram program = Splitter.split(text, options.dialect());
    List<Problem> problems =
        program.defects().isEmpty()
            ? ExtendedProblems.of(text, program, options.dialect())
            : program.defects().stream().map(SqlCheck::problem).toList();
    // Load JSqlParser only for a graph: loading it takes longer than the rest of the command.
    Optional<GraphView> graph =
        options.graph() && problems.isEmpty()
            ? Optional.of(GraphView.of(program, options.dialect()))
            : Optional.empty();
    if (options.json()) {
      terminal.printOut(json(text, program, problems, graph) + "\n");
    } else {
      problems.forEach(p -> terminal.printErr(p.show(input.shownName()) + "\n"));
      if (problems.isEmpty()) {
        terminal.printOut(summary(program) + "\n");
        show(program, graph);
      }
    }
    return problems.isEmpty() ? ExitCode.SUCCEEDED : ExitCode.USAGE;
  }

  private static Problem problem(dev.signalbox.sql.split.Defect defect) {
    var place = new Problem.Place(defect.place().line(), defect.place().column());
    return new Problem(place, ErrorCode.SQL_SYNTAX, defect.message());
  }

  private String summary(SplitProgram program) {
    int count = program.statements().size();
    long queries = count(program, Statement.Kind.QUERY);
    long extended = count(program, Statement.Kind.EXTENDED);
    return input.shownName()
        + ": "
        + count
        + (count == 1 ? " statement, " : " statements, ")
        + queries
        + (queries == 1 ? " query; " : " queries; ")
        + (extended == 0 ? "" : extended + " extended; ")
        + "the database validates them at run time";
  }

  private static long count(SplitProgram program, Statement.Kind kind) {
    return program.statements().stream().filter(s -> s.kind() == kind).count();
  }

  private void show(SplitProgram program, Optional<GraphView> graph) {
    List<String> heads =
        graph.isPresent()
            ? List.of("#", "LINE", "KIND", "AFTER", "STATEMENT")
            : List.of("#", "LINE", "KIND", "STATEMENT");
    Table table = new Table(heads);
    for (Statement statement : program.statements()) {
      if (table.size() == SHOWN_MAX) {
        break;
      }
      Cell number = Cell.right(Integer.toString(statement.number()));
      Cell line = Cell.right(Integer.toString(statement.body().line()));
      Cell kind = Cell.left(kind(statement));
      Cell text = Cell.left(beginning(statement.body().text()));
      table.add(
          graph.isPresent()
              ? List.of(number, line, kind, Cell.left(graph.get().after(statement.number())), text)
              : List.of(number, line, kind, text));
    }

    if (table.size() > 0) {
      terminal.printOut(table.text(terminal));
    }
    int more = program.statements().size() - table.size();
    if (more > 0) {
      terminal.printOut("… and " + more + " more; use --json to see all\n");
    }
    graph.ifPresent(g -> g.reasons(SHOWN_MAX).forEach(line -> terminal.printOut(line + "\n")));
  }

  private static String kind(Statement statement) {
    return statement.kind().name().toLowerCase(Locale.ROOT);
  }

  private static String beginning(String body) {
    String start = body.substring(0, Math.min(body.length(), 4 * BEGINNING_CHARS));
    String line = start.replaceAll("\\s+", " ");
    boolean whole = start.length() == body.length() && line.length() <= BEGINNING_CHARS;
    int end = Math.min(line.length(), BEGINNING_CHARS);
    end -= end > 0 && Character.isHighSurrogate(line.charAt(end - 1)) ? 1 : 0;
    return Cells.printable(whole ? line : line.substring(0, end) + "…");
  }

  /**
   * Formats the result as JSON. The statements' byte ranges cover the whole file, so the last one
   * includes any trailing text.
   */
  private String json(
      String text, SplitProgram program, List<Problem> problems, Optional<GraphView> graph) {
    Utf8Offsets offsets = new Utf8Offsets(text);
    ObjectNode json = ValidateCommand.file(input).put("dialect", options.dialect().label());
    ArrayNode statements = ValidateCommand.verdict(json, problems).putArray("statements");
    int count = program.statements().size();
    for (Statement statement : program.statements()) {
      boolean last = statement.number() == count;
      ObjectNode item = statements.addObject().put("number", statement.number());
      item.put("kind", kind(statement)).put("line", statement.body().line());
      item.put("startByte", offsets.of(statement.part().startOffset()));
      item.put("endByte", offsets.of(last ? text.length() : statement.part().endOffset()));
      graph.ifPresent(g -> g.addTo(item, statement.number()));
    }
    return json.toString();
  }
}
