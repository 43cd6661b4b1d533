package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The keys of {@code replicate} that choose and verify a replica's content. A column is written as
 * {@code NAME}, {@code TABLE.NAME} or {@code SCHEMA.TABLE.NAME}, and each part can be a pattern.
 *
 * @param filters SQL conditions by table pattern
 * @param conversions SQL expressions by column
 * @param dateColumns a table uses each one that it has
 * @param verifyMs the period of verification; 0 for none
 * @param rowSecurity whether the rows that the user sees are all that are wanted
 */
public record ReplicaOptions(
    List<String> excludedColumns,
    Map<String, String> filters,
    Map<String, String> conversions,
    List<String> dateColumns,
    long verifyMs,
    ZeroDates zeroDates,
    boolean rowSecurity) {
  public static final ReplicaOptions NONE =
      new ReplicaOptions(List.of(), Map.of(), Map.of(), List.of(), 0, ZeroDates.UNSET, false);

  /** What becomes of MySQL's dates without a month or day. Ordinals are part of the disk format. */
  public enum ZeroDates {
    UNSET,
    AS_NULL,
    AS_TEXT
  }

  public ReplicaOptions {
    excludedColumns = List.copyOf(excludedColumns);
    filters = Bounds.copy(new TreeMap<>(filters));
    conversions = Bounds.copy(new TreeMap<>(conversions));
    dateColumns = List.copyOf(dateColumns);
  }

  void write(ByteWriter out) {
    out.strings(excludedColumns, excludedColumns.size()).map(filters).map(conversions);
    out.strings(dateColumns, dateColumns.size()).varint(verifyMs);
    out.u8(zeroDates.ordinal()).bool(rowSecurity);
  }

  static ReplicaOptions read(ByteReader in) {
    return new ReplicaOptions(
        in.strings(),
        in.map(),
        in.map(),
        in.strings(),
        in.varint(),
        in.oneOf(ZeroDates.values()),
        in.bool());
  }
}
