package dev.signalbox.rows.sql;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.CopySpec;
import java.util.Base64;
import java.util.Map;

/**
 * A request to the SQL process to copy a result into a table. It is passed as one of the connection
 * settings, because it contains a password.
 *
 * @param id shared by all attempts that together must append the rows only once
 * @param target the connection settings of the target table's data source
 */
public record CopyOrder(CopySpec spec, String id, Map<String, String> target) {
  public static final String SETTING = "SIGNALBOX_SQL_COPY";

  public CopyOrder {
    target = Bounds.copy(target);
  }

  /** The value of {@link #SETTING}. */
  public String encode() {
    ByteWriter out = new ByteWriter(256);
    spec.write(out);
    return Base64.getEncoder().encodeToString(out.string(id).map(target).toByteArray());
  }

  public static CopyOrder decode(String setting) {
    ByteReader in = new ByteReader(Base64.getDecoder().decode(setting));
    return new CopyOrder(CopySpec.read(in), in.string(), in.map());
  }

  /** Omits the target's settings, which contain a password. */
  @Override
  public String toString() {
    return "the copy " + id;
  }
}
