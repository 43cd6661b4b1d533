package dev.signalbox.core.queue;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Resources;

/**
 * The capacity of a worker's machine.
 *
 * @param resources the total for all attempts
 * @param stateBytes how much replicated state its server's heap can hold; 0 for a separate worker
 * @param enforcement describes how limits are enforced, such as {@code cgroup v2}
 */
public record Capacity(Resources resources, long stateBytes, String enforcement) {
  /** The capacity of workers below feature level 5, which report none. */
  public static final Capacity NONE = new Capacity(Resources.NONE, 0, "");

  private static final int ENFORCEMENT_CHARS_MAX = 300;

  public Capacity {
    enforcement = Bounds.cut(enforcement, ENFORCEMENT_CHARS_MAX);
  }

  public Capacity(Resources resources) {
    this(resources, 0, "");
  }

  public Capacity withStateBytes(long bytes) {
    return new Capacity(resources, bytes, enforcement);
  }

  public byte[] toBytes() {
    ByteWriter out = new ByteWriter(64);
    write(out);
    return out.toByteArray();
  }

  /** Decodes a capacity. Earlier releases send an empty array. */
  public static Capacity fromBytes(byte[] bytes) {
    return bytes.length == 0 ? NONE : read(new ByteReader(bytes));
  }

  public void write(ByteWriter out) {
    resources.write(out);
    out.varint(stateBytes).string(enforcement);
  }

  public static Capacity read(ByteReader in) {
    return new Capacity(Resources.read(in), in.varint(), in.string());
  }
}
