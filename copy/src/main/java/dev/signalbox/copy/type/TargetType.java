package dev.signalbox.copy.type;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.type.SourceColumn.Origin;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.sql.split.Dialect;
import java.sql.SQLException;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The type and limits of a target column, or of an element of a nested column. */
final class TargetType {
  static final int UNLIMITED = Integer.MAX_VALUE;
  private static final Pattern DIGITS = Pattern.compile("\\((\\d{1,9})(?:, ?(-?\\d{1,4}))?\\)");
  private static final Pattern LABEL = Pattern.compile("'((?:[^']++|'')*+)'");

  final Product product;
  final Dialect dialect;
  final JobRules rules;
  final ColumnType type;

  /** The type as the table declares it, in lower case. Empty for a part of a nested column. */
  final String declared;

  final TargetKind kind;

  /** The maximum length: characters of text, bytes of binary values, or bits of bit strings. */
  final int length;

  /** The digits after the point, of a decimal or of seconds. It may be negative for a decimal. */
  final int scale;

  final int wholeDigits;
  final long min;
  final long max;
  final List<String> labels;
  final List<TargetType> parts;

  /** The zone in which the target reads a local time; empty if that is UTC or does not matter. */
  final String zone;

  /** The decimal separator that PostgreSQL expects in money; empty for other types. */
  final String moneyPoint;

  /** A stored local time that is ambiguous in {@code zone}, if there was one. */
  @Nullable LocalDateTime repeated;

  TargetType(Session session, TargetColumn column) throws SQLException {
    product = session.product();
    rules = session.rules();
    dialect = session.database().dialect();
    type = column.type();
    declared = column.declaration().toLowerCase(Locale.ROOT);
    kind = kind();
    Matcher digits =
        DIGITS.matcher(
            product == Product.POSTGRES && kind == TargetKind.DECIMAL
                ? column.typeName()
                : declared);
    boolean sized = digits.find();
    length =
        (kind == TargetKind.BINARY || kind == TargetKind.BITS)
            ? (sized ? Integer.parseInt(digits.group(1)) : UNLIMITED)
            : column.limit();
    boolean ownDigits = kind == TargetKind.DECIMAL && type.precision() == 0;
    scale =
        (ownDigits && sized && digits.group(2) != null)
            ? Integer.parseInt(digits.group(2))
            : scale(column);
    int precision = (ownDigits && sized) ? Integer.parseInt(digits.group(1)) : type.precision();
    wholeDigits = (precision == 0 || product == Product.SQLITE) ? UNLIMITED : precision - scale;
    int bits = bits();
    boolean unsigned = type.id().name().startsWith("U");
    min = unsigned ? 0 : -1L << (bits - 1);
    max = bits == Long.SIZE ? Long.MAX_VALUE : ~(-1L << (unsigned ? bits : bits - 1));
    labels = kind == TargetKind.ENUM ? labels(column.declaration()) : List.of();
    zone = kind == TargetKind.INSTANT ? session.timeZone() : "";
    moneyPoint =
        (product == Product.POSTGRES && column.typeName().equals("money"))
            ? session.string("select coalesce(substring(1.5::money::text from '1(\\D+)5'), '.')")
            : "";
    parts = parts(session, column);
  }

  private TargetKind kind() {
    if (product == Product.MYSQL && declared.matches("(?s)(enum|set)\\(.*")) {
      return TargetKind.ENUM;
    }
    if (product != Product.SQLITE && product != Product.OTHER) {
      if (declared.matches("bit( varying)?(\\(\\d+\\))?")) {
        return TargetKind.BITS;
      }
      if (product == Product.MYSQL
          ? declared.startsWith("timestamp")
          : declared.equals("timestamptz_ns")) {
        return TargetKind.INSTANT;
      }
      if (product == Product.DUCKDB && declared.matches("(?s)enum\\(.*\\)")) {
        return TargetKind.OTHER;
      }
    }
    return switch (type.id()) {
      // MySQL's BOOLEAN is TINYINT(1).
      case BOOLEAN -> product == Product.MYSQL ? TargetKind.INTEGER : TargetKind.BOOLEAN;
      case TINYINT, SMALLINT, INTEGER, BIGINT, UTINYINT, USMALLINT, UINTEGER -> TargetKind.INTEGER;
      case UBIGINT, DECIMAL -> TargetKind.DECIMAL;
      case FLOAT, DOUBLE -> TargetKind.FLOAT;
      case VARCHAR -> TargetKind.TEXT;
      case BLOB -> TargetKind.BINARY;
      case DATE -> TargetKind.DATE;
      case TIME, TIME_NS, TIMETZ -> TargetKind.TIME;
      case TIMESTAMP, TIMESTAMP_NS -> TargetKind.TIMESTAMP;
      case TIMESTAMPTZ -> TargetKind.INSTANT;
      case INTERVAL -> TargetKind.INTERVAL;
      case UUID -> TargetKind.UUID;
      case JSON -> TargetKind.JSON;
      case LIST, STRUCT, MAP -> TargetKind.NESTED;
      case ANY, OTHER -> product == Product.SQLITE ? TargetKind.ANY : TargetKind.OTHER;
    };
  }

  private int scale(TargetColumn column) {
    if (kind == TargetKind.DECIMAL) {
      boolean whole = type.id() == TypeId.UBIGINT || declared.equals("bignum");
      return whole ? 0 : type.precision() == 0 ? UNLIMITED : type.scale();
    }
    boolean nanos =
        type.id() == TypeId.TIME_NS || type.id() == TypeId.TIMESTAMP_NS || declared.endsWith("_ns");
    return (product == Product.DUCKDB && nanos) ? 9 : column.limit();
  }

  private int bits() {
    if (product == Product.SQLITE) {
      return Long.SIZE;
    }
    return switch (type.id()) {
      case BOOLEAN, TINYINT, UTINYINT -> 8;
      case SMALLINT, USMALLINT -> 16;
      case INTEGER, UINTEGER -> declared.startsWith("mediumint") ? 24 : 32;
      default -> Long.SIZE;
    };
  }

  private static List<String> labels(String declaration) {
    return LABEL
        .matcher(declaration)
        .results()
        .map(label -> label.group(1).replace("''", "'").replace("\\\\", "\\"))
        .toList();
  }

  private List<TargetType> parts(Session session, TargetColumn column) throws SQLException {
    List<TargetType> all = new ArrayList<>();
    for (ColumnType.Field field : type.fields()) {
      boolean text = product == Product.DUCKDB && field.type().id() == TypeId.VARCHAR;
      all.add(
          new TargetType(
              session,
              new TargetColumn(
                  field.name(),
                  column.typeName(),
                  field.type(),
                  text ? UNLIMITED : column.limit(),
                  product == Product.POSTGRES ? column.declaration().replace("[]", "") : "",
                  false)));
    }
    return all;
  }

  /** Whether SQLite stores text that looks like a number as that number. */
  boolean hasNumericAffinity() {
    return product == Product.SQLITE && type.id() != TypeId.VARCHAR && type.id() != TypeId.ANY;
  }

  /** Returns ANY for a date, time, UUID or JSON from SQLite to SQLite, to preserve its text. */
  TargetKind kindFor(Origin origin) {
    boolean spelled =
        switch (kind) {
          case DATE, TIME, TIMESTAMP, INSTANT, UUID, JSON -> true;
          default -> false;
        };
    return (spelled && origin == Origin.SQLITE && product == Product.SQLITE)
        ? TargetKind.ANY
        : kind;
  }
}
