package dev.signalbox.server.worker;

import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.platform.config.KubernetesConfig;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.service.common.Suspensions;
import dev.signalbox.server.service.secret.DataSources;
import dev.signalbox.wire.doctor.Probes;
import dev.signalbox.worker.engine.container.SqlContainers;
import dev.signalbox.worker.engine.staging.StagingEngine;
import dev.signalbox.worker.session.Worker;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Runs tasks in Kubernetes pods and Argo workflows, if Kubernetes is configured. */
public interface PodExtension {
  /** The engine's worker. {@code cluster} tells its pods from others in the same namespace. */
  record Host(
      ServerConfig config,
      DataDir dataDir,
      String cluster,
      Worker worker,
      StagingEngine.Factory staging) {}

  /** Adds the engine to a separate worker, which runs neither SQL nor workflows. */
  void addToWorker(Host host) throws IOException;

  /** Adds the engine to a server's own worker. The future completes once the server is wired. */
  Suspensions addToServer(
      Host host, SqlContainers sql, CompletableFuture<ServerPort> server, DataSources sources)
      throws IOException;

  /** Asks the API server. Returns why pods or workflows cannot be created, or an empty string. */
  String problem(KubernetesConfig config, boolean argo) throws IOException;

  /** Starts the checks of {@code signalbox doctor}. */
  void startChecks(Probes probes, KubernetesConfig config, boolean argo);
}
