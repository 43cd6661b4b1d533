package dev.signalbox.core.backup;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.setting.Setting;

/**
 * Identifies one cluster's directory in the object storage bucket that holds archived data. A
 * cluster restored from a backup may run beside its original, so it reads the original's directory
 * but never writes to it.
 *
 * @param id the directory's name
 * @param inherited whether it belongs to a cluster that this one was restored from
 */
public record ArchiveOwner(String id, boolean inherited) implements Setting {
  public static final Kind<ArchiveOwner> KIND =
      new Kind<>(37, ArchiveOwner.class, in -> new ArchiveOwner(in.string(), in.bool()));

  /** The key of this cluster's only own directory. Inherited ones are keyed by their id. */
  public static final String OWN = "";

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public String key() {
    return inherited ? id : OWN;
  }

  @Override
  public void write(ByteWriter out) {
    out.uses(Feature.OBJECT_STORAGE).string(id).bool(inherited);
  }
}
