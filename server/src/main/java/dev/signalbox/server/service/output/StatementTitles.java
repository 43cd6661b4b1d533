package dev.signalbox.server.service.output;

import dev.signalbox.api.v1.ListResultsResponse;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.Splitter;
import dev.signalbox.sql.split.Statement;
import java.util.List;
import java.util.stream.Stream;

/** Labels results with their SQL. The output has only the statements' numbers. */
final class StatementTitles {
  private static final int PROGRAM_CHARS_MAX = 65_536;
  private static final int TITLE_CHARS_MAX = 300;

  private StatementTitles() {}

  static ListResultsResponse add(ListResultsResponse page, TaskSpec task) {
    if (!page.getComplete()
        || !(task.action() instanceof Action.Database database)
        || !task.files().sqlFile().isEmpty()) {
      return page;
    }
    List<String> titles = of(database.sql().text());
    ListResultsResponse.Builder titled = page.toBuilder();
    for (var result : titled.getResultsBuilderList()) {
      if (result.getStatement() >= 1 && result.getStatement() <= titles.size()) {
        result.setSql(titles.get(result.getStatement() - 1));
      }
    }
    return titled.build();
  }

  /** A run does not record its dialect, so this is empty if dialects split it differently. */
  static List<String> of(String program) {
    if (program.length() > PROGRAM_CHARS_MAX) {
      return List.of();
    }
    List<List<String>> splits =
        Stream.of(Dialect.values())
            .map(dialect -> Splitter.split(program, dialect))
            .filter(split -> split.defects().isEmpty())
            .map(split -> split.statements().stream().map(StatementTitles::title).toList())
            .distinct()
            .toList();
    return splits.size() == 1 ? splits.getFirst() : List.of();
  }

  private static String title(Statement statement) {
    String line = statement.body().text().strip().replaceAll("\\s+", " ");
    return line.codePointCount(0, line.length()) <= TITLE_CHARS_MAX
        ? line
        : line.substring(0, line.offsetByCodePoints(0, TITLE_CHARS_MAX)) + "…";
  }
}
