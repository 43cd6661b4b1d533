package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.Extensions;
import dev.signalbox.core.level.Feature;
import java.util.List;

/**
 * What a job is for, who is responsible for it, and how long its runs are kept. All may be empty.
 */
public record JobMetadata(
    String description, String owner, List<String> tags, JobRetention retention) {
  public static final JobMetadata NONE = new JobMetadata("", "", List.of());

  private static final Extensions.Field RETENTION = new Extensions.Field(1, Feature.JOB_RETENTION);

  public JobMetadata(String description, String owner, List<String> tags) {
    this(description, owner, tags, JobRetention.NONE);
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
    if (!retention.isNone()) {
      new Extensions().put(RETENTION, retention::write).write(out);
    }
    out.string(description).string(owner).strings(tags, tags.size());
  }

  public static JobMetadata read(ByteReader in) {
    JobRetention retention =
        Extensions.read(in, List.of(RETENTION))
            .get(RETENTION)
            .map(JobRetention::read)
            .orElse(JobRetention.NONE);
    return new JobMetadata(in.string(), in.string(), in.strings(), retention);
  }
}
