package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;

/** What a job is for and who is responsible for it. All of it is plain text, and may be empty. */
public record JobMetadata(String description, String owner, List<String> tags) {
  public static final JobMetadata NONE = new JobMetadata("", "", List.of());

  public JobMetadata {
    tags = List.copyOf(tags);
  }

  /** Whether it has the owner, unless that is empty, and all the tags. Case is ignored. */
  public boolean matches(String wantedOwner, List<String> wantedTags) {
    return (wantedOwner.isEmpty() || owner.equalsIgnoreCase(wantedOwner))
        && wantedTags.stream().allMatch(tag -> tags.stream().anyMatch(tag::equalsIgnoreCase));
  }

  public void write(ByteWriter out) {
    out.string(description).string(owner).strings(tags, tags.size());
  }

  public static JobMetadata read(ByteReader in) {
    return new JobMetadata(in.string(), in.string(), in.strings());
  }
}
