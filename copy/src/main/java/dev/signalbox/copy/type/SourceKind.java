package dev.signalbox.copy.type;

import dev.signalbox.copy.type.SourceColumn.Origin;
import dev.signalbox.rows.output.Value;
import java.util.UUID;

/** The kinds of values that {@link ConversionTable} tells apart. */
enum SourceKind {
  BOOLEAN("boolean"),
  INTEGER("integer"),
  DECIMAL("decimal"),
  FLOAT("float"),
  TEXT("text"),
  BINARY("binary"),
  BITS("bit string"),
  DATE("date"),
  TIME("time"),
  TIMESTAMP("timestamp"),
  INSTANT("timestamp with time zone"),
  SESSION_TIME("MySQL's TIMESTAMP"),
  INTERVAL("interval"),
  UUID("UUID"),
  JSON("JSON, struct or map"),
  LIST("list");

  final String label;

  SourceKind(String label) {
    this.label = label;
  }

  /** Classifies a single value, because SQLite and files do not enforce column types. */
  static SourceKind of(Value value, Origin origin) {
    if (value instanceof Value.Text text) {
      return switch (text.kind()) {
        case STRING -> origin == Origin.BITS ? BITS : TEXT;
        case DECIMAL -> DECIMAL;
        case DATE -> DATE;
        case TIME -> TIME;
        case TIMESTAMP -> TIMESTAMP;
        case TIMESTAMP_TZ -> origin == Origin.SESSION_TIME ? SESSION_TIME : INSTANT;
        case INTERVAL -> INTERVAL;
        case UUID -> UUID;
        case JSON -> JSON;
      };
    }
    if (value instanceof Value.Int) {
      return INTEGER;
    }
    if (value instanceof Value.Real) {
      return FLOAT;
    }
    return value instanceof Value.Bool ? BOOLEAN : value instanceof Value.Bytes ? BINARY : LIST;
  }
}
