package dev.signalbox.copy.task;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetName;
import dev.signalbox.copy.file.SourceFile;
import dev.signalbox.copy.table.AppendLog;
import dev.signalbox.copy.table.DriverTable;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.tabular.TextFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.zip.ZipException;

/**
 * What a table remembers of its files, until it is empty or dropped. The markers share the table of
 * {@code AppendLog}.
 */
final class FileMarkers {
  private static final String TABLE = "_signalbox_appends";
  private static final int IDS_PER_STATEMENT = 500;

  private final TableName log;

  /** Starts the ids of this table's markers. */
  private final String prefix;

  FileMarkers(Session session, String table) throws SQLException, IOException {
    boolean driver = session.product() == Product.OTHER;
    TableName target =
        driver ? DriverTable.named(session, table).name() : TargetName.resolve(session, table);
    log = driver ? new DriverTable(session, target).sibling(TABLE).name() : target.sibling(TABLE);
    prefix = "f" + hash(target.table()).substring(0, 10) + ":";
    if (exists(session, log)
        && (!exists(session, target) || !new Catalog(session).hasRows(target))) {
      // The condition spares the markers of a load that has committed meanwhile.
      session.execute(
          "delete from %s where id like '%s%%'".formatted(session.quote(log), prefix)
              + (exists(session, target)
                  ? " and not exists (select 1 from " + session.quote(target) + ")"
                  : ""));
    }
  }

  static String hash(String text) {
    return Hashes.sha256Hex(text.getBytes(StandardCharsets.UTF_8));
  }

  /** The file's size and hash without gzip, whose bytes differ each time. */
  static String contentOf(SourceFile file) throws IOException {
    MessageDigest digest = Hashes.sha256();
    long size = 0;
    try (InputStream in = TextFile.uncompressed(Files.newInputStream(file.content()))) {
      size = in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    } catch (ZipException | EOFException _) {
      // The file's load reports the damage.
    }
    return size + " " + HexFormat.of().formatHex(digest.digest(), 0, 12);
  }

  String idOf(String subject, String content) {
    return prefix + hash(subject + "\0" + content).substring(0, 24);
  }

  private static boolean exists(Session session, TableName table) throws SQLException {
    return !(session.product() == Product.OTHER
            ? new DriverTable(session, table).columnsIfAny()
            : new Catalog(session).columns(table))
        .isEmpty();
  }

  private static List<List<String>> batches(Collection<String> ids) {
    return ids.stream().gather(Gatherers.windowFixed(IDS_PER_STATEMENT)).toList();
  }

  Map<String, String> read(Session session, Collection<String> ids) throws SQLException {
    Map<String, String> values = new HashMap<>();
    for (List<String> some : batches(exists(session, log) ? ids : List.of())) {
      String query =
          "select id, outputs from %s where id in ('%s')"
              .formatted(session.quote(log), String.join("', '", some));
      session.rows(query, List.of()).forEach(row -> values.put(row.getFirst(), row.getLast()));
    }
    return values;
  }

  void create(Session session) throws SQLException {
    if (!exists(session, log)) {
      session.execute(AppendLog.definition(session, log));
    }
  }

  void write(Session session, Map<String, String> values) throws SQLException {
    Map<String, String> markers = new HashMap<>(values);
    for (Map.Entry<String, String> old : read(session, markers.keySet()).entrySet()) {
      String value = markers.remove(old.getKey());
      if (!old.getValue().equals(value)) {
        session.execute(
            "update %s set outputs = '%s' where id = '%s'"
                .formatted(session.quote(log), value, old.getKey()));
      }
    }
    for (List<String> ids : batches(markers.keySet())) {
      try {
        insert(session, ids, markers);
      } catch (SQLException e) {
        if (session.product() != Product.OTHER) {
          throw e;
        }
        // Not every database takes several rows in VALUES.
        for (String id : ids) {
          insert(session, List.of(id), markers);
        }
      }
    }
  }

  private void insert(Session session, List<String> ids, Map<String, String> markers)
      throws SQLException {
    session.execute(
        ids.stream()
            .map(id -> "('%s', '%s')".formatted(id, markers.get(id)))
            .collect(
                Collectors.joining(
                    ", ", "insert into " + session.quote(log) + " (id, outputs) values ", "")));
  }
}
