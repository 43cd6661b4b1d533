package dev.signalbox.ml.store;

import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.output.Value;
import dev.signalbox.ml.table.RowWriter;
import dev.signalbox.ml.table.TableColumn;
import dev.signalbox.ml.table.TableName;
import dev.signalbox.ml.table.Tables;
import dev.signalbox.sql.child.Extension;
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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Saves and loads models. A model is a table whose rows are Base64 chunks of named parts. The part
 * {@code manifest} has a line with the SHA-256 and the name of each other part.
 *
 * <p>Every later release must read this format. A change needs a new {@link #FORMAT}.
 */
public final class ModelStore {
  private static final long FORMAT = 1;
  private static final String MANIFEST = "manifest";
  private static final Pattern PART_NAME = Pattern.compile("[a-z][a-z0-9_.]{0,63}");

  /** A multiple of three, so that a part's chunks can be concatenated and then decoded. */
  private static final int CHUNK_BYTES = 3 * 64 * 1024;

  private static final List<TableColumn> COLUMNS =
      List.of(
          new TableColumn(Tables.MODEL_COLUMN, TableColumn.Type.BIGINT),
          new TableColumn("part", TableColumn.Type.KEY),
          new TableColumn("chunk", TableColumn.Type.BIGINT),
          new TableColumn("data", TableColumn.Type.TEXT));

  private final Tables tables;

  public ModelStore(Extension.Context context) {
    this.tables = new Tables(context);
  }

  /** Fails if a model cannot be saved under this name. Call it before training. */
  public void check(Name name) throws SQLException {
    tables.check(name, Tables.Content.MODEL);
  }

  /** Creates or replaces a model atomically. Part names are lower-case words. */
  public void save(Name name, Map<String, byte[]> parts) throws SQLException, IOException {
    for (String part : parts.keySet()) {
      if (part.equals(MANIFEST) || !PART_NAME.matcher(part).matches()) {
        throw new IllegalArgumentException("not a valid part name: " + part);
      }
    }
    tables.replace(
        name,
        Tables.Content.MODEL,
        COLUMNS,
        3,
        rows -> {
          write(MANIFEST, manifest(parts), rows);
          for (Map.Entry<String, byte[]> part : new TreeMap<>(parts).entrySet()) {
            write(part.getKey(), part.getValue(), rows);
          }
        });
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
   * The parts of a model, with their checksums verified.
   *
   * @throws ExtendedException if the table is missing, damaged or not a model
   */
  public Map<String, byte[]> load(Name name) throws SQLException, IOException {
    TableName table =
        tables
            .find(name)
            .orElseThrow(
                () ->
                    error(
                        ErrorCode.MODEL_NOT_FOUND,
                        name,
                        "does not exist. Create it with TO TRAIN"));
    if (!tables.columns(table).getFirst().equals(Tables.MODEL_COLUMN)) {
      throw error(ErrorCode.MODEL_DAMAGED, name, "is not a table that TO TRAIN of Signalbox wrote");
    }
    Map<String, SortedMap<Long, byte[]>> chunks = new TreeMap<>();
    // One query, so that all chunks belong to one version of the model.
    tables
        .session()
        .query("select * from " + tables.session().quote(table), rows -> read(name, rows, chunks));
    Map<String, byte[]> parts = new TreeMap<>();
    chunks.forEach((part, pieces) -> parts.put(part, concatenate(pieces)));
    if (!Arrays.equals(parts.remove(MANIFEST), manifest(parts))) {
      throw damaged(name, "its checksums do not match");
    }
    return parts;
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

  private static byte[] manifest(Map<String, byte[]> parts) {
    StringBuilder lines = new StringBuilder();
    new TreeMap<>(parts)
        .forEach((part, bytes) -> lines.append(Hashes.sha256Hex(bytes) + "  " + part + "\n"));
    return lines.toString().getBytes(StandardCharsets.UTF_8);
  }

  static ExtendedException damaged(Name name, String problem) {
    return error(ErrorCode.MODEL_DAMAGED, name, "is damaged: " + problem + ". Train it again");
  }

  private static ExtendedException error(ErrorCode code, Name name, String problem) {
    return new ExtendedException(
        code, "model \"" + name.text() + "\" " + problem + ".", name.offset());
  }
}
