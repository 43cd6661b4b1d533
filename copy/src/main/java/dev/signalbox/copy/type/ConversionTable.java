package dev.signalbox.copy.type;

import static dev.signalbox.copy.type.SourceKind.BINARY;
import static dev.signalbox.copy.type.SourceKind.BITS;
import static dev.signalbox.copy.type.SourceKind.BOOLEAN;
import static dev.signalbox.copy.type.SourceKind.DATE;
import static dev.signalbox.copy.type.SourceKind.DECIMAL;
import static dev.signalbox.copy.type.SourceKind.FLOAT;
import static dev.signalbox.copy.type.SourceKind.INSTANT;
import static dev.signalbox.copy.type.SourceKind.INTEGER;
import static dev.signalbox.copy.type.SourceKind.INTERVAL;
import static dev.signalbox.copy.type.SourceKind.JSON;
import static dev.signalbox.copy.type.SourceKind.LIST;
import static dev.signalbox.copy.type.SourceKind.SESSION_TIME;
import static dev.signalbox.copy.type.SourceKind.TEXT;
import static dev.signalbox.copy.type.SourceKind.TIME;
import static dev.signalbox.copy.type.SourceKind.TIMESTAMP;
import static dev.signalbox.copy.type.SourceKind.UUID;

import dev.signalbox.copy.type.SourceColumn.Origin;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.rows.output.Value;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All conversions between source and target types. Other pairs are rejected. The type reference
 * page is generated from this table.
 */
final class ConversionTable {
  /** Converts a value to a type listed in {@link Cells}, or throws {@link Unfit}. */
  @FunctionalInterface
  interface Rule {
    Object apply(Value value, TargetType to);
  }

  /** A rule. {@code condition} says on the reference page which values are stored, and how. */
  record Entry(TargetKind to, List<SourceKind> from, Rule rule, String condition) {}

  static final List<Entry> ENTRIES =
      Stream.of(numbers(), texts(), labelsAndBytes(), times(), instantsAndIntervals(), others())
          .flatMap(List::stream)
          .toList();

  private static final @Nullable Rule[][] RULES = index();

  private ConversionTable() {}

  private static Entry to(TargetKind to, Rule rule, String condition, SourceKind... from) {
    return new Entry(to, List.of(from), rule, condition);
  }

  private static List<Entry> numbers() {
    SourceKind[] numeric = {BOOLEAN, INTEGER, DECIMAL, FLOAT, TEXT};
    return List.of(
        to(
            TargetKind.BOOLEAN,
            Numbers::truth,
            "0, 1, `true`, `false`, `t` or `f`.",
            BOOLEAN,
            INTEGER,
            DECIMAL,
            FLOAT,
            TEXT,
            BITS),
        to(
            TargetKind.INTEGER,
            Numbers::integer,
            "A whole number in the column's range. Text must have no leading zeros.",
            numeric),
        to(TargetKind.INTEGER, Numbers::ofBits, "The unsigned number.", BITS),
        to(
            TargetKind.DECIMAL,
            Numbers::decimal,
            "All digits fit. A float has its shortest digits, so 0.1 stays 0.1.",
            numeric),
        to(
            TargetKind.FLOAT,
            Numbers::real,
            "It reads back with the same digits. MySQL has no NaN or infinity, and SQLite no NaN.",
            numeric));
  }

  private static List<Entry> texts() {
    return List.of(
        to(
            TargetKind.TEXT,
            Texts::limited,
            "It is not too long. Spaces at the end of a `CHAR` are padding. PostgreSQL cannot store the character NUL.",
            TEXT,
            BITS,
            UUID,
            JSON),
        to(
            TargetKind.TEXT,
            Texts::limited,
            "Its digits, or `true` or `false`. Only an extreme float gets an exponent.",
            BOOLEAN,
            INTEGER,
            DECIMAL,
            FLOAT),
        to(
            TargetKind.TEXT,
            Texts::limited,
            "In ISO 8601, or as SQLite or the file spells it.",
            DATE,
            TIME,
            TIMESTAMP,
            INSTANT,
            INTERVAL),
        to(TargetKind.TEXT, Temporals::utcText, "In ISO 8601 and UTC.", SESSION_TIME),
        to(TargetKind.TEXT, Texts::decoded, "The bytes are UTF-8 text.", BINARY),
        to(TargetKind.TEXT, Texts::limited, "As JSON, with binary elements in Base64.", LIST));
  }

