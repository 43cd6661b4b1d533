package dev.signalbox.rows.sql;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.JobRules;
import java.util.Base64;
import java.util.Map;

/**
 * A request to the SQL process to copy a result into a table. It is passed as one of the connection
 * settings, because it contains a password.
 *
 * @param id shared by all attempts that together must append the rows only once
 * @param target the connection settings of the target table's data source
 */
public record CopyOrder(
    CopySpec spec, FileFormat format, String id, Map<String, String> target, JobRules rules) {
  public static final String SETTING = "SIGNALBOX_SQL_COPY";

  public CopyOrder {
    target = Bounds.copy(target);
  }

  public CopyOrder(CopySpec spec, FileFormat format, String id, Map<String, String> target) {
    this(spec, format, id, target, JobRules.UNSET);
  }

  public CopyOrder(CopySpec spec, String id, Map<String, String> target) {
    this(spec, FileFormat.NONE, id, target);
  }

  /** Encodes the value of {@link #SETTING}. Older container images ignore the trailing fields. */
  public String encode() {
    ByteWriter out = new ByteWriter(256);
    spec.write(out);
    out.string(id).map(target);
    format.write(out);
    out.u8(rules.ordinal());
    return Base64.getEncoder().encodeToString(out.toByteArray());
  }

  public static CopyOrder decode(String setting) {
    ByteReader in = new ByteReader(Base64.getDecoder().decode(setting));
    CopySpec spec = CopySpec.read(in);
    String id = in.string();
    Map<String, String> target = in.map();
    return new CopyOrder(
        spec,
        in.remaining() == 0 ? FileFormat.NONE : FileFormat.read(in),
        id,
        target,
        in.remaining() == 0 ? JobRules.UNSET : in.oneOf(JobRules.values()));
  }

  /** Omits the target's settings, which contain a password. */
  @Override
  public String toString() {
    return "the copy " + id;
  }
}
