package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.Extensions;
import dev.signalbox.core.level.Feature;
import java.util.List;

/**
 * What a job is for, who is responsible for it, and how long its runs are kept. All may be empty.
 *
 * @param startsPaused the job is paused when it is first registered
 */
public record JobMetadata(
    String description,
    String owner,
    List<String> tags,
    JobRetention retention,
    boolean startsPaused) {
  public static final JobMetadata NONE = new JobMetadata("", "", List.of());

  private static final Extensions.Schema FIELDS = new Extensions.Schema();
  private static final Extensions.Field RETENTION = FIELDS.field(1, Feature.JOB_RETENTION);
  private static final Extensions.Field PAUSED = FIELDS.field(2, Feature.INITIALLY_PAUSED);

  public JobMetadata(String description, String owner, List<String> tags) {
    this(description, owner, tags, JobRetention.NONE, false);
  }

  public JobMetadata {
    tags = List.copyOf(tags);
  }

  /** Whether it has the owner, unless that is empty, and all the tags. Case is ignored. */
  public boolean matches(String wantedOwner, List<String> wantedTags) {
    return (wantedOwner.isEmpty() || owner.equalsIgnoreCase(wantedOwner))
        && wantedTags.stream().allMatch(tag -> tags.stream().anyMatch(tag::equalsIgnoreCase));
  }

  public void write(ByteWriter out) {
    Extensions fields = new Extensions();
    if (!retention.isNone()) {
      fields.put(RETENTION, retention::write);
    }
    if (startsPaused) {
      fields.put(PAUSED, value -> value.bool(true));
    }
    fields.write(out);
    out.string(description).string(owner).strings(tags, tags.size());
  }

  public static JobMetadata read(ByteReader in) {
    Extensions fields = Extensions.read(in, FIELDS);
    JobRetention retention =
        fields.get(RETENTION).map(JobRetention::read).orElse(JobRetention.NONE);
    return new JobMetadata(
        in.string(), in.string(), in.strings(), retention, fields.get(PAUSED).isPresent());
  }
}
