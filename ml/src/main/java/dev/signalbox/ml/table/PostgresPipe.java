package dev.signalbox.ml.table;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.table.Session.Product;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.sql.extended.ExtendedException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyOut;

/**
 * Passes binary COPY data between PostgreSQL databases undecoded. Unlike text, it does not depend
 * on session settings.
 */
public final class PostgresPipe {
  private static final int BUFFER_BYTES = 64 * 1024;
  private static final Pattern SUBQUERY = Pattern.compile("(?i)\\(|(select|with|values|table)\\b");

  /** The types whose binary form means the same in every database. */
  private static final Pattern PORTABLE =
      Pattern.compile(
          "_?(bool|int[248]|float[48]|numeric(\\(.*)?|text|varchar|bpchar|bytea|date|time(stamp)?(tz)?|interval|uuid|jsonb?|xml|inet|cidr|macaddr8?|varbit|point|tsvector|(int[48]|num|date|ts|tstz)range)");

  private final Session source;
  private final Session target;
  private final TableLoad load;
  private long rows;

  /** Closing the target's connection discards what is not committed. */
  public PostgresPipe(Session source, Session target, CopyOrder order) throws SQLException {
    this.source = source;
    this.target = target;
    this.load = new TableLoad(target, order);
  }

  /** Redshift and CockroachDB speak the protocol without binary COPY. */
  public static boolean supports(Session session) throws SQLException {
    return session.product() == Product.POSTGRES
        && driver(session).getParameterStatus("crdb_version") == null
        && session.database().connection().getMetaData().getDatabaseMajorVersion() >= 10;
  }

  private static PGConnection driver(Session session) throws SQLException {
    return session.database().connection().unwrap(PGConnection.class);
  }

  /** Returns false, without having run the query, if its values need to be converted or checked. */
  public boolean transfer(String query) throws SQLException, IOException {
    List<Column> result = describe(query);
    if (result.isEmpty()) {
      return false;
    }
    TypedRows.requireDistinctNames(result);
    Map<String, String> ownTypes = new HashMap<>();
    result.stream()
        .filter(column -> PORTABLE.matcher(plain(column.type())).matches())
        .forEach(column -> ownTypes.put(column.name(), plain(column.type())));
    try {
      load.begin(result, ownTypes);
    } catch (SQLException e) {
      throw rejected(e);
    }
    List<String> items =
        IntStream.range(0, result.size())
            .boxed()
            .flatMap(i -> item(result.get(i), load.columns().get(i)).stream())
            .toList();
    if (items.size() < result.size()) {
      load.close();
      return false;
    }
    if (!load.isRepeat()) {
      // Behind a pooler, this also sets the run's parameters.
      source.control("begin");
      pump(
          "copy (select "
              + String.join(", ", items)
              + " from (\n"
              + query
              + "\n) q) to stdout (format binary)");
      source.control("commit");
    }
    return true;
  }

  /** Empty if it fails as a subquery. Running it alone then reports the error at its place. */
  private List<Column> describe(String query) throws SQLException, IOException {
    List<Column> columns = new ArrayList<>();
    if (SUBQUERY.matcher(query).lookingAt() && !source.database().inTransaction()) {
      try {
        source.query(
            "select * from (\n" + query + "\n) q limit 0",
            empty -> {
              columns.addAll(empty.columns());
              return Session.skip(empty);
            });
      } catch (SQLException e) {
        source.database().failed();
        source.checkCancelled();
      }
    }
    return columns;
  }

  private static String plain(String type) {
    return switch (type) {
      case "smallserial" -> "int2";
      case "serial" -> "int4";
      case "bigserial" -> "int8";
      default -> type;
    };
  }

  /** The select item whose bytes the column stores without loss. */
  private Optional<String> item(Column from, TargetColumn to) {
    String name = source.quote(from.name());
    String type = plain(to.typeName());
    String own = plain(from.type());
    TypeId id = (to.type().id() == TypeId.LIST ? to.type().element() : to.type()).id();
    boolean limited =
        id == TypeId.VARCHAR
            ? to.limit() < Integer.MAX_VALUE
            : (type.matches("_?(time.*|interval)") && to.limit() < 6);
    boolean exact =
        type.equals(own)
            || (own.matches("int[248]") && type.matches("int[248]"))
            || (own.startsWith("numeric") && type.equals("numeric"))
            || (type.matches("text|varchar")
                && Set.of(TypeId.VARCHAR, TypeId.OTHER).contains(from.logicalType().id()));
    return (exact && !limited && PORTABLE.matcher(type).matches())
        ? Optional.of(own.equals("bpchar") ? name : name + "::" + type)
        : Optional.empty();
  }

  private void pump(String copyOut) throws SQLException {
    source.checkCancelled();
    source
        .cancellation()
        .started(
            () -> {
              driver(source).cancelQuery();
              driver(target).cancelQuery();
            });
    try {
      CopyIn in;
      try {
        in =
            driver(target)
                .getCopyAPI()
                .copyIn(
                    "copy "
                        + target.quote(load.destination())
                        + " ("
                        + load.columnList()
                        + ") from stdin (format binary)");
      } catch (SQLException e) {
        throw rejected(e);
      }
      CopyOut out = driver(source).getCopyAPI().copyOut(copyOut);
      ByteWriter buffer = new ByteWriter(2 * BUFFER_BYTES);
      for (byte[] row = out.readFromCopy(); row != null; row = out.readFromCopy()) {
        buffer.raw(row, 0, row.length);
        if (buffer.size() >= BUFFER_BYTES) {
          send(in, buffer, false);
        }
      }
      send(in, buffer, true);
      rows = out.getHandledRowCount();
    } finally {
      source.cancellation().ended();
    }
  }

  private void send(CopyIn in, ByteWriter buffer, boolean last) {
    try {
      in.writeToCopy(buffer.toByteArray(), 0, buffer.size());
      buffer.clear();
      if (last) {
        in.endCopy();
      }
    } catch (SQLException e) {
      throw rejected(e);
    }
  }

  private ExtendedException rejected(SQLException error) {
    return new ExtendedException(
        ErrorCode.COPY_FAILED,
        "the target failed: " + target.database().failure(error, "").withState());
  }

  public long rows() {
    return rows;
  }

  /** Returns the task outputs of the attempt that has committed. */
  public Map<String, String> commit(Map<String, String> outputs) throws SQLException, IOException {
    return load.commit(outputs);
  }
}
