package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.level.Feature;
import java.util.List;

/**
 * A namespace's limits on cluster resources. A limit of 0 means unlimited.
 *
 * @param tasksMax tasks that occupy a worker slot
 * @param runsMax queued and running runs
 * @param workers labels of the workers that the namespace may use; empty for all
 * @param reservedWorkers labels of workers that only the namespaces that reserve them may use
 * @param resourcesMax the total that its live attempts may request
 * @param defaultResources the request for each resource that a task does not name
 * @param stateBytesMax its share of the replicated state
 */
public record Quota(
    int tasksMax,
    int runsMax,
    long storedBytesMax,
    List<String> workers,
    List<String> reservedWorkers,
    Resources resourcesMax,
    Resources defaultResources,
    long stateBytesMax) {
  public static final Quota NONE = new Quota(0, 0, 0, List.of(), List.of());

  private static final TaggedFields.Schema FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field RESOURCES_MAX = FIELDS.field(1, Feature.RESOURCES);
  private static final TaggedFields.Field DEFAULT_RESOURCES = FIELDS.field(2, Feature.RESOURCES);
  private static final TaggedFields.Field STATE_MAX = FIELDS.field(3, Feature.STATE_BUDGET);

  public Quota {
    workers = List.copyOf(workers);
    reservedWorkers = List.copyOf(reservedWorkers);
  }

  public Quota(
      int tasksMax,
      int runsMax,
      long storedBytesMax,
      List<String> workers,
      List<String> reservedWorkers) {
    this(
        tasksMax,
        runsMax,
        storedBytesMax,
        workers,
        reservedWorkers,
        Resources.NONE,
        Resources.NONE,
        0);
  }

  public Quota withResources(Resources max, Resources defaults, long stateBytes) {
    return new Quota(
        tasksMax, runsMax, storedBytesMax, workers, reservedWorkers, max, defaults, stateBytes);
  }

  void write(ByteWriter out) {
    if (!resourcesMax.isEmpty() || !defaultResources.isEmpty() || stateBytesMax != 0) {
      new TaggedFields()
          .put(RESOURCES_MAX, resourcesMax::write)
          .put(DEFAULT_RESOURCES, defaultResources::write)
          .put(STATE_MAX, value -> value.varint(stateBytesMax))
          .write(out);
    }
    out.varint(tasksMax).varint(runsMax).varint(storedBytesMax);
    out.strings(workers, workers.size()).strings(reservedWorkers, reservedWorkers.size());
  }

  static Quota read(ByteReader in) {
    TaggedFields fields = TaggedFields.read(in, FIELDS);
    return new Quota(
        in.count(Integer.MAX_VALUE),
        in.count(Integer.MAX_VALUE),
        in.varint(),
        in.strings(),
        in.strings(),
        fields.get(RESOURCES_MAX).map(Resources::read).orElse(Resources.NONE),
        fields.get(DEFAULT_RESOURCES).map(Resources::read).orElse(Resources.NONE),
        fields.get(STATE_MAX).map(ByteReader::varint).orElse(0L));
  }
}
