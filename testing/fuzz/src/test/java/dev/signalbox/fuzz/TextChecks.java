package dev.signalbox.fuzz;

import static dev.signalbox.fuzz.Invariants.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.signalbox.core.compat.LevelRules;
import dev.signalbox.core.expression.Condition;
import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.expression.Scope;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.value.Values;
import dev.signalbox.importers.crontab.Crontab;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.sql.extended.Checker;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.Parser;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.Excerpt;
import dev.signalbox.sql.split.ExtendedSql;
import dev.signalbox.sql.split.SplitProgram;
import dev.signalbox.sql.split.Splitter;
import dev.signalbox.sql.split.SqlToken;
import dev.signalbox.sql.split.Statement;
import dev.signalbox.sql.split.TextPosition;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** What must hold for the parsers of text, whatever the input. */
final class TextChecks {
  /** The current time for the cron checks: the day before daylight saving time starts in Berlin. */
  private static final long NOW_MS = Instant.parse("2026-03-28T12:00:00Z").toEpochMilli();

  private TextChecks() {}

  /** The first line is the condition, and the rest is the value of {@code params.a}. */
  static void condition(byte[] input) {
    String[] lines = new String(input, UTF_8).split("\n", 2);
    var values = Map.of("a", lines.length > 1 ? lines[1] : "", "tasks.t.rows", "25000000");
    for (FeatureLevel level : List.of(FeatureLevel.L2, FeatureLevel.L4, FeatureLevel.CURRENT)) {
      Resolver names =
          Resolver.plain(
              new Scope(
                  Values.of(values), List.of(), null, LevelRules.at(level).common().values()));
      try {
        Condition condition = Condition.parse(lines[0], false);
        require(
            Condition.references(lines[0], false).stream()
                .map(Expression::path)
                .allMatch(lines[0]::contains),
            "names are in the text");
        boolean negated = new Condition.Not(condition).holds(names);
        require(negated != condition.holds(names), "! negates");
      } catch (ExpressionException e) {
        require(!e.getMessage().isBlank(), "an error has a message");
      }
    }
  }

  /** Checks that scheduled times increase, and that forward and backward searches agree. */
  static void cron(byte[] input) {
    var schedule =
        new Schedule(
            List.of(new String(input, UTF_8)),
            0,
            "Europe/Berlin",
            0,
            Long.MAX_VALUE,
            Schedule.CatchUp.LATEST,
            0,
            Schedule.Overlap.QUEUE);
    ScheduleTimes times;
    try {
      times = new ScheduleTimes(schedule);
    } catch (IllegalArgumentException e) {
      // Rethrow subclasses such as NumberFormatException, whose messages are not for users.
      if (!e.getClass().equals(IllegalArgumentException.class)) {
        throw e;
      }
      return;
    }
    long lastMs = NOW_MS;
    for (Tick tick : times.after(NOW_MS, 3).ticks()) {
      require(tick.timeMs() > lastMs, "ticks are in order");
      require(times.latest(tick.timeMs()).timeMs() == tick.timeMs(), "a tick is found backwards");
      lastMs = tick.timeMs();
    }
  }

  /**
   * Imports the input as a crontab, and checks that each resulting job file is valid. The length of
   * the input selects the crontab format.
   */
  static void crontab(byte[] input) {
    var machine = new Crontab.Machine("UTC", "/home/a", Map.of("ann", "/home/ann"), name -> false);
    Crontab.Format[] formats = Crontab.Format.values();
    Crontab.Format format = formats[input.length % formats.length];
    for (Crontab.JobText job : Crontab.read(input, format, machine).jobs()) {
      var defaults = new JobFile.Defaults(job.name(), "/");
      if (JobFile.parse(job.text().getBytes(UTF_8), defaults) instanceof JobFile.Result.Bad bad) {
        throw new AssertionError(bad + " for\n" + job.text());
      }
    }
  }

  /** Checks that a statement parses, or is rejected with an error code and a valid position. */
  static void extendedSql(byte[] input) {
    String program = new String(input, UTF_8);
    for (Dialect dialect : List.of(Dialect.DUCKDB, Dialect.MYSQL)) {
      for (Statement statement : Splitter.split(program, dialect).statements()) {
        try {
          if (statement.kind() == Statement.Kind.EXTENDED) {
            Checker.check(Parser.parse(program, statement, dialect));
          }
        } catch (ExtendedException e) {
          require(String.valueOf(e.getMessage()).startsWith("SB-"), "an error has a code");
          require(e.offset() <= statement.body().endOffset(), "its place is in the statement");
          Excerpt.of(program, TextPosition.of(program, Math.max(0, e.offset())));
        }
      }
    }
  }

  /** Checks in every dialect that splitting loses no text, and that statement offsets are valid. */
  static void sql(byte[] input) {
    String program = new String(input, UTF_8);
    for (Dialect dialect : Dialect.values()) {
      SplitProgram split = Splitter.split(program, dialect);
      StringBuilder joined = new StringBuilder();
      for (Statement statement : split.statements()) {
        joined.append(statement.part().text());
        require(statement.part().text().contains(statement.body().text()), "body is in its part");
        require(statement.part().text().contains(statement.data()), "data is in its part");
        boolean extended = ExtendedSql.find(program, statement, dialect).isPresent();
        require(extended == (statement.kind() == Statement.Kind.EXTENDED), "both find TO TRAIN");
      }
      require(program.equals(joined + split.tail()), "the parts give the program back");
      int offset = -1;
      for (SqlToken token : SqlToken.of(program, dialect)) {
        require(token.offset() > offset, "tokens are in order");
        offset = token.offset();
      }
    }
  }
}
