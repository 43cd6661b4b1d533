package dev.signalbox.copy.file;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.table.NewTable;
import dev.signalbox.copy.table.RowSource;
import dev.signalbox.copy.table.TypedRows;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.copy.type.SqlTypes;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.text.Quoting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.arrow.vector.ipc.ReadChannel;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;

/** Reads and writes Parquet files with an empty DuckDB database. */
public final class ParquetFile {
  /** Limits a row group's size, because DuckDB buffers the whole group in memory. */
  private static final int ROW_GROUP_BYTES = 16 << 20;

  private static final int ROW_GROUP_ROWS = 122_880;
  private static final int DECIMAL_DIGITS_MAX = 38;

  private static final byte[] MAGIC = {'P', 'A', 'R', '1'};

  private final Session duckDb;
  private final String path;

  /** A top-level column, and whether it contains INT96 timestamps at any depth. */
  private record Part(String name, boolean int96) {}

  public ParquetFile(Session duckDb, Path file) {
    this.duckDb = duckDb;
    this.path = "'" + file.toString().replace("'", "''") + "'";
  }

  private String pattern() {
    return path.replaceAll("[*?\\[]", "[$0]");
  }

  /** The query for the rows. It corrects or rejects values that DuckDB's reader would change. */
  public String query() throws SQLException, IOException {
    List<Part> parts = parts();
    TypedRows.requireDistinctNames(parts.stream().map(Part::name).toList());
    Map<String, String> units = duckDb.rules() == JobRules.V0_4 ? Map.of() : durationUnits();
    if (!units.isEmpty()) {
      duckDb.warnOfRules("durations become intervals, where release 0.4 loaded integers");
    }
    String items =
        parts.stream()
            .map(part -> item(part.name, units.getOrDefault(part.name, "")))
            .collect(Collectors.joining(", "));
    return "select "
        + (units.isEmpty() ? "*" : items)
        + from(hasNanoseconds(parts) ? "timestamp_ns" : "timestamp");
  }

