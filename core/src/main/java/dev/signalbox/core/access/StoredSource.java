package dev.signalbox.core.access;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.Run;
import java.util.Optional;

/**
 * A data source that belongs to a namespace. No field contains a line break.
 *
 * @param url without a password
 * @param passwordSecret a secret of the same namespace; empty for none
 * @param byClusterAdmin whether a cluster admin set it. Policies trust its name only then, because
 *     a team could point an allowed name at any URL
 */
public record StoredSource(String url, String user, String passwordSecret, boolean byClusterAdmin) {
  /** Finds a data source in the namespace. Qualified names cannot reach another namespace. */
  public static Optional<StoredSource> find(SharedValues values, String namespace, String name) {
    return Bounds.isName(name)
        ? values
            .get(SharedValue.Kind.DATA_SOURCE, FullName.in(namespace, name))
            .map(StoredSource::of)
        : Optional.empty();
  }

  public static StoredSource of(SharedValue value) {
    String[] lines = value.text().split("\n", -1);
    return new StoredSource(lines[0], lines[1], lines[2], Boolean.parseBoolean(lines[3]));
  }

  /** The URL of a task's stored data source, or else the name or URL that the task gives. */
  public static String target(Run run, int task, SharedValues values) {
    return SourceLogin.of(
            Datasource.of(run.taskSpec(task)), TaskSecrets.namespaceOf(run, task), values)
        .url();
  }

  public String text() {
    return String.join("\n", url, user, passwordSecret, Boolean.toString(byClusterAdmin));
  }
}
