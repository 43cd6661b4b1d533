package dev.signalbox.ml.table;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.ml.table.Session.Product;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.JsonText;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.split.Dialect;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Turns values into what {@link BulkInsert} takes. Databases reject what is out of range, but round
 * and truncate silently, so that is checked here.
 */
final class Conversion {
  static final String ROUNDED = "would be rounded";
  private static final Pattern NUMBER =
      Pattern.compile("[-+]?((0|[1-9]\\d*)(\\.\\d*)?|\\.\\d+)([eE][-+]?\\d{1,4})?");
  private static final Pattern NOT_FINITE = Pattern.compile("(?i)[-+]?inf(inity)?|nan");

  private final Product product;
  private final Dialect dialect;
  private final List<TargetColumn> columns;
  private long rows;

  Conversion(Session session, List<TargetColumn> columns) {
    this.product = session.product();
    this.dialect = session.database().dialect();
    this.columns = columns;
  }

  /** The DuckDB type of the objects for a column. */
  static String carrier(ColumnType type) {
    TypeId family = SqlTypes.family(type.id());
    return (type.id() != TypeId.UBIGINT
            && Set.of(TypeId.BOOLEAN, TypeId.BIGINT, TypeId.DOUBLE, TypeId.BLOB).contains(family))
        ? family.name()
        : "VARCHAR";
  }

  @Nullable Object[] of(List<Value> row) {
    rows++;
    @Nullable Object[] converted = new Object[row.size()];
    for (int i = 0; i < converted.length; i++) {
      TargetColumn column = columns.get(i);
      try {
        converted[i] = of(row.get(i), column.type(), column.limit());
      } catch (IllegalArgumentException e) {
        throw new ExtendedException(
            ErrorCode.COPY_FAILED,
            "row %d, column %s (%s): %s %s. Cast it in the query, or change the table"
                .formatted(
                    rows,
                    Quoting.quote(column.name()),
                    column.typeName(),
                    Quoting.quote(text(row.get(i))),
                    e.getMessage()));
      }
    }
    return converted;
  }

  private @Nullable Object of(Value value, ColumnType type, int limit) {
    if (value instanceof Value.Null) {
      return null;
    }
    return switch (type.id()) {
      case BOOLEAN -> bool(value);
      case TINYINT, SMALLINT, INTEGER, BIGINT, UTINYINT, USMALLINT, UINTEGER ->
          value instanceof Value.Int(long number) ? number : whole(value);
      case UBIGINT -> decimal(value, ColumnType.decimal(20, 0));
      case DECIMAL -> decimal(value, type);
      case FLOAT, DOUBLE -> real(value, type.id());
      case BLOB -> bytes(value);
      case DATE, TIMESTAMP, TIMESTAMPTZ ->
          Temporals.timestamp(text(value), type.id(), limit, product);
      case TIMESTAMP_NS ->
          Temporals.timestamp(
              text(value), type.id(), product == Product.DUCKDB ? 9 : limit, product);
      case TIME, TIMETZ -> Temporals.time(text(value), type.id(), limit, product);
      case TIME_NS ->
          Temporals.time(text(value), type.id(), product == Product.DUCKDB ? 9 : limit, product);
      case INTERVAL -> Temporals.interval(text(value), limit, product);
      case LIST, STRUCT, MAP -> nested(value, type, limit);
      case VARCHAR -> limited(text(value), limit);
      case JSON ->
          dialect == Dialect.MYSQL ? NestedJson.requireDoubles(text(value)) : untyped(value);
      case UUID, OTHER -> untyped(value);
      case ANY -> product == Product.SQLITE ? unchanged(value) : text(value);
    };
  }

  static String text(Value value) {
    return switch (value) {
      case Value.Text text -> text.value();
      case Value.Real(double number) -> Double.toString(number);
      case Value.Bytes(byte[] bytes) -> Base64.getEncoder().encodeToString(bytes);
      default -> JsonText.TRUSTING.of(value);
    };
  }

  private Object unchanged(Value value) {
    return switch (value) {
      case Value.Bool(boolean truth) -> truth;
      case Value.Int(long number) -> number;
      case Value.Real _ -> real(value, TypeId.DOUBLE);
      case Value.Bytes(byte[] bytes) -> bytes;
      default -> text(value);
    };
  }

  private Object untyped(Value value) {
    String text = text(value);
    if (product == Product.SQLITE && text.matches("[-+]?\\d+(\\.\\d*)?")) {
      // SQLite stores digits as a number in a column whose type it does not know.
      return decimal(value, ColumnType.of(TypeId.DECIMAL));
    }
    if (product == Product.MYSQL) {
      return unchanged(value);
    }
    return text;
  }

  private static String limited(String text, int limit) {
    require(
        text.length() <= limit || text.codePointCount(0, text.length()) <= limit, "is too long");
    return text;
  }

