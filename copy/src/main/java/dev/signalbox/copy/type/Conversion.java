package dev.signalbox.copy.type;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.type.SourceColumn.Origin;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts rows to values for the target's columns, using {@link ConversionTable}. */
public final class Conversion {
  public static final class UnfitValueException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UnfitValueException(String columnAndValue) {
      super(columnAndValue);
    }
  }

  private final List<TargetColumn> columns;
  private final TargetType[] types;
  private final Origin[] origins;
  private final @Nullable KeySpellings[] spellings;

  /** Queries the database's settings, so the connection must not be streaming rows. */
  public Conversion(Session session, List<SourceColumn> sources, List<TargetColumn> columns)
      throws SQLException {
    this.columns = columns;
    this.spellings = new KeySpellings[columns.size()];
    this.types = new TargetType[columns.size()];
    this.origins = sources.stream().map(SourceColumn::origin).toArray(Origin[]::new);
    for (int i = 0; i < types.length; i++) {
      types[i] = new TargetType(session, columns.get(i));
    }
  }

  /** Makes a merge format its text keys like the table's existing keys. */
  public void matchKeys(
      Session session, TableName table, List<SourceColumn> sources, List<String> keys)
      throws SQLException {
    for (int i = 0; i < types.length; i++) {
      String name = columns.get(i).name();
      TypeId source = SqlTypes.family(sources.get(i).type().id());
      if (types[i].kind == TargetKind.TEXT
          && KeySpellings.differFor(source, session.rules())
          && keys.stream().anyMatch(name::equalsIgnoreCase)) {
        spellings[i] = new KeySpellings(session, table, name, source);
      }
    }
  }

  /** The types as which a file's fields should be parsed. */
  public List<TypeId> targets() {
    return Stream.of(types)
        .map(
            to ->
                switch (to.kind) {
                  // For the other two types, a file's reader cuts the fraction to microseconds.
                  case INSTANT -> to.scale > 6 ? TypeId.TIMESTAMP_NS : TypeId.TIMESTAMPTZ;
                  case TIMESTAMP -> to.scale > 6 ? TypeId.TIMESTAMP_NS : to.type.id();
                  case BITS -> TypeId.OTHER;
                  case ANY -> to.hasNumericAffinity() ? TypeId.DECIMAL : TypeId.ANY;
                  default -> to.type.id();
                })
        .toList();
  }

  /** Whether MySQL must take the rows in UTC, because a repeated local hour is ambiguous. */
  public boolean needsUtcSession() {
    return Stream.of(types).anyMatch(to -> to.product == Product.MYSQL && !to.zone.isEmpty());
  }

  public @Nullable Object[] of(List<Value> row) {
    @Nullable Object[] cells = new Object[types.length];
    for (int i = 0; i < cells.length; i++) {
      try {
        cells[i] = cell(row.get(i), i);
      } catch (Unfit e) {
        throw new UnfitValueException(
            describe(columns.get(i), Texts.of(row.get(i))) + " " + e.getMessage());
      }
    }
    return cells;
  }

  /** The part of a message that names a column and a value. */
  public static String describe(TargetColumn column, String value) {
    return "column %s (%s): %s"
        .formatted(Quoting.quote(column.name()), column.typeName(), Quoting.quote(value));
  }

  private @Nullable Object cell(Value value, int at) {
    KeySpellings keys = spellings[at];
    Object cell =
        ConversionTable.convert(keys == null ? value : keys.match(value), origins[at], types[at]);
    if (cell == null && types[at].product == Product.MYSQL) {
      Unfit.unless(
          types[at].kind != TargetKind.INSTANT || !columns.get(at).required(),
          "would become the current time");
    }
    return cell;
  }

  /** Adds the names of the columns in which this row's values do not fit. */
  public void findUnfit(List<Value> row, Set<String> names) {
    for (int i = 0; i < types.length; i++) {
      try {
        if (!names.contains(columns.get(i).name())) {
          cell(row.get(i), i);
        }
      } catch (Unfit e) {
        names.add(columns.get(i).name());
      }
    }
  }

  /** Lines for the log, about the columns whose values are exact but lose their type or zone. */
  public List<String> notes(List<SourceColumn> sources) {
    return IntStream.range(0, types.length)
        .boxed()
        .flatMap(
            i ->
                Stream.concat(
                    change(sources.get(i), types[i]).stream()
                        .map(change -> subject(sources.get(i)) + change),
                    warning(sources.get(i), i).stream()))
        .toList();
  }

  private Optional<String> warning(SourceColumn source, int at) {
    KeySpellings keys = spellings[at];
    if (keys != null && (keys.warning().isPresent() || source.type().id() != TypeId.BLOB)) {
      return keys.warning();
    }
    return Release04Types.difference(source, types[at])
        .filter(_ -> types[at].rules == JobRules.UNKNOWN)
        .map(
            old ->
                WarningCode.RELEASE_CHANGED_RESULT.prefix()
                    + JobRules.warning(
                        "in column " + Quoting.quote(source.name()) + ", release 0.4 stored " + old)
                    + ".");
  }

  private static String subject(SourceColumn source) {
    return "Column %s (%s) is stored "
        .formatted(
            Quoting.quote(source.name()),
            source.type().id() == TypeId.OTHER ? source.typeName() : source.type());
  }

  private static Optional<String> change(SourceColumn source, TargetType to) {
    TypeId from = SqlTypes.family(source.type().id());
    if (source.evidence() == SourceColumn.Evidence.NO_VALUES) {
      return Optional.empty();
    }
    if (from == TypeId.TIMESTAMPTZ && to.kind == TargetKind.TIMESTAMP) {
      return Optional.of(
          source.origin() == Origin.SESSION_TIME
              ? "in the local time of the source's session, without a time zone."
              : "in UTC, without a time zone.");
    }
    if (!to.zone.isEmpty()
        && (from == TypeId.DATE || from == TypeId.TIMESTAMP || from == TypeId.VARCHAR)) {
      return Optional.of(
          "as an instant. Values without an offset are read in the target's time zone, "
              + to.zone
              + "."
              + (to.repeated == null
                  ? ""
                  : " " + to.repeated + " occurs twice there, and is read as the later time."));
    }
    return Optional.of("as text.").filter(_ -> becomesText(source.type(), to.type));
  }

  private static boolean becomesText(ColumnType from, ColumnType to) {
    if (from.id() == to.id() && from.fields().size() == to.fields().size()) {
      return IntStream.range(0, to.fields().size())
          .anyMatch(i -> becomesText(from.fields().get(i).type(), to.fields().get(i).type()));
    }
    return (to.id() == TypeId.VARCHAR || to.id() == TypeId.JSON)
        && from.id() != TypeId.VARCHAR
        && from.id() != TypeId.ANY;
  }
}
