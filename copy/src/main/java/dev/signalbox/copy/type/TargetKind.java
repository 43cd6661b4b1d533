package dev.signalbox.copy.type;

/** The kinds of columns that {@link ConversionTable} tells apart. */
enum TargetKind {
  BOOLEAN("boolean"),
  INTEGER("integer"),
  DECIMAL("decimal, money"),
  FLOAT("float, double"),
  TEXT("text"),
  ENUM("MySQL's ENUM and SET"),
  BINARY("binary"),
  BITS("bit string"),
  DATE("date"),
  TIME("time"),
  TIMESTAMP("timestamp"),
  INSTANT("timestamp with time zone, MySQL's TIMESTAMP"),
  INTERVAL("interval"),
  UUID("UUID"),
  JSON("JSON"),
  NESTED("list, struct, map"),
  ANY("a SQLite column without a known type"),
  OTHER("any other type, such as inet or an enum");

  final String label;

  TargetKind(String label) {
    this.label = label;
  }
}
