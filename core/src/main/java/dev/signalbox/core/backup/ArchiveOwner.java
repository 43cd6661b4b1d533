package dev.signalbox.core.backup;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.setting.Setting;

/**
 * A directory in the archive's bucket, which belongs to one cluster. A restored cluster may run
 * beside its original, so it only reads the original's directory.
 *
 * @param id the directory's name
 * @param inherited whether it belongs to a cluster that this one was restored from
 */
public record ArchiveOwner(String id, boolean inherited) implements Setting {
  public static final Kind<ArchiveOwner> KIND =
      new Kind<>(37, ArchiveOwner.class, in -> new ArchiveOwner(in.string(), in.bool()));

  /** The key of the cluster's own directory, of which there is at most one. */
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