  private static List<Entry> labelsAndBytes() {
    return List.of(
        to(
            TargetKind.ENUM,
            Texts::label,
            "It is exactly a label, or a set of labels in their declared order.",
            TEXT,
            INTEGER,
            BOOLEAN),
        to(
            TargetKind.BINARY,
            Texts::binary,
            "It is not too long. `BINARY(n)` takes exactly n bytes.",
            BINARY),
        to(
            TargetKind.BITS,
            Texts::bits,
            "Binary digits of the column's length. MySQL also takes the unsigned number.",
            TEXT,
            INTEGER,
            BOOLEAN),
        to(TargetKind.BITS, Texts::bitString, "It has the column's length.", BITS));
  }

  private static List<Entry> times() {
    return List.of(
        to(
            TargetKind.DATE,
            Temporals::date,
            "Its time is midnight, for an instant in UTC. Text is in ISO 8601.",
            DATE,
            TIMESTAMP,
            INSTANT,
            TEXT),
        to(TargetKind.DATE, Temporals::shownDate, "The query shows it at midnight.", SESSION_TIME),
        to(
            TargetKind.TIME,
            Temporals::time,
            "Its fraction fits. It has an offset only if the column can store one.",
            TIME,
            TEXT),
        to(
            TargetKind.TIMESTAMP,
            Temporals::local,
            "Its fraction fits. Text is in ISO 8601, with no offset other than UTC.",
            DATE,
            TIMESTAMP,
            TEXT),
        to(TargetKind.TIMESTAMP, Temporals::utc, "As its time in UTC, which is logged.", INSTANT),
        to(
            TargetKind.TIMESTAMP,
            Temporals::shown,
            "As the local time that the query shows, which is logged.",
            SESSION_TIME));
  }

  private static List<Entry> instantsAndIntervals() {
    return List.of(
        to(
            TargetKind.INSTANT,
            Temporals::instant,
            "The same instant, whatever the servers' time zones are.",
            INSTANT,
            SESSION_TIME),
        to(
            TargetKind.INSTANT,
            Temporals::instant,
            "Without an offset, it is a local time in the target's time zone, which is logged. It must exist there.",
            DATE,
            TIMESTAMP,
            TEXT),
        to(
            TargetKind.INTERVAL,
            Temporals::interval,
            "The column has all of its fields.",
            INTERVAL,
            TIME,
            TEXT));
  }

  private static List<Entry> others() {
    return List.of(
        to(
            TargetKind.UUID,
            Texts::uuid,
            "32 hexadecimal digits, with or without hyphens.",
            UUID,
            TEXT),
        to(
            TargetKind.JSON,
            Texts::json,
            "It is valid JSON. On MySQL, its numbers fit a double or a 64-bit integer.",
            JSON,
            TEXT,
            LIST,
            BOOLEAN,
            INTEGER,
            DECIMAL,
            FLOAT),
        to(
            TargetKind.NESTED,
            NestedValues::literal,
            "Each element or field converts by this table. Text is JSON.",
            LIST,
            JSON,
            TEXT),
        to(
            TargetKind.ANY,
            Texts::unchanged,
            "Numbers and binary values as they are, and all others as text. Between SQLite tables, this also applies to columns of dates, times, UUIDs and JSON.",
            SourceKind.values()),
        to(
            TargetKind.OTHER,
            Texts::limited,
            "The database parses its text.",
            TEXT,
            INTEGER,
            BOOLEAN,
            JSON,
            UUID));
  }

  private static @Nullable Rule[][] index() {
    @Nullable Rule[][] rules = new Rule[TargetKind.values().length][SourceKind.values().length];
    for (Entry entry : ENTRIES) {
      entry.from.forEach(from -> rules[entry.to.ordinal()][from.ordinal()] = entry.rule);
    }
    return rules;
  }

  /** Converts a value for the target column, or throws {@link Unfit}. NULL becomes null. */
  static @Nullable Object convert(Value value, Origin origin, TargetType to) {
    if (value instanceof Value.Null) {
      return null;
    }
    SourceKind from = SourceKind.of(value, origin);
    Object old = to.rules == JobRules.V0_4 ? Release04Types.cell(value, from, to) : null;
    if (old != null) {
      return old;
    }
    Rule rule = RULES[to.kindFor(origin).ordinal()][from.ordinal()];
    if (rule == null) {
      throw new Unfit("has the type " + from.label + ", which is not converted to this one");
    }
    Object cell = rule.apply(value, to);
    return (to.hasNumericAffinity()
            && cell instanceof String text
            && Numbers.isNumberInSqlite(text))
        ? Numbers.decimal(Value.Text.of(text), to)
        : cell;
  }
}
