package dev.signalbox.server.ops.backup;

import com.google.protobuf.ByteString;
import dev.signalbox.api.members.v1.BackupPart;
import dev.signalbox.api.v1.BackupSummary;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.rows.sql.DatabaseFrame;
import dev.signalbox.server.ops.backup.BackupFile.Parts;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.worker.user.DefaultDatabases;
import dev.signalbox.worker.user.OsUser;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backs up the databases of namespaces that have their own OS users. A database that may exist but
 * was not copied is only reported in the summary, so that one namespace cannot prevent the backup
 * of the others.
 */
record NamespaceDatabases(
    DefaultDatabases databases, AuthState auth, BackupSummary.Builder summary) {
  private static final Logger LOG = LoggerFactory.getLogger(NamespaceDatabases.class);

  void write(Parts parts, Consumer<String> waiting) throws IOException {
    Set<String> namespaces = new TreeSet<>(databases.pendingNamespaces());
    Map<String, String> unfound = new TreeMap<>();
    auth.all(NamespacePolicy.KIND)
        .filter(policy -> !policy.runsAsServer())
        .collect(Collectors.groupingBy(NamespacePolicy::user, TreeMap::new, Collectors.toList()))
        .forEach((user, policies) -> namespaces.addAll(find(user, policies, unfound)));
    for (String namespace : remember(namespaces)) {
      unfound.putIfAbsent(
          namespace,
          "an earlier backup found it, but the account or home directory of %s no longer has it"
              .formatted(user(namespace)));
    }
    unfound.keySet().removeAll(namespaces);
    unfound.forEach((namespace, why) -> summary.addFailures(of(namespace) + ": " + why));
    for (String namespace : namespaces) {
      try (Copy copy = new Copy(namespace, parts, waiting)) {
        try {
          databases.read(namespace, user(namespace), copy);
          summary.addDatabases(namespace);
        } catch (IOException e) {
          summary.addFailures(of(namespace) + ": " + Backups.reason(e));
        }
      }
    }
  }

  /**
   * Returns and saves the namespaces that should have a database: those found now, and those found
   * by earlier backups whose policy still allows it under the same OS user. Without this record, an
   * unmounted home directory or a failed account lookup would look like a user without a database.
   */
  private Set<String> remember(Set<String> found) {
    Path file = databases.shared().resolveSibling("backed-up");
    List<String> before = Disk.lines(file);
    Set<String> known = new TreeSet<>(found);
    for (String line : before) {
      String namespace = line.split(" ", 2)[0];
      NamespacePolicy policy = NamespacePolicy.effective(auth, namespace);
      if (line.equals(line(namespace)) && !policy.runsAsServer() && allowsDefault(policy)) {
        known.add(namespace);
      }
    }
    List<String> lines = known.stream().map(this::line).toList();
    try {
      if (!lines.equals(before)) {
        Disk.replace(file, String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      // A full disk must not prevent a backup.
      LOG.warn("event=backup-databases-not-recorded cause=\"{}\"", Backups.reason(e));
    }
    return known;
  }

  private String line(String namespace) {
    return namespace + " " + user(namespace);
  }

  private String user(String namespace) {
    return NamespacePolicy.effective(auth, namespace).user();
  }

  /**
   * Lists the namespaces that have a database in the named OS user's home directory. If it cannot
   * be listed, records the cause in {@code unfound} for each affected namespace.
   */
  private List<String> find(
      String name, List<NamespacePolicy> policies, Map<String, String> unfound) {
    try {
      OsUser user = OsUser.resolve(name);
      List<String> found =
          new ArrayList<>(user.home().isEmpty() ? List.of() : databases.namespaces(user));
      List<String> unused = found.stream().filter(each -> !user(each).equals(name)).toList();
      if (found.removeAll(Set.copyOf(unused))) {
        summary.addOmitted(
            "unused databases in %s, whose namespaces have another OS user: %s"
                .formatted(DefaultDatabases.home(user), Checks.some(unused)));
      }
      return found;
    } catch (IOException e) {
      policies.stream()
          .filter(NamespaceDatabases::allowsDefault)
          .forEach(policy -> unfound.put(policy.namespace(), Backups.reason(e)));
      return List.of();
    }
  }

  private static boolean allowsDefault(NamespacePolicy policy) {
    return !Collections.disjoint(policy.engines(), List.of("sql", NamespacePolicy.ANY))
        && !Collections.disjoint(
            policy.dataSources(), List.of(Datasource.DEFAULT, NamespacePolicy.ANY));
  }

  private static String of(String namespace) {
    return "the database of namespace " + namespace;
  }

  /**
   * Copies one database into the backup. Closing it blocks further data from a timed-out reader,
   * and throws if writing the backup failed.
   */
  private static final class Copy implements DatabaseFrame.Receiver, Closeable {
    private final String namespace;
    private final Parts parts;
    private final Consumer<String> waiting;
    private @Nullable Exception unwritten;
    private boolean closed;

    Copy(String namespace, Parts parts, Consumer<String> waiting) {
      this.namespace = namespace;
      this.parts = parts;
      this.waiting = waiting;
    }

    @Override
    public synchronized void accept(DatabaseFrame kind, byte[] data) throws IOException {
      if (closed) {
        throw new IOException("the backup has moved on");
      }
      try {
        if (kind == DatabaseFrame.WAITING) {
          waiting.accept("a SQL program that writes to " + of(namespace));
        } else {
          var piece =
              BackupPart.DatabasePiece.newBuilder()
                  .setNamespace(namespace)
                  .setLog(kind == DatabaseFrame.LOG)
                  .setData(ByteString.copyFrom(data));
          parts.add(BackupPart.newBuilder().setNamespaceDatabase(piece).build());
        }
      } catch (IOException | RuntimeException e) {
        unwritten = e;
        throw e;
      }
    }

    @Override
    public synchronized void close() throws IOException {
      closed = true;
      if (unwritten instanceof RuntimeException e) {
        throw e;
      }
      if (unwritten instanceof IOException e) {
        throw e;
      }
    }
  }
}