  private Object bool(Value value) {
    return switch (text(value).toLowerCase(Locale.ROOT)) {
      case "true", "t", "1" -> true;
      case "false", "f", "0" -> false;
      default -> {
        // MySQL's BOOLEAN is TINYINT(1).
        require(product == Product.MYSQL, "is not true or false");
        yield whole(value);
      }
    };
  }

  private static BigDecimal number(Value value) {
    String text =
        value instanceof Value.Bool(boolean truth) ? (truth ? "1" : "0") : text(value).strip();
    if (!NUMBER.matcher(text).matches()) {
      throw new IllegalArgumentException(
          text.matches("0\\d+")
              ? "would lose its leading zeros"
              : "is not a number such as 1234.5");
    }
    return new BigDecimal(text);
  }

  private static long whole(Value value) {
    BigDecimal number = number(value);
    require(number.scale() <= 0 || number.stripTrailingZeros().scale() <= 0, ROUNDED);
    require(number.toBigInteger().bitLength() < Long.SIZE, "is out of range");
    return number.longValue();
  }

  private Object decimal(Value value, ColumnType type) {
    if (product == Product.POSTGRES && NOT_FINITE.matcher(text(value)).matches()) {
      return text(value);
    }
    BigDecimal number = number(value);
    require(
        type.precision() == 0
            || number.scale() <= type.scale()
            || number.stripTrailingZeros().scale() <= type.scale(),
        ROUNDED);
    // Spark would store NULL.
    require(
        product != Product.OTHER
            || type.precision() == 0
            || number.signum() == 0
            || number.precision() - number.scale() <= type.precision() - type.scale(),
        "is out of range");
    if (product == Product.SQLITE
        && (number.scale() > 0 || number.toBigInteger().bitLength() >= Long.SIZE)) {
      return real(value, TypeId.DOUBLE);
    }
    return number.toPlainString();
  }

  private double real(Value value, TypeId id) {
    double real;
    if (value instanceof Value.Real(double number)) {
      real = number;
    } else if (NOT_FINITE.matcher(text(value)).matches()) {
      real =
          text(value).equalsIgnoreCase("nan")
              ? Double.NaN
              : text(value).startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    } else {
      BigDecimal number = number(value);
      require(fitsDouble(number), ROUNDED);
      real = number.doubleValue();
    }
    if (!Double.isFinite(real)) {
      require(
          product != Product.MYSQL && (product != Product.SQLITE || !Double.isNaN(real)),
          "cannot be stored in this database");
    } else if (id == TypeId.FLOAT) {
      require(
          (float) real == real || Double.parseDouble(Float.toString((float) real)) == real,
          ROUNDED);
      return (float) real;
    }
    return real;
  }

  /** Whether the nearest double has the same digits. */
  static boolean fitsDouble(BigDecimal number) {
    double real = number.doubleValue();
    return Double.isFinite(real)
        && (BigDecimal.valueOf(real).compareTo(number) == 0
            || (number.scale() > 0
                && new BigDecimal(real)
                        .setScale(number.scale(), RoundingMode.HALF_EVEN)
                        .compareTo(number)
                    == 0));
  }

  private Object bytes(Value value) {
    if (!(value instanceof Value.Bytes(byte[] bytes))) {
      throw new IllegalArgumentException("is not binary");
    }
    return product == Product.POSTGRES ? "\\x" + HexFormat.of().formatHex(bytes) : bytes;
  }

  /** The text that PostgreSQL or DuckDB casts to the type. */
  private String nested(Value value, ColumnType type, int limit) {
    require(
        product == Product.POSTGRES || product == Product.DUCKDB,
        "cannot be written to a nested column of this database");
    List<Value> items =
        (value instanceof Value.Array array && type.id() == TypeId.LIST)
            ? array.values()
            : NestedJson.items(text(value), type);
    StringJoiner text =
        (type.id() == TypeId.LIST && product == Product.DUCKDB)
            ? new StringJoiner(",", "[", "]")
            : new StringJoiner(",", "{", "}");
    for (int i = 0; i < items.size(); i += type.id() == TypeId.MAP ? 2 : 1) {
      Value item = items.get(i);
      text.add(
          switch (type.id()) {
            case STRUCT ->
                quoted(type.fields().get(i).name())
                    + ":"
                    + element(item, type.fields().get(i).type(), limit);
            case MAP ->
                element(item, type.fields().getFirst().type(), limit)
                    + "="
                    + element(items.get(i + 1), type.element(), limit);
            // PostgreSQL's array types have any number of dimensions.
            default ->
                element(
                    item,
                    (product == Product.POSTGRES && item instanceof Value.Array)
                        ? type
                        : type.element(),
                    limit);
          });
    }
    return text.toString();
  }

  private String element(Value value, ColumnType type, int limit) {
    return switch (of(
        value,
        type,
        (product == Product.DUCKDB && type.id() == TypeId.VARCHAR) ? Integer.MAX_VALUE : limit)) {
      case null -> "NULL";
      case byte[] bytes -> quoted(HexFormat.of().withPrefix("\\x").formatHex(bytes));
      case Object other -> type.fields().isEmpty() ? quoted(other.toString()) : other.toString();
    };
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
