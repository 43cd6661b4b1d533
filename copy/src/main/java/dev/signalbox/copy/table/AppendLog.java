package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Replacement;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TransactionalReplacement;
import dev.signalbox.copy.type.SqlTypes;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.FileKeys.Name;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.sql.CopyOrder;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Records an append in the same transaction, so a retry knows whether it has committed. */
public final class AppendLog {
  private static final String TABLE = "_signalbox_appends";

  private final Session session;
  private final TableName table;
  private final TableName target;
  private final String id;
  private final boolean used;

  /** A merge with {@code time-column} keeps the markers of its files in the table. */
  private final boolean needsTable;

  private @Nullable Map<String, String> earlier;

  AppendLog(Session session, TableName target, CopyOrder order) {
    this.session = session;
    this.target = target;
    this.table = target.sibling(TABLE);
    this.id =
        UUID.nameUUIDFromBytes((order.id() + "/" + target.table()).getBytes(StandardCharsets.UTF_8))
            .toString();
    this.used = order.spec().mode() == Mode.APPEND && order.spec().atomic();
    boolean marks =
        order.spec().mode() == Mode.MERGE && order.format().keys().has(Name.TIME_COLUMN);
    this.needsTable = used || (marks && order.spec().atomic());
  }

  /**
   * Looks up whether an earlier attempt has committed this append. The caller must hold the
   * target's lock, which guarantees that any such attempt has ended.
   */
  void open(Replacement replacement, boolean targetExists) throws SQLException {
    if (needsTable && new Catalog(session).columns(table).isEmpty()) {
      if (replacement instanceof TransactionalReplacement transaction) {
        transaction.lock(table.schema());
      }
      create();
    }
    if (!used) {
      return;
    }
    String where = " from " + session.quote(table) + " where id = ?";
    for (String outputs : session.strings("select outputs" + where, List.of(id))) {
      // An earlier attempt has appended its rows. Skip this append only if the target still has
      // rows, because the retry may have dropped or emptied it.
      if (targetExists && new Catalog(session).hasRows(target)) {
        earlier = new ByteReader(Base64.getDecoder().decode(outputs)).map();
      } else {
        session.update("delete" + where, List.of(id));
      }
    }
  }

  /** The statement that creates the table. */
  public static String definition(Session session, TableName table) {
    return "create table if not exists "
        + session.quote(table)
        + " (id varchar(36) primary key, outputs "
        + SqlTypes.of(ColumnType.of(TypeId.VARCHAR), session, false)
        + ", appended_at timestamp default current_timestamp)";
  }

  private void create() throws SQLException {
    try {
      session.execute(definition(session, table));
    } catch (SQLException e) {
      throw CopyErrors.invalid(
          "cannot create "
              + TABLE
              + (used ? ", which keeps a retry from doubling rows" : ", which has the files' times")
              + ". Create it, or set \"atomic: false\". The database says: "
              + e.getMessage());
    }
  }

  /**
   * The task outputs of an earlier attempt that committed this append, if any. They replace this
   * attempt's outputs, whose watermark (such as the highest id) could cover rows that were never
   * copied.
   */
  Optional<Map<String, String>> earlier() {
    return Optional.ofNullable(earlier);
  }

  void add(Map<String, String> outputs) throws SQLException {
    if (used) {
      session.update(
          "insert into " + session.quote(table) + " (id, outputs) values (?, ?)",
          List.of(
              id,
              Base64.getEncoder().encodeToString(new ByteWriter(64).map(outputs).toByteArray())));
    }
  }
}
