package dev.signalbox.server.ops.backup;

import com.google.protobuf.ByteString;
import dev.signalbox.api.members.v1.BackupPart;
import dev.signalbox.api.v1.BackupSummary;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.files.FileProblem;
import dev.signalbox.rows.sql.DatabaseFrame;
import dev.signalbox.server.ops.backup.BackupFile.Parts;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.worker.user.DefaultDatabases;
import dev.signalbox.worker.user.OsUser;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Adds the databases of the namespaces with their own OS users to one backup. One that cannot be
 * read becomes a failure in the summary, so that no team can prevent the backup of the others.
 */
record NamespaceDatabases(
    DefaultDatabases databases, AuthState auth, BackupSummary.Builder summary) {
  void write(Parts parts, Consumer<String> waiting) throws IOException {
    Set<String> namespaces = new TreeSet<>(databases.pendingNamespaces());
    auth.all(NamespacePolicy.KIND)
        .filter(policy -> !policy.runsAsServer())
        .collect(Collectors.groupingBy(NamespacePolicy::user, TreeMap::new, Collectors.toList()))
        .forEach((user, policies) -> namespaces.addAll(find(user, policies)));
    for (String namespace : namespaces) {
      try (Copy copy = new Copy(namespace, parts, waiting)) {
        try {
          databases.read(namespace, NamespacePolicy.effective(auth, namespace).user(), copy);
          summary.addDatabases(namespace);
        } catch (IOException e) {
          summary.addFailures(of(namespace) + ": " + Backups.reason(e));
        }
      }
    }
  }

  private List<String> find(String name, List<NamespacePolicy> policies) {
    List<String> expected =
        policies.stream()
            .filter(NamespaceDatabases::allowsDefault)
            .map(NamespacePolicy::namespace)
            .toList();
    String home = "";
    try {
      OsUser user = OsUser.resolve(name);
      home = user.home();
      List<String> found = new ArrayList<>(home.isEmpty() ? List.of() : databases.namespaces(user));
      List<String> unused =
          found.stream()
              .filter(each -> !NamespacePolicy.effective(auth, each).user().equals(name))
              .toList();
      if (found.removeAll(Set.copyOf(unused))) {
        summary.addOmitted(
            "unused databases in %s, whose namespaces have another OS user: %s"
                .formatted(DefaultDatabases.home(user), Checks.some(unused)));
      }
      return found;
    } catch (IOException e) {
      for (String namespace : expected) {
        // No task can use a database while its user has no account here.
        if (home.isEmpty() && e instanceof FileProblem) {
          summary.addOmitted(of(namespace) + ", if it has one: " + Backups.reason(e));
        } else {
          summary.addFailures(of(namespace) + ": " + Backups.reason(e));
        }
      }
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
   * Closing shuts out a reader that has timed out, and throws if the backup itself could not be
   * written.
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
