package dev.signalbox.cli.source;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.ControlCharacters;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.yaml.Problem;
import dev.signalbox.sql.extended.Checker;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.Parser;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.Excerpt;
import dev.signalbox.sql.split.SplitProgram;
import dev.signalbox.sql.split.Splitter;
import dev.signalbox.sql.split.Statement;
import dev.signalbox.sql.split.TextPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Validates a program's extended statements, such as TO TRAIN, as the SQL process would. */
public final class ExtendedProblems {
  private static final int PROBLEMS_MAX = 20;

  private ExtendedProblems() {}

  /** The first problem of each statement. A message ends with an excerpt of the program. */
  public static List<Problem> of(String text, SplitProgram program, Dialect dialect) {
    List<Problem> problems = new ArrayList<>();
    for (Statement statement : program.statements()) {
      try {
        if (statement.kind() == Statement.Kind.EXTENDED && problems.size() < PROBLEMS_MAX) {
          Checker.check(Parser.parse(text, statement, dialect));
        }
      } catch (ExtendedException e) {
        TextPosition at =
            TextPosition.of(text, Math.max(e.offset(), statement.body().startOffset()));

        String message =
            e.code().textOf(String.valueOf(e.getMessage()))
                + "\n"
                + Excerpt.of(text, at).stripTrailing();
        problems.add(
            new Problem(
                new Problem.Place(at.line(), at.column()),
                e.code(),
                ControlCharacters.escape(message)));
      }
    }
    return problems;
  }

  /** Checks the SQL tasks of a job. Only the server knows the dialect of a named data source. */
  public static JobFile.Result check(JobFile.Result job) {
    if (!(job instanceof JobFile.Result.Good good)) {
      return job;
    }
    List<Problem> problems = new ArrayList<>();
    for (TaskSpec task : good.spec().allTasks()) {
      if (task.action() instanceof Action.Database database) {
        Optional<Dialect> known =
            database.sql().datasource().equals(Datasource.DEFAULT)
                ? Optional.of(Dialect.DUCKDB)
                : Dialect.ofUrl(database.sql().datasource());
        known.ifPresent(
            dialect -> problems.addAll(ofTask(task.name(), database.sql().text(), dialect)));
      }
    }
    return problems.isEmpty() ? job : new JobFile.Result.Bad(problems);
  }

  private static List<Problem> ofTask(String task, String text, Dialect dialect) {
    return of(text, Splitter.split(text, dialect), dialect).stream()
        .map(
            problem ->
                new Problem(
                    Problem.Place.START,
                    problem.code(),
                    "in the SQL of task " + task + ": " + problem.message()))
        .toList();
  }
}
