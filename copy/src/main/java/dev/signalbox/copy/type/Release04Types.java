package dev.signalbox.copy.type;

import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.type.SourceColumn.Origin;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.JsonText;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Where the types and conversions of release 0.4 differ from {@link ConversionTable}. */
public final class Release04Types {
  private static final Pattern LOCAL_TIME =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d(:\\d\\d(\\.\\d+)?)?");
  private static final Pattern INSTANT = Pattern.compile(LOCAL_TIME + "([-+][\\d:]+)?");

  private Release04Types() {}

  /**
   * Whether release 0.4 kept this column when replacing a table's rows. The {@code declaration} is
   * the SQL type that the source would get in a new table.
   */
  public static boolean suits(ColumnType source, ColumnType column, String declaration) {
    TypeId from = SqlTypes.family(source.id());
    TypeId to = SqlTypes.family(column.id());
    boolean usual = SqlTypes.suits(source, column);
    return from == TypeId.ANY
        || switch (to) {
          case VARCHAR -> from == to || declaration.matches("(LONG)?TEXT.*|(VAR)?CHAR.*|JSON");
          case DECIMAL ->
              usual && (from != to || column.precision() == 0 || source.scale() <= column.scale());
          case BIGINT -> usual || from == TypeId.BOOLEAN;
          case UUID, JSON, INTERVAL -> usual || declaration.equals(to.name());
          case LIST -> from == to && suits(source.element(), column.element(), declaration);
          case STRUCT, MAP -> column.equals(ColumnType.parse(declaration));
          default -> usual;
        };
  }

  /**
   * Release 0.4 treated MySQL's TIMESTAMP as a local time. The values still keep their offset for a
   * target column with a time zone.
   */
  public static SourceColumn column(SourceColumn now) {
    return (now.origin() == Origin.SESSION_TIME && now.type().id() == TypeId.TIMESTAMPTZ)
        ? new SourceColumn(
            now.name(),
            now.typeName(),
            ColumnType.of(TypeId.TIMESTAMP),
            now.origin(),
            now.evidence(),
            "",
            "")
        : now;
  }

  /** Converts a value as release 0.4 did, or returns null if the current rule applies. */
  static @Nullable Object cell(Value value, SourceKind from, TargetType to) {
    return switch (to.kind) {
      case TEXT -> Texts.limited(Value.Text.of(text(value, from)), to);
      case OTHER -> from == SourceKind.BINARY ? null : text(value, from);
      // Release 0.4 did not check ENUM labels, but let MySQL match them case-insensitively.
      case ENUM -> text(value, from);
      case BINARY ->
          (value instanceof Value.Bytes(byte[] bytes) && bytes.length <= to.length) ? bytes : null;
      // Release 0.4 allowed a bare number as an interval, which PostgreSQL reads as seconds.
      case INTERVAL ->
          (to.product == Product.POSTGRES && Texts.of(value).matches("-?\\d+(\\.\\d{1,6})?"))
              ? Texts.of(value)
              : null;
      case ANY ->
          (to.type.id() == TypeId.ANY && value instanceof Value.Text) ? text(value, from) : null;
      case TIMESTAMP, INSTANT ->
          to.product == Product.SQLITE ? inSqlite(text(value, from), to) : null;
      default -> null;
    };
  }

  private static String text(Value value, SourceKind from) {
    return switch (value) {
      case Value.Text text ->
          from == SourceKind.SESSION_TIME
              ? text.value().replaceFirst("(Z|[-+][\\d:]+)$", "")
              : text.value();
      case Value.Real(double number) -> Double.toString(number);
      case Value.Bytes(byte[] bytes) -> Base64.getEncoder().encodeToString(bytes);
      default -> JsonText.TRUSTING.of(value);
    };
  }

  /** Formats a timestamp as release 0.4 stored it in SQLite: as text, with its original digits. */
  private static @Nullable String inSqlite(String text, TargetType to) {
    String spelled = text.replace('T', ' ').replace("Z", "+00:00");
    boolean zoned = to.kind == TargetKind.INSTANT;
    spelled = zoned ? spelled : spelled.replaceFirst("\\+00(:?00)?$", "");
    return (zoned ? INSTANT : LOCAL_TIME).matcher(spelled).matches() ? spelled : null;
  }

  /** Describes what release 0.4 stored for this column, if that differs from today. */
  static Optional<String> difference(SourceColumn source, TargetType to) {
    if (source.origin() == Origin.SESSION_TIME
        && (to.kind == TargetKind.TEXT || to.kind == TargetKind.INSTANT)) {
      return Optional.of("local times");
    }
    if (source.typeName().equals("money")) {
      return Optional.of("text with a currency sign");
    }
    if (to.kind != TargetKind.TEXT || source.evidence() != SourceColumn.Evidence.DECLARED) {
      return Optional.empty();
    }
    return switch (SqlTypes.family(source.type().id())) {
      case DOUBLE -> Optional.of("whole numbers with \".0\"");
      case BLOB -> Optional.of("Base64");
      case TIMESTAMP -> Optional.of("times with a T").filter(_ -> source.origin() == Origin.SQLITE);
      default -> Optional.empty();
    };
  }
}
