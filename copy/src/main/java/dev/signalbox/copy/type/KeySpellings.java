package dev.signalbox.copy.type;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.tabular.Doubles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Formats a merge's text keys in the spelling that the table already uses. Release 0.4 wrote {@code
 * 1001.0} and Base64, where 0.5 writes {@code 1001} and UTF-8 text, so a merge would otherwise
 * duplicate each row.
 */
final class KeySpellings {
  private final boolean old;
  private final MessageDigest digest = Hashes.sha256();

  /** Sorted hashes of the table's keys. Empty if no key can be in another release's format. */
  private final long[] keys;

  private boolean hasOwnFloats;
  private boolean hasOtherFloats;
  private String warning = "";

  KeySpellings(Session session, TableName table, String column, TypeId source) throws SQLException {
    old = session.rules() == JobRules.V0_4;
    String query = "select " + session.quote(column) + " from " + session.quote(table);
    if (source == TypeId.DOUBLE) {
      scan(session, query, this::noteFloat);
    }
    LongStream.Builder hashes = LongStream.builder();
    if (source != TypeId.DOUBLE || hasOtherFloats) {
      scan(session, query, key -> hashes.add(hash(key)));
    }
    keys = hashes.build().sorted().toArray();
  }

  /**
   * Whether releases 0.4 and 0.5 may write keys of this type as different text. Binary keys are
   * considered only in a cluster with old jobs, because matching both forms is risky: one key's
   * UTF-8 text can equal another's Base64.
   */
  static boolean differFor(TypeId source, JobRules rules) {
    return source == TypeId.DOUBLE || (source == TypeId.BLOB && rules != JobRules.UNSET);
  }

  private static void scan(Session session, String query, Consumer<String> each)
      throws SQLException {
    try {
      session.query(
          query,
          rows -> {
            while (rows.next()) {
              each.accept(Texts.of(rows.values().getFirst()).stripTrailing());
            }
            return 0;
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void noteFloat(String key) {
    if (Numbers.isNumberInSqlite(key)) {
      double number = Double.parseDouble(key);
      boolean own = key.equals(text(number, old));
      boolean other = key.equals(text(number, !old));
      hasOwnFloats |= own && !other;
      hasOtherFloats |= other && !own;
    }
  }

  private static String text(double number, boolean asRelease04) {
    return asRelease04 ? Double.toString(number) : Doubles.text(number);
  }

  /** Returns the key in another release's text format if the table uses that, else unchanged. */
  Value match(Value key) {
    if (keys.length > 0 && key instanceof Value.Real(double number)) {
      // If the table's keys all have one number format, new keys get that format too.
      String other = text(number, !old);
      return (!hasOwnFloats || hasOnly(other, text(number, old))) ? Value.Text.of(other) : key;
    }
    if (key instanceof Value.Bytes(byte[] bytes)) {
      String encoded = Base64.getEncoder().encodeToString(bytes);
      String decoded = new String(bytes, StandardCharsets.UTF_8);
      String other = old ? decoded : encoded;
      if (hasOnly(other, old ? encoded : decoded)) {
        warning =
            warning.isEmpty()
                ? WarningCode.COPY_KEY_SPELLING.prefix()
                    + "%s and its Base64 form %s count as one key, because release 0.4 stored Base64."
                        .formatted(Quoting.quote(decoded), Quoting.quote(encoded))
                : warning;
        return Value.Text.of(other);
      }
    }
    return key;
  }

  private boolean hasOnly(String other, String own) {
    if (other.equals(own) || Arrays.binarySearch(keys, hash(other)) < 0) {
      return false;
    }
    boolean both = Arrays.binarySearch(keys, hash(own)) >= 0;
    if (both && warning.isEmpty()) {
      warning =
          WarningCode.COPY_KEY_SPELLING.prefix()
              + "the table has both the keys %s and %s. Rows with the spelling %2$s are not updated; if both are the same source row, delete that one."
                  .formatted(Quoting.quote(own), Quoting.quote(other));
    }
    return !both;
  }

  private long hash(String key) {
    return ByteBuffer.wrap(digest.digest(key.getBytes(StandardCharsets.UTF_8))).getLong();
  }

  /** A warning if an earlier merge has duplicated a row, or if a match is uncertain. */
  Optional<String> warning() {
    return Optional.of(warning).filter(text -> !text.isEmpty());
  }
}
