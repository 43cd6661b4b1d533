package dev.signalbox.copy.type;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.TypeId;

/**
 * A column of the rows that are copied.
 *
 * @param typeName as the source calls it
 * @param type holds all values that have been read
 * @param declaration for a new table, if it is not the usual one of the type; otherwise empty
 * @param doubt why the type must not decide a new column; empty if it may
 */
public record SourceColumn(
    String name,
    String typeName,
    ColumnType type,
    Origin origin,
    Evidence evidence,
    String declaration,
    String doubt) {

  /** What the values mean, where their type does not say it all. */
  public enum Origin {
    ORDINARY,
    /** SQLite compares the spelling of a date, so another SQLite table must get the same. */
    SQLITE,
    /** MySQL's TIMESTAMP: an instant, with the offset of the session that has read it. */
    SESSION_TIME,
    /** Text of binary digits. */
    BITS
  }

  /** What the type rests on. */
  public enum Evidence {
    DECLARED,
    /** The values of a file, or those that contradict the declared type. */
    GUESSED,
    /** There are only NULLs, which fit any column. */
    NO_VALUES
  }

  /** The type of this column in a new table. */
  public String declare(Session session, boolean key) {
    if (!doubt.isEmpty()) {
      throw CopyErrors.invalid(doubt);
    }
    if (origin == Origin.SESSION_TIME
        && type.id() == TypeId.TIMESTAMPTZ
        && session.product() == Product.MYSQL) {
      // Without NULL or a default, some servers add ON UPDATE CURRENT_TIMESTAMP.
      return key ? "TIMESTAMP(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6)" : "TIMESTAMP(6) NULL";
    }
    return declaration.isEmpty() ? SqlTypes.of(type, session, key) : declaration;
  }
}
