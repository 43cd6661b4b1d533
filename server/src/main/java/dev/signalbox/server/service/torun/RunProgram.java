package dev.signalbox.server.service.torun;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.sql.extended.Checker;
import dev.signalbox.sql.extended.Expression;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement;
import dev.signalbox.sql.extended.Parser;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.ExtendedSql;
import dev.signalbox.sql.split.Splitter;
import dev.signalbox.sql.split.SqlToken;
import dev.signalbox.sql.split.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A SQL script, split at its {@code TO RUN} statements, which run container images.
 *
 * @param gaps the other statements before each {@code TO RUN}, and after the last
 */
record RunProgram(
    String text, Dialect dialect, List<ExtendedStatement.Run> runs, List<List<Statement>> gaps) {
  /** Each TO RUN statement adds up to three tasks, which each hold the whole program. */
  static final int RUNS_MAX = 25;

  private static final Set<String> SESSION_STATEMENTS =
      Set.of("SET", "USE", "ATTACH", "PREPARE", "DECLARE", "LOCK", "PRAGMA", "LISTEN");
  private static final Pattern TEMPORARY =
      Pattern.compile(
          "CREATE (OR REPLACE )?(LOCAL |GLOBAL )?(TEMP|TEMPORARY) |CREATE [A-Z ]*(TEMP|PG_TEMP) \\. ");
  private static final Pattern BEGIN = Pattern.compile("BEGIN (?!NOT )|START TRANSACTION ");
  private static final Pattern END = Pattern.compile("(COMMIT|ROLLBACK|END|ABORT) ");
  private static final Pattern CONTINUES = Pattern.compile(" TO | AND CHAIN ");
  private static final int HEAD_TOKENS = 8;

  /** Empty without TO RUN. Throws {@link ExtendedException} if invalid or not splittable. */
  static Optional<RunProgram> of(String text, Dialect dialect) {
    List<Statement> statements = Splitter.split(text, dialect).statements();
    if (statements.stream().noneMatch(each -> isRun(text, each, dialect))) {
      return Optional.empty();
    }
    List<ExtendedStatement.Run> runs = new ArrayList<>();
    List<List<Statement>> gaps = new ArrayList<>();
    gaps.add(new ArrayList<>());
    for (Statement statement : statements) {
      if (checked(text, statement, dialect) instanceof ExtendedStatement.Run run) {
        requireNoSessionState(gaps.getLast(), dialect);
        check(run, runs.size());
        runs.add(run);
        gaps.add(new ArrayList<>());
      } else {
        gaps.getLast().add(statement);
      }
    }
    return Optional.of(new RunProgram(text, dialect, runs, gaps));
  }

  private static boolean isRun(String text, Statement statement, Dialect dialect) {
    return ExtendedSql.find(text, statement, dialect)
        .filter(clause -> clause.verb() == ExtendedSql.Verb.RUN)
        .isPresent();
  }

  private static @Nullable ExtendedStatement checked(
      String text, Statement statement, Dialect dialect) {
    if (statement.kind() != Statement.Kind.EXTENDED) {
      return null;
    }
    ExtendedStatement parsed = Parser.parse(text, statement, dialect);
    Checker.check(parsed);
    return parsed;
  }

  private static void check(ExtendedStatement.Run run, int before) {
    int offset = run.image().offset();
    if (before == RUNS_MAX) {
      throw rejected("a program can have at most " + RUNS_MAX + " TO RUN statements", offset);
    }
    if (!Container.isImage(run.image().text())) {
      throw rejected(
          Quoting.quote(run.image().text()) + " is not an image name, such as python:3.15", offset);
    }
    Set<String> seen = new HashSet<>();
    for (Expression.Name table : run.tables()) {
      if (!seen.add(table.text().toLowerCase(Locale.ROOT))) {
        throw rejected("INTO names " + Quoting.quote(table.text()) + " twice", table.offset());
      }
    }
  }

  private static void requireNoSessionState(List<Statement> before, Dialect dialect) {
    Statement transaction = null;
    for (Statement statement : before) {
      String head =
          SqlToken.first(statement.body().text(), dialect, HEAD_TOKENS).stream()
              .map(token -> token.upper() + " ")
              .collect(Collectors.joining());
      if (BEGIN.matcher(head).lookingAt()) {
        transaction = statement;
      } else if (END.matcher(head).lookingAt() && !CONTINUES.matcher(head).find()) {
        transaction = null;
      } else if (TEMPORARY.matcher(head).lookingAt()) {
        throw lost("this temporary object", "Use a permanent one", statement);
      } else if (isForSession(head)) {
        throw lost(
            "the effect of this statement",
            "Move it after TO RUN or into the task's setup, or use qualified names",
            statement);
      }
    }
    if (transaction != null) {
      throw lost("this open transaction", "Commit it before TO RUN", transaction);
    }
  }

  private static boolean isForSession(String head) {
    return SESSION_STATEMENTS.contains(head.split(" ", 2)[0])
        && !head.startsWith("SET LOCAL ")
        && !head.startsWith("SET TRANSACTION ");
  }

  private static ExtendedException lost(String what, String advice, Statement statement) {
    return rejected(
        "TO RUN continues on a new connection, so " + what + " would be lost. " + advice,
        statement.body().startOffset());
  }

  static ExtendedException rejected(String why, int offset) {
    return new ExtendedException(ErrorCode.TO_RUN_INVALID, why + ".", offset);
  }
}
