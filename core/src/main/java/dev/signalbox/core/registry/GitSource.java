package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.level.Feature;
import java.util.Optional;

/**
 * The git commit that a job version was deployed from.
 *
 * @param sync the full name of the {@link GitSync} job that deployed it
 * @param run the number of that job's run
 * @param fence the fencing token of that run's attempt, which must be live when the change is
 *     applied
 * @param repository the sync's repository at that time; empty before feature level 5, like the ref
 */
public record GitSource(
    String sync,
    String commit,
    long run,
    long fence,
    String author,
    String subject,
    String repository,
    String ref) {
  private static final TaggedFields.Schema FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field DETAILS = FIELDS.field(1, Feature.COMMIT_DETAILS);
  private static final TaggedFields.Field REMOTE = FIELDS.field(2, Feature.IDENTITY);

  /** The maximum length of the commit's author and subject. */
  public static final int TEXT_CHARS_MAX = 200;

  /** The source of a version that was applied directly, without a git sync. */
  public static final GitSource NONE = new GitSource("", "", 0, 0);

  public GitSource(String sync, String commit, long run, long fence) {
    this(sync, commit, run, fence, "", "", "", "");
  }

  public GitSource describedAs(String by, String what) {
    return new GitSource(
        sync,
        commit,
        run,
        fence,
        Bounds.cut(by, TEXT_CHARS_MAX),
        Bounds.cut(what, TEXT_CHARS_MAX),
        repository,
        ref);
  }

  public GitSource fetchedBy(GitSync from) {
    return new GitSource(sync, commit, run, fence, author, subject, from.url(), from.ref());
  }

  /** Whether that version came from the same sync job, repository and ref. */
  public boolean hasDeployed(GitSource version) {
    return sync.equals(version.sync)
        && repository.equals(version.repository)
        && ref.equals(version.ref);
  }

  /**
   * The git source to record for a definition that a user applies directly. If the definition
   * equals an earlier version, it is a rollback: it gets that version's commit, and the job stays
   * managed by its git sync.
   */
  static GitSource ofRollback(JobRegistry jobs, RegisteredJob job, JobDefinition definition) {
    for (JobVersion version : job.versions().reversed()) {
      if (version.text().equals(definition.text())
          && version.directory().equals(definition.directory())
          && version.assets().equals(definition.spec().assets())) {
        GitSource old = version.source();
        String owner = job.latest().source().isNone() ? old.sync : job.latest().source().sync;
        return jobs.get(owner).isEmpty()
            ? NONE
            : new GitSource(
                owner,
                old.commit,
                old.run,
                old.fence,
                old.author,
                old.subject,
                old.repository,
                old.ref);
      }
    }
    return NONE;
  }

  public boolean isNone() {
    return sync.isEmpty();
  }

  void write(ByteWriter out) {
    TaggedFields fields = new TaggedFields();
    if (!author.isEmpty() || !subject.isEmpty()) {
      fields.put(DETAILS, value -> value.string(author).string(subject));
    }
    if (!repository.isEmpty()) {
      fields.put(REMOTE, value -> value.string(repository).string(ref));
    }
    fields.write(out);
    out.string(sync).string(commit).varint(run).varint(fence);
  }

  static GitSource read(ByteReader in) {
    TaggedFields fields = TaggedFields.read(in, FIELDS);
    Optional<ByteReader> details = fields.get(DETAILS);
    Optional<ByteReader> remote = fields.get(REMOTE);
    return new GitSource(
        in.word(),
        in.word(),
        in.varint(),
        in.varint(),
        details.map(ByteReader::word).orElse(""),
        details.map(ByteReader::word).orElse(""),
        remote.map(ByteReader::word).orElse(""),
        remote.map(ByteReader::word).orElse(""));
  }
}
