package dev.signalbox.ml.store;

import dev.signalbox.copy.db.TableName;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.table.RowWriter;
import dev.signalbox.ml.table.StagingTable;
import dev.signalbox.ml.table.TableColumn;
import dev.signalbox.ml.table.Tables;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.database.Rows;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Saves and loads models. A model is a table whose rows are Base64 chunks of named parts. The part
 * {@code manifest} has a line with the SHA-256 and the name of each other part. The parts of
 * earlier versions have a prefix, as in {@code v3.parameters}, so readers that know no versions get
 * the latest.
 *
 * <p>Every later release must read this format. A change needs a new {@link #FORMAT}.
 */
public final class ModelStore {
  private static final long FORMAT = 1;
  private static final String MANIFEST = "manifest";
  private static final Pattern MANIFEST_LINE =
      Pattern.compile("(?m)^([0-9a-f]{64}) {2}([a-z][a-z0-9_.]{0,63})$");

  /** A multiple of three, so that a part's chunks can be concatenated and then decoded. */
  private static final int CHUNK_BYTES = 3 * 64 * 1024;

  private static final List<TableColumn> COLUMNS =
      List.of(
          new TableColumn(Tables.MODEL_COLUMN, TableColumn.Type.BIGINT),
          new TableColumn("part", TableColumn.Type.KEY),
          new TableColumn("chunk", TableColumn.Type.BIGINT),
          new TableColumn("data", TableColumn.Type.TEXT));

  private final Tables tables;

  public ModelStore(ExtendedSql.Context context) {
    this.tables = new Tables(context);
  }

  /** Fails if a model cannot be saved under this name. Call it before training. */
  public void check(Name name) throws SQLException, IOException {
    Optional<Name> model = Models.withoutVersion(name);
    if (model.isPresent() && tables.find(name).isEmpty() && tables.find(model.get()).isPresent()) {
      throw error(
          ErrorCode.MODEL_TARGET_CONFLICT,
          name,
          "names a version, which cannot change. Write INTO " + model.get().text());
    }
    tables.check(name, Tables.Content.MODEL);
  }

  /** The loaded parts of a stored model, and the checksums of all its parts. */
  record Parts(Map<String, byte[]> loaded, Map<String, String> checksums) {}

  /**
   * Fills the table that replaces a model.
   *
   * @param carried the parts that the database copies from the previous table, with their new names
   */
  void fill(
      StagingTable staging, Map<String, byte[]> parts, Parts previous, Map<String, String> carried)
      throws SQLException, IOException {
    Map<String, String> checksums = checksums(parts);
    carried.forEach(
        (from, to) -> checksums.put(to, Objects.requireNonNull(previous.checksums().get(from))));
    StringBuilder manifest = new StringBuilder();
    checksums.forEach((part, checksum) -> manifest.append(checksum + "  " + part + "\n"));
    staging.write(
        COLUMNS,
        3,
        rows -> {
          write(MANIFEST, manifest.toString().getBytes(StandardCharsets.UTF_8), rows);
          for (Map.Entry<String, byte[]> part : new TreeMap<>(parts).entrySet()) {
            write(part.getKey(), part.getValue(), rows);
          }
        });
    if (!carried.isEmpty()) {
      String renames =
          carried.entrySet().stream()
              .filter(each -> !each.getKey().equals(each.getValue()))
              .map(each -> "when '%s' then '%s'".formatted(each.getKey(), each.getValue()))
              .collect(Collectors.joining(" "));
      tables
          .session()
          .execute(
              "insert into %s select %s, case part %s else part end, chunk, data from %s where part in ('%s')"
                  .formatted(
                      tables.session().quote(staging.name()),
                      Tables.MODEL_COLUMN,
                      renames,
                      tables.session().quote(staging.target()),
                      String.join("', '", carried.keySet())));
    }
  }

  private static void write(String part, byte[] bytes, RowWriter rows) throws SQLException {
    int chunks = Math.max(1, Math.ceilDiv(bytes.length, CHUNK_BYTES));
    for (int chunk = 0; chunk < chunks; chunk++) {
      int start = chunk * CHUNK_BYTES;
      byte[] piece =
          Arrays.copyOfRange(bytes, start, start + Math.min(CHUNK_BYTES, bytes.length - start));
      rows.add(FORMAT, part, chunk, Base64.getEncoder().encodeToString(piece));
    }
  }

  /**
   * The parts of a model that match a LIKE pattern, with their checksums verified.
   *
   * @throws ExtendedException if the table is missing, damaged or not a model
   */
  Parts load(Name name, List<String> patterns) throws SQLException, IOException {
    TableName table =
        tables
            .find(name)
            .orElseThrow(
                () ->
                    error(
                        ErrorCode.MODEL_NOT_FOUND,
                        name,
                        "does not exist. Create it with TO TRAIN"));
    return load(name, table, patterns);
  }

  Parts load(Name name, TableName table, List<String> patterns) throws SQLException, IOException {
    List<String> columns = tables.columns(table);
    if (columns.indexOf(Tables.MODEL_COLUMN) != 0 || !columns.contains("part")) {
      throw error(ErrorCode.MODEL_DAMAGED, name, "is not a table that TO TRAIN of Signalbox wrote");
    }
    Map<String, SortedMap<Long, byte[]>> chunks = new TreeMap<>();
    // One query, so that all chunks belong to one version of the model.
    tables
        .session()
        .query(
            "select * from "
                + tables.session().quote(table)
                + " where part = 'manifest' or part like '"
                + String.join("' or part like '", patterns)
                + "'",
            rows -> read(name, rows, chunks));
    Map<String, byte[]> parts = new TreeMap<>();
    chunks.forEach((part, pieces) -> parts.put(part, concatenate(pieces)));
    String manifest =
        new String(
            Objects.requireNonNullElse(parts.remove(MANIFEST), new byte[0]),
            StandardCharsets.UTF_8);
    Map<String, String> all = new TreeMap<>();
    MANIFEST_LINE
        .matcher(manifest)
        .results()
        .forEach(line -> all.put(line.group(2), line.group(1)));
    Map<String, String> expected = new TreeMap<>(all);
    String wanted = String.join("|", patterns).replace(".", "\\.").replace("%", ".*");
    expected.keySet().removeIf(part -> !part.matches(wanted));
    if (all.isEmpty() || !expected.equals(checksums(parts))) {
      throw damaged(name, "its checksums do not match");
    }
    return new Parts(parts, all);
  }

  private long read(Name name, Rows rows, Map<String, SortedMap<Long, byte[]>> chunks)
      throws SQLException {
    long count = 0;
    for (; rows.next(); count++) {
      tables.session().checkCancelled();
      List<Value> row = rows.values();
      if (row.getFirst() instanceof Value.Int(long format) && format > FORMAT) {
        throw error(
            ErrorCode.MODEL_DAMAGED,
            name,
            "has format " + format + ". Upgrade Signalbox to use it");
      }
      if (row.size() != COLUMNS.size()
          || !row.getFirst().equals(new Value.Int(FORMAT))
          || !(row.get(1) instanceof Value.Text(var _, String part))
          || !(row.get(2) instanceof Value.Int(long chunk))
          || !(row.get(3) instanceof Value.Text(var _, String data))) {
        throw damaged(name, "a row has unexpected values");
      }
      if (chunks.computeIfAbsent(part, _ -> new TreeMap<>()).put(chunk, decode(name, data))
          != null) {
        throw damaged(name, "a chunk occurs twice");
      }
    }
    return count;
  }

  private static byte[] decode(Name name, String data) {
    try {
      return Base64.getDecoder().decode(data);
    } catch (IllegalArgumentException e) {
      throw damaged(name, "a chunk is not Base64");
    }
  }

  private static byte[] concatenate(SortedMap<Long, byte[]> pieces) {
    ByteBuffer whole = ByteBuffer.allocate(pieces.values().stream().mapToInt(p -> p.length).sum());
    pieces.values().forEach(whole::put);
    pieces.clear();
    return whole.array();
  }

  private static Map<String, String> checksums(Map<String, byte[]> parts) {
    Map<String, String> checksums = new TreeMap<>();
    parts.forEach((part, bytes) -> checksums.put(part, Hashes.sha256Hex(bytes)));
    return checksums;
  }

  static ExtendedException damaged(Name name, String problem) {
    return error(ErrorCode.MODEL_DAMAGED, name, "is damaged: " + problem + ". Train it again");
  }

  static ExtendedException error(ErrorCode code, Name name, String problem) {
    return new ExtendedException(
        code, "model \"" + name.text() + "\" " + problem + ".", name.offset());
  }
}