  public static boolean isParquet(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return Arrays.equals(in.readNBytes(MAGIC.length), MAGIC);
    }
  }

  /**
   * Whether the file is an empty data frame, which DuckDB cannot open. Its footer, in Thrift's
   * compact protocol, starts with a version and a schema that lists only the root.
   */
  public static boolean lacksColumns(Path file) throws IOException {
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      long end = in.length() - Integer.BYTES - MAGIC.length;
      if (end < MAGIC.length || !isParquet(file)) {
        return false;
      }
      in.seek(end);
      long footer = end - Integer.reverseBytes(in.readInt());
      if (footer != MAGIC.length) {
        return false;
      }
      in.seek(footer);
      return (in.readInt() & 0xff00ffff) == 0x1500191c;
    }
  }

  /**
   * The query for the rows of all files, by their names in messages.
   *
   * @param numbered whether a last column has the position of each row's file
   * @param narrow gets the files that lack columns which others have
   */
  public static String query(
      Session duckDb, Map<String, Path> files, boolean numbered, Set<String> narrow)
      throws SQLException, IOException {
    ParquetColumns columns = new ParquetColumns(duckDb);
    // A file without rows often has other types, because its writer had no values to go by.
    Set<Path> empty = new HashSet<>();
    for (Path file : files.size() > 1 ? files.values() : List.<Path>of()) {
      String pattern = new ParquetFile(duckDb, file).pattern();
      if (duckDb.string("select count(*) from read_parquet(" + pattern + ")").equals("0")) {
        empty.add(file);
      }
    }
    if (empty.size() == files.size()) {
      empty.remove(files.values().iterator().next());
    }
    for (Map.Entry<String, Path> file : files.entrySet()) {
      if (!empty.contains(file.getValue())) {
        columns.add(file.getKey(), new ParquetFile(duckDb, file.getValue()).query());
      }
    }
    Map<String, String> widened = columns.widened();
    widened.keySet().stream().filter(columns::lacksColumns).forEach(narrow::add);
    List<String> queries = new ArrayList<>();
    int position = 0;
    for (String file : files.keySet()) {
      String query = widened.get(file);
      if (query != null) {
        queries.add(
            numbered
                ? "select *, %d::bigint as _signalbox_file from (%s)".formatted(position, query)
                : query);
      }
      position++;
    }
    return numbered
        ? "select * exclude (_signalbox_file), _signalbox_file from (" + union(queries) + ")"
        : union(queries);
  }

  /** Nests by halves, because DuckDB limits the depth of a query. */
  private static String union(List<String> queries) {
    int half = queries.size() / 2;
    return half == 0
        ? queries.getFirst()
        : "select * from (("
            + union(queries.subList(0, half))
            + ") union all by name ("
            + union(queries.subList(half, queries.size()))
            + "))";
  }

  private String from(String int96) {
    return " from read_parquet(%s, hive_partitioning = false, int96_as = '%s')"
        .formatted(pattern(), int96);
  }

  private List<String> fields() throws SQLException {
    try {
      return duckDb.strings(
          "select concat_ws(' ', coalesce(num_children, 0), coalesce(precision, 0), coalesce(type, 'GROUP'), name) from parquet_schema("
              + pattern()
              + ")",
          List.of());
    } catch (SQLException e) {
      // A streamed result loses the cause, such as a file without columns. Binding reports it.
      duckDb.strings("describe select *" + from("timestamp"), List.of());
      throw e;
    }
  }

  /** Returns the top-level columns. The flattened schema lists each field before its children. */
  private List<Part> parts() throws SQLException {
    List<Part> parts = new ArrayList<>();
    List<String> fields = fields();
    int children = 0;
    for (String each : fields.subList(1, fields.size())) {
      String[] field = each.split(" ", 4);
      Part parent = children == 0 ? new Part(field[3], false) : parts.removeLast();
      parts.add(new Part(parent.name, parent.int96 || field[2].equals("INT96")));
      children += Integer.parseInt(field[0]) - (children == 0 ? 0 : 1);
      if (Integer.parseInt(field[1]) > DECIMAL_DIGITS_MAX) {
        throw CopyErrors.invalid(
            "column %s is a decimal of %s digits, and at most %d can be read exactly. Write it with fewer digits, or as text"
                .formatted(Quoting.quote(parent.name), field[1], DECIMAL_DIGITS_MAX));
      }
    }
    return parts;
  }

  /**
   * Whether any of Parquet's INT96 timestamps has digits below a microsecond. Only then is the
   * nanosecond type worth its smaller range of years.
   */
  private boolean hasNanoseconds(List<Part> parts) throws SQLException {
    String anywhere =
        parts.stream()
            .filter(Part::int96)
            .map(
                part ->
                    "regexp_matches(" + duckDb.quote(part.name) + "::varchar, ':\\d\\d\\.\\d{7}')")
            .collect(Collectors.joining(" or "));
    return !anywhere.isEmpty()
        && !duckDb
            .string("select 1" + from("struct") + " where " + anywhere + " limit 1")
            .isEmpty();
  }

  /** Parquet has no duration type, so Arrow stores integers, with the unit in the metadata. */
  private Map<String, String> durationUnits() throws SQLException, IOException {
    String encoded =
        duckDb.string(
            "select decode(value) from parquet_kv_metadata("
                + pattern()
                + ") where key = 'ARROW:schema'");
    Map<String, String> units = new HashMap<>();
    if (encoded.isEmpty()) {
      return units;
    }
    byte[] message = Base64.getMimeDecoder().decode(encoded);
    try (ReadChannel in = new ReadChannel(Channels.newChannel(new ByteArrayInputStream(message)))) {
      for (Field field : MessageSerializer.deserializeSchema(in).getFields()) {
        if (field.getType() instanceof ArrowType.Duration duration) {
          units.put(field.getName(), duration.getUnit().name());
        } else if (hasDuration(field)) {
          throw CopyErrors.invalid(
              "column "
                  + Quoting.quote(field.getName())
                  + " has nested durations, which would lose their unit");
        }
      }
    }
    return units;
  }

  private static boolean hasDuration(Field field) {
    return field.getType() instanceof ArrowType.Duration
        || field.getChildren().stream().anyMatch(ParquetFile::hasDuration);
  }

  private String item(String name, String unit) {
    String column = duckDb.quote(name);
    String micros =
        switch (unit) {
          case "SECOND" -> "# * 1000000";
          case "MILLISECOND" -> "# * 1000";
          case "NANOSECOND" ->
              "if(# % 1000 <> 0, error('a duration of ' || # || ' nanoseconds would be rounded'), # // 1000)";
          default -> "#";
        };
    return unit.isEmpty()
        ? column
        : "to_microseconds(" + micros.replace("#", column) + ") as " + column;
  }

  /** Writes the file from a source whose rows have all been read. */
  public void write(RowSource rows) throws SQLException, IOException {
    TableName table = duckDb.temporary("result");
    List<String> definitions = new ArrayList<>();
    for (SourceColumn column : rows.columns(Product.DUCKDB, false)) {
      if (!column.doubt().isEmpty()) {
        throw CopyErrors.invalid(column.doubt());
      }
      definitions.add(duckDb.quote(column.name()) + " " + SqlTypes.duckDb(column.type(), true));
    }
    duckDb.execute(
        "create temporary table "
            + duckDb.quote(table)
            + " ("
            + String.join(", ", definitions)
            + ")");
    NewTable.fill(duckDb, table, rows);
    long rowBytes = 1 + rows.bytes() / Math.max(1, rows.count());
    duckDb.execute(
        "copy %s to %s (format parquet, row_group_size %d)"
            .formatted(
                duckDb.quote(table),
                path,
                Math.clamp(ROW_GROUP_BYTES / rowBytes, 1, ROW_GROUP_ROWS)));
  }
}
