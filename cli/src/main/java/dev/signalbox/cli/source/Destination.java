package dev.signalbox.cli.source;

import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.GetClusterRequest;
import dev.signalbox.api.v1.GetPolicyRequest;
import dev.signalbox.api.v1.PoliciesGrpc;
import dev.signalbox.cli.local.AddressFile;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.queue.Labels;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Describes whether this machine's paths are valid on the cluster that receives a job.
 *
 * @param seesFiles whether the server runs on this machine
 * @param worker that server's id if the cluster has other machines too, or else empty
 * @param hasDefaultDatabase whether tasks on the default database run on this machine
 */
record Destination(boolean seesFiles, String worker, boolean hasDefaultDatabase) {
  private static final Destination THIS_MACHINE = new Destination(true, "", true);
  private static final Destination ELSEWHERE = new Destination(false, "", false);

  static Destination of(Session session) {
    Optional<Path> dataDir = session.dataDirHere();
    if (dataDir.isEmpty()) {
      return ELSEWHERE;
    }
    if (!AddressFile.listensOnNetwork(dataDir.get()) || session.isFirstRelease()) {
      return THIS_MACHINE;
    }
    ClusterInfo cluster =
        session.call(stub -> stub.getCluster(GetClusterRequest.getDefaultInstance()));
    if (cluster.getMembersCount() < 2 && cluster.getWorkersCount() < 2) {
      return THIS_MACHINE;
    }
    String self = session.serverInfo().getNode();
    boolean hasDefault =
        cluster.getWorkersList().stream()
            .filter(each -> each.getId().equals(self))
            .anyMatch(each -> each.getLabelsList().contains(Labels.DEFAULT_DATABASE));
    return new Destination(true, self, hasDefault);
  }

  /**
   * Treats the server as remote if the namespace runs as its own OS user, which cannot work in this
   * user's directories.
   */
  Destination forNamespace(Session session, String namespace) {
    if (!seesFiles || !session.isSecured()) {
      return this;
    }
    try {
      var request = GetPolicyRequest.newBuilder().setNamespace(namespace).build();
      return session
              .call(PoliciesGrpc.getGetPolicyMethod(), request)
              .getUser()
              .equals(NamespacePolicy.SERVER)
          ? this
          : ELSEWHERE;
    } catch (CliException e) {
      if (e.exitCode() != ExitCode.USAGE) {
        throw e;
      }
      // There is no policy, or the caller has no role. The submission reports the proper error.
      return this;
    }
  }

  /** Treats the server as remote if the task must run on another machine. */
  Destination forTask(TaskSpec task) {
    boolean usesDefault = Datasource.usesDefault(task);
    boolean asksForOther = !task.runsOn().isEmpty() && !task.runsOn().contains(label());
    boolean needsOther = usesDefault ? !hasDefaultDatabase : asksForOther;
    return !worker.isEmpty() && needsOther ? ELSEWHERE : this;
  }

  /** Returns the local path, or an empty string if the server cannot see it. */
  String directory(Path local) {
    return seesFiles ? local.toString() : "";
  }

  /** The {@code runs-on} label that selects this machine's server. */
  String label() {
    return Labels.WORKER + "=" + worker;
  }
}
