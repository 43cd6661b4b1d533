package dev.signalbox.server.worker;

import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.server.cluster.MemberKey;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.service.common.Suspensions;
import dev.signalbox.server.service.secret.DataSources;
import dev.signalbox.spi.Extensions;
import dev.signalbox.spi.task.TaskType;
import dev.signalbox.worker.engine.container.SqlContainers;
import dev.signalbox.worker.engine.docker.DockerEngine;
import dev.signalbox.worker.engine.process.Supervisors;
import dev.signalbox.worker.engine.staging.StagingEngine;
import dev.signalbox.worker.session.EngineKinds;
import dev.signalbox.worker.session.Worker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Adds the container engines to a worker, if Docker or Kubernetes is configured. */
public final class Containers {
  private static final int CLUSTER_CHARS = 8;

  private final ServerConfig config;
  private final DataDir dataDir;
  private final StagingEngine.Factory staging;

  Containers(ServerConfig config, DataDir dataDir, StagingEngine.Factory staging) {
    this.staging = staging;
    this.config = config;
    this.dataDir = dataDir;
  }

  /** Adds the engines of a separate worker process. */
  void addTo(Worker worker, Supervisors supervisors) throws IOException {
    String cluster = cluster(dataDir.workerKey().getBytes(StandardCharsets.US_ASCII));
    addDocker(worker, supervisors, cluster, SqlContainers.NONE);
    if (config.worker().kubernetes().isPresent()) {
      Extensions.require(PodExtension.class)
          .addToWorker(new PodExtension.Host(config, dataDir, cluster, worker, staging));
    }
  }

  /** Adds the engines of a server's own worker, which also runs SQL and Argo workflows. */
  Suspensions addTo(
      Worker worker,
      Supervisors supervisors,
      CompletableFuture<ServerPort> server,
      DataSources sources)
      throws IOException {
    SqlContainers sql =
        new SqlContainers(config.sql().memory().value(), config.sql().outputMax().value());

    addDocker(worker, supervisors, cluster(dataDir.key()), sql);
    if (config.worker().kubernetes().isEmpty()) {
      return Suspensions.NONE;
    }
    // A server can take over a pod that a separate worker started, and vice versa. Both must use
    // the same pod names, so derive the cluster id from the key that they share.
    String shared = MemberKey.ofWorkers(dataDir.key()).proof();
    String cluster = cluster(shared.getBytes(StandardCharsets.US_ASCII));
    return Extensions.require(PodExtension.class)
        .addToServer(
            new PodExtension.Host(config, dataDir, cluster, worker, staging), sql, server, sources);
  }

  private void addDocker(Worker worker, Supervisors supervisors, String cluster, SqlContainers sql)
      throws IOException {
    if (config.worker().docker().isPresent()) {
      DockerEngine.Config engine =
          new DockerEngine.Config(
              config.worker().docker().get(),
              dataDir.dir("worker"),
              new DockerEngine.Owner(cluster, dataDir.member()),
              config.outputMax().value(),
              sql);
      worker.with(
          List.of(EngineKinds.CONTAINER),
          staging.around(
              EngineKinds.CONTAINER, listener -> new DockerEngine(engine, supervisors, listener)));
    }
  }

  /** The worker's labels, including one for each configured container engine. */
  public static List<String> labels(ServerConfig.WorkerConfig worker) {
    List<String> labels = new ArrayList<>(worker.labels());
    worker.docker().ifPresent(host -> labels.add(Engines.DOCKER));
    worker.kubernetes().ifPresent(place -> labels.add(Engines.KUBERNETES));
    worker.kubernetes().stream()
        .flatMap(place -> place.named().keySet().stream())
        .forEach(name -> labels.add(Labels.POD_TEMPLATE + "=" + name));
    TaskType.installed().forEach(type -> labels.add(Labels.ofTaskType(type.name())));
    return labels;
  }

  /** An id that distinguishes clusters on a shared Docker daemon without revealing the key. */
  private static String cluster(byte[] key) {
    return Hashes.sha256Hex(key).substring(0, CLUSTER_CHARS);
  }
}
