package dev.signalbox.ml.table;

import dev.signalbox.core.output.ColumnType;
import dev.signalbox.core.output.Value;
import java.math.BigDecimal;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds a type that holds all values of a column. It is the declared one, if that does. */
final class TypeProfile {
  private static final int DECIMAL_DIGITS = 38;
  private static final Set<ColumnType.Id> NUMBERS =
      EnumSet.of(
          ColumnType.Id.BOOLEAN, ColumnType.Id.BIGINT, ColumnType.Id.DOUBLE, ColumnType.Id.DECIMAL);

  private final ColumnType declared;
  private final Set<ColumnType.Id> seen = EnumSet.noneOf(ColumnType.Id.class);
  private @Nullable TypeProfile elements;
  private int wholeDigits;
  private int scale;
  private boolean finite = true;
  private boolean fitsDouble = true;

  TypeProfile(ColumnType declared) {
    this.declared = declared;
  }

  void add(Value value) {
    switch (value) {
      case Value.Null _ -> {}
      case Value.Bool _ -> seen.add(ColumnType.Id.BOOLEAN);
      case Value.Bytes _ -> seen.add(ColumnType.Id.BLOB);
      case Value.Int(long number) -> {
        seen.add(ColumnType.Id.BIGINT);
        fitsDouble &= number >= -(1L << 53) && number <= 1L << 53;
      }
      case Value.Real _ -> seen.add(ColumnType.Id.DOUBLE);
      case Value.Text text -> seen.add(typeOf(text));
      case Value.Array array -> {
        seen.add(ColumnType.Id.LIST);
        if (elements == null) {
          elements =
              new TypeProfile(
                  declared.id() == ColumnType.Id.LIST
                      ? declared.element()
                      : ColumnType.of(ColumnType.Id.ANY));
        }
        array.values().forEach(elements::add);
      }
    }
  }

  private ColumnType.Id typeOf(Value.Text text) {
    return switch (text.kind()) {
      case STRING -> ColumnType.Id.VARCHAR;
      case DECIMAL -> {
        measure(text.value());
        yield ColumnType.Id.DECIMAL;
      }
      case TIME -> Temporals.isTime(text.value()) ? ColumnType.Id.TIME : ColumnType.Id.VARCHAR;
      case TIMESTAMP_TZ -> ColumnType.Id.TIMESTAMPTZ;
      case DATE, TIMESTAMP, INTERVAL, UUID, JSON -> ColumnType.Id.valueOf(text.kind().name());
    };
  }

  private void measure(String decimal) {
    if (!Character.isDigit(decimal.charAt(decimal.length() - 1))) {
      finite = false;
      return;
    }
    BigDecimal number = new BigDecimal(decimal);
    wholeDigits =
        Math.max(wholeDigits, number.signum() == 0 ? 0 : number.precision() - number.scale());
    scale = Math.max(scale, number.scale());
    fitsDouble = fitsDouble && declared.id() == ColumnType.Id.ANY && Conversion.fitsDouble(number);
  }

  /** Whether values that are not text become text. */
  boolean isDegraded() {
    return type().id() == ColumnType.Id.VARCHAR
        && (seen.size() > 1
            || (declared.id() != ColumnType.Id.VARCHAR && declared.id() != ColumnType.Id.ANY));
  }

  /** It stays ANY only if all values are NULL. */
  ColumnType type() {
    if (seen.isEmpty()) {
      return declared.equals(ColumnType.of(ColumnType.Id.DECIMAL))
          ? ColumnType.decimal(DECIMAL_DIGITS, 9)
          : declared;
    }
    if (elements != null) {
      return seen.size() == 1
          ? ColumnType.list(elements.type())
          : ColumnType.of(ColumnType.Id.JSON);
    }
    if (holdsAll()) {
      return declared;
    }
    if (seen.contains(ColumnType.Id.DECIMAL) || seen.size() > 1) {
      return common();
    }
    return ColumnType.of(seen.iterator().next());
  }

  private boolean holdsAll() {
    return switch (declared.id()) {
      case DECIMAL ->
          finite
              && declared.precision() > 0
              && scale <= declared.scale()
              && wholeDigits <= declared.precision() - declared.scale();
      case UBIGINT, STRUCT, MAP -> true;
      case OTHER -> seen.equals(Set.of(ColumnType.Id.VARCHAR));
      case TIMETZ -> seen.equals(Set.of(ColumnType.Id.TIME));
      default -> seen.equals(Set.of(SqlTypes.family(declared.id())));
    };
  }

  private ColumnType common() {
    if (!NUMBERS.containsAll(seen)
        || (seen.contains(ColumnType.Id.BOOLEAN) && declared.id() != ColumnType.Id.BOOLEAN)) {
      return ColumnType.of(
          seen.equals(Set.of(ColumnType.Id.DATE, ColumnType.Id.TIMESTAMP))
              ? ColumnType.Id.TIMESTAMP
              : ColumnType.Id.VARCHAR);
    }
    if (seen.contains(ColumnType.Id.BOOLEAN)) {
      return ColumnType.of(ColumnType.Id.BIGINT);
    }
    if (!finite) {
      return ColumnType.of(ColumnType.Id.DECIMAL);
    }
    if (fitsDouble || seen.contains(ColumnType.Id.DOUBLE)) {
      return ColumnType.of(fitsDouble ? ColumnType.Id.DOUBLE : ColumnType.Id.VARCHAR);
    }
    int whole = Math.max(wholeDigits, seen.contains(ColumnType.Id.BIGINT) ? 19 : 0);
    return ColumnType.decimal(Math.max(DECIMAL_DIGITS, whole + scale), scale);
  }
}
