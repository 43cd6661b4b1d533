package dev.signalbox.copy.type;

import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.tabular.Doubles;
import java.math.BigDecimal;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Infers a type that holds all values of a column, preferring the declared type. */
public final class TypeProfile {
  private static final int DECIMAL_DIGITS = 38;
  private static final Set<TypeId> NUMBERS =
      EnumSet.of(TypeId.BOOLEAN, TypeId.BIGINT, TypeId.DOUBLE, TypeId.DECIMAL);

  /** The scale that PostgreSQL gives most quotients and averages. */
  private static final int QUOTIENT_SCALE = 20;

  private final ColumnType declared;
  private final Set<TypeId> seen = EnumSet.noneOf(TypeId.class);
  private @Nullable TypeProfile elements;
  private int wholeDigits;
  private int scale;
  private boolean finite = true;
  private boolean fitsDouble = true;

  public TypeProfile(ColumnType declared) {
    this.declared = declared;
  }

  public void add(Value value) {
    switch (value) {
      case Value.Null _ -> {}
      case Value.Bool _ -> seen.add(TypeId.BOOLEAN);
      case Value.Bytes _ -> seen.add(TypeId.BLOB);
      case Value.Int(long number) -> {
        seen.add(TypeId.BIGINT);
        fitsDouble &= number >= -(1L << 53) && number <= 1L << 53;
      }
      case Value.Real _ -> seen.add(TypeId.DOUBLE);
      case Value.Text text -> seen.add(typeOf(text));
      case Value.Array array -> {
        seen.add(TypeId.LIST);
        if (elements == null) {
          elements =
              new TypeProfile(
                  declared.id() == TypeId.LIST ? declared.element() : ColumnType.of(TypeId.ANY));
        }
        array.values().forEach(elements::add);
      }
    }
  }

  private TypeId typeOf(Value.Text text) {
    return switch (text.kind()) {
      case STRING -> TypeId.VARCHAR;
      case DECIMAL -> {
        measure(text.value());
        yield TypeId.DECIMAL;
      }
      case TIME -> Temporals.isTime(text.value()) ? TypeId.TIME : TypeId.VARCHAR;
      case TIMESTAMP_TZ -> TypeId.TIMESTAMPTZ;
      case DATE, TIMESTAMP, INTERVAL, UUID, JSON -> TypeId.valueOf(text.kind().name());
    };
  }

  private void measure(String decimal) {
    if (!Character.isDigit(decimal.charAt(decimal.length() - 1))) {
      finite = false;
      return;
    }
    int point = decimal.indexOf('.');
    if (declared.id() == TypeId.DECIMAL && point > 0 && decimal.indexOf('E', point) < 0) {
      // A fast path for plain decimals as databases send them, because a copy can have millions.
      int start = decimal.startsWith("-") ? 1 : 0;
      wholeDigits = Math.max(wholeDigits, decimal.charAt(start) == '0' ? 0 : point - start);
      scale = Math.max(scale, decimal.length() - point - 1);
      fitsDouble = false;
      return;
    }
    BigDecimal number = new BigDecimal(decimal);
    wholeDigits =
        Math.max(wholeDigits, number.signum() == 0 ? 0 : number.precision() - number.scale());
    scale = Math.max(scale, number.scale());
    fitsDouble = fitsDouble && declared.id() == TypeId.ANY && Doubles.hasSameDigits(number);
  }

  public boolean hasValues() {
    return !seen.isEmpty();
  }

  /** Whether non-text values must be stored as text. */
  public boolean isDegraded() {
    return type().id() == TypeId.VARCHAR
        && (seen.size() > 1 || (declared.id() != TypeId.VARCHAR && declared.id() != TypeId.ANY));
  }

  /** Returns the inferred type, which is ANY only if all values are NULL. */
  public ColumnType type() {
    if (seen.isEmpty()) {
      return declared.equals(ColumnType.of(TypeId.DECIMAL))
          ? ColumnType.decimal(DECIMAL_DIGITS, 9)
          : declared;
    }
    if (elements != null) {
      return seen.size() == 1 ? ColumnType.list(elements.type()) : ColumnType.of(TypeId.JSON);
    }
    if (holdsAll()) {
      return declared;
    }
    if (seen.contains(TypeId.DECIMAL) || seen.size() > 1) {
      return common();
    }
    return ColumnType.of(seen.iterator().next());
  }

  /** Infers the type, using SQLite's unenforced type name where the values are inconclusive. */
  public ColumnType type(String name) {
    ColumnType found = type();
    if (declared.id() != TypeId.ANY) {
      return found;
    }
    if (name.startsWith("DECIMAL") && fitsDouble && Set.of(TypeId.BIGINT).containsAll(seen)) {
      return ColumnType.of(TypeId.DOUBLE);
    }
    // If there are no values, fall back to the type name, unless it is a decimal type: SQLite's
    // driver reports NUMERIC for computed columns of any type.
    ColumnType named = ColumnType.parse(name);
    return (seen.isEmpty() && named.id() != TypeId.DECIMAL && named.id() != TypeId.OTHER)
        ? named
        : found;
  }

  /**
   * Returns a SQL type for a new decimal column, if one suits the values better than the inferred
   * type.
   *
   * @param grows whether later copies add rows to the table
   */
  public Optional<String> declaration(Product product, boolean grows) {
    if (declared.id() != TypeId.DECIMAL || type().id() != TypeId.DECIMAL || !finite) {
      return Optional.empty();
    }
    if (product == Product.SQLITE) {
      // SQLite stores NUMERIC as a 64-bit integer (18 digits) or a double (15 digits).
      return Optional.of("NUMERIC").filter(_ -> wholeDigits + scale <= (scale == 0 ? 18 : 15));
    }
    boolean hasRoom = scale <= QUOTIENT_SCALE && wholeDigits <= DECIMAL_DIGITS - QUOTIENT_SCALE;
    return Optional.of(ColumnType.decimal(DECIMAL_DIGITS, QUOTIENT_SCALE).toString())
        .filter(_ -> grows && declared.precision() == 0 && hasRoom);
  }

  private boolean holdsAll() {
    return switch (declared.id()) {
      case DECIMAL ->
          finite
              && declared.precision() > 0
              && scale <= declared.scale()
              && wholeDigits <= declared.precision() - declared.scale();
      case UBIGINT, STRUCT, MAP -> true;
      case OTHER -> seen.equals(Set.of(TypeId.VARCHAR));
      case TIMETZ -> seen.equals(Set.of(TypeId.TIME));
      default -> seen.equals(Set.of(SqlTypes.family(declared.id())));
    };
  }

  private ColumnType common() {
    if (!NUMBERS.containsAll(seen)
        || (seen.contains(TypeId.BOOLEAN) && declared.id() != TypeId.BOOLEAN)) {
      return ColumnType.of(
          seen.equals(Set.of(TypeId.DATE, TypeId.TIMESTAMP)) ? TypeId.TIMESTAMP : TypeId.VARCHAR);
    }
    if (seen.contains(TypeId.BOOLEAN)) {
      return ColumnType.of(TypeId.BIGINT);
    }
    if (!finite) {
      return ColumnType.of(TypeId.DECIMAL);
    }
    if (fitsDouble || seen.contains(TypeId.DOUBLE)) {
      return ColumnType.of(fitsDouble ? TypeId.DOUBLE : TypeId.VARCHAR);
    }
    int whole = Math.max(wholeDigits, seen.contains(TypeId.BIGINT) ? 19 : 0);
    return ColumnType.decimal(Math.max(DECIMAL_DIGITS, whole + scale), scale);
  }
}
