package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.Deflated;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.level.Feature;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The immutable bundle of files submitted with a job. Versions and runs with identical files share
 * one bundle. An instance may hold only the id, as a reference to the contents.
 */
public final class Assets {
  /** The maximum number of files per job, excluding those in its archive. */
  public static final int COUNT_MAX = 256;

  /** Per job, without its archive. These files are in the log and in every server's memory. */
  public static final int BYTES_MAX = 1024 * 1024;

  /** The file name suffix of a template. The rendered file's name omits it. */
  public static final String TEMPLATE = ".j2";

  public static final Assets NONE = new Assets("", new byte[0], null);

  private static final TaggedFields.Schema FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field ARCHIVE = FIELDS.field(1, Feature.FILES);

  /** The size limit plus room for file names and length prefixes. */
  private static final int UNPACKED_BYTES_MAX =
      BYTES_MAX + COUNT_MAX * (Bounds.PATH_BYTES_MAX + 16);

  private final String id;

  /** The encoded names and contents of the files. Empty if only the id is known. */
  private final byte[] packed;

  /** The namespace variables in the files. Cached, because every run of the job needs them. */
  private volatile @Nullable Set<String> variables;

  /** A separately stored archive of the files that are too large or too many for the Raft log. */
  private final @Nullable Blob archive;

  private Assets(String id, byte[] packed, @Nullable Blob archive) {
    this.archive = archive;
    this.id = id;
    this.packed = packed;
  }

  /** Packs files, which are keyed by their paths as the job names them. */
  public static Assets of(Map<String, byte[]> files) {
    return of(files, null);
  }

  /** Packs files, together with an optional archive of further files. */
  public static Assets of(Map<String, byte[]> files, @Nullable Blob archive) {
    if (files.isEmpty() && archive == null) {
      return NONE;
    }
    ByteWriter all = new ByteWriter(1024);
    all.varint(files.size());
    new TreeMap<>(files).forEach((name, bytes) -> all.string(name).bytes(bytes));
    ByteWriter packed = new ByteWriter(all.size() + 8);
    Deflated.write(all, packed);
    if (archive != null) {
      archive.write(all);
    }
    return new Assets(
        Hashes.sha256Hex(all.toByteArray()).substring(0, 32), packed.toByteArray(), archive);
  }

  /** Empty if all files are in the log, or only the id is known. */
  public Optional<Blob> archive() {
    return Optional.ofNullable(archive);
  }

  /** The files stored in the log, by path. Fails if this instance holds only the id. */
  public SortedMap<String, byte[]> files() {
    SortedMap<String, byte[]> files = new TreeMap<>();
    if (id.isEmpty()) {
      return files;
    }
    if (!isWhole()) {
      throw new IllegalStateException("of these files only the id is known");
    }
    ByteReader in = Deflated.read(new ByteReader(packed), UNPACKED_BYTES_MAX);
    for (int count = in.count(COUNT_MAX); count > 0; count--) {
      files.put(in.string(), in.bytes());
    }
    return Collections.unmodifiableSortedMap(files);
  }

  public Set<String> variables() {
    Set<String> known = variables;
    if (known == null) {
      Set<String> names = new TreeSet<>();
      if (isWhole()) {
        files()
            .forEach(
                (name, bytes) ->
                    VariableReferences.inFile(new String(bytes, StandardCharsets.UTF_8), names));
      }
      known = Collections.unmodifiableSet(names);
      variables = known;
    }
    return known;
  }

  /** An id derived from the contents: two bundles share it exactly if they have the same files. */
  public String id() {
    return id;
  }

  public boolean isNone() {
    return id.isEmpty();
  }

  /** Whether this instance holds the file contents, and not only the id. */
  public boolean isWhole() {
    return id.isEmpty() || packed.length > 0;
  }

  /** The packed size, in memory and in the log. */
  public int bytes() {
    return packed.length;
  }

  /** Returns an instance that holds only the id. */
  public Assets reference() {
    return packed.length == 0 ? this : new Assets(id, new byte[0], null);
  }

  /** Whether the name is a valid asset path: relative, and inside the job's directory. */
  public static boolean isPath(String name) {
    if (name.isEmpty() || Bounds.bytes(name) > Bounds.PATH_BYTES_MAX) {
      return false;
    }
    for (String part : name.split("/", -1)) {
      if (part.isEmpty() || part.equals(".") || part.equals("..") || part.length() > 255) {
        return false;
      }
    }
    return name.chars().noneMatch(c -> c < ' ' || c == 0x7f);
  }

  /** Whether the job or any of its nested jobs has assets. */
  public static boolean areIn(JobSpec job) {
    return !job.assets().isNone() || areInNestedJobs(job);
  }

  private static boolean areInNestedJobs(JobSpec job) {
    return job.tasks().stream()
        .anyMatch(
            task -> task.action() instanceof Action.NestedJob nested && !nested.assets().isNone());
  }

  /** Whether the assets of the job and its nested jobs all hold their contents, not only ids. */
  public static boolean areWhole(JobSpec job) {
    return job.assets().isWhole()
        && job.tasks().stream()
            .allMatch(
                task -> !(task.action() instanceof Action.NestedJob s) || s.assets().isWhole());
  }

  /** Visits the assets of the job and of its nested jobs. */
  public static void forEach(JobSpec job, Consumer<Assets> action) {
    action.accept(job.assets());
    for (TaskSpec task : job.tasks()) {
      if (task.action() instanceof Action.NestedJob nested) {
        action.accept(nested.assets());
      }
    }
  }

  /** Returns the job with {@code change} applied to its assets and those of its nested jobs. */
  public static JobSpec map(JobSpec job, UnaryOperator<Assets> change) {
    JobSpec own = job.assets().isNone() ? job : job.withAssets(change.apply(job.assets()));
    return areInNestedJobs(job)
        ? own.withTasks(own.tasks().stream().map(task -> map(task, change)).toList())
        : own;
  }

  private static TaskSpec map(TaskSpec task, UnaryOperator<Assets> change) {
    return task.action() instanceof Action.NestedJob nested && !nested.assets().isNone()
        ? task.withAction(nested.withAssets(change.apply(nested.assets())))
        : task;
  }

  public void write(ByteWriter out) {
    if (archive != null) {
      new TaggedFields().put(ARCHIVE, archive::write).write(out);
    }
    out.string(id).bytes(packed);
  }

  public static Assets read(ByteReader in) {
    Blob archive = TaggedFields.read(in, FIELDS).get(ARCHIVE).map(Blob::read).orElse(null);
    String id = in.string();
    byte[] packed = in.bytes();
    if (id.isEmpty()) {
      throw new MalformedException("files without an id");
    }
    return new Assets(id, packed, archive);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Assets assets && id.equals(assets.id);
  }

  @Override
  public int hashCode() {
    return id.hashCode();
  }

  @Override
  public String toString() {
    return id.isEmpty() ? "no files" : "files " + id;
  }
}
