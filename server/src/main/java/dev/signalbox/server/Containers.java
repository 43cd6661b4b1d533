package dev.signalbox.server;

import dev.signalbox.core.queue.Labels;
import dev.signalbox.server.cluster.MemberKey;
import dev.signalbox.server.config.ServerConfig;
import dev.signalbox.worker.engine.docker.DockerEngine;
import dev.signalbox.worker.engine.kubernetes.KubernetesEngine;
import dev.signalbox.worker.engine.process.Keepers;
import dev.signalbox.worker.session.Worker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The parts of a worker that run tasks in containers, where there is a Docker daemon or a
 * Kubernetes.
 */
record Containers(
    Optional<DockerEngine.Config> docker, Optional<KubernetesEngine.Config> kubernetes) {
  private static final int CLUSTER_CHARS = 8;

  /** Of the worker in this directory. */
  static Containers from(ServerConfig config, DataDir dataDir) throws IOException {
    ServerConfig.WorkerConfig worker = config.worker();
    if (worker.docker().isEmpty() && worker.kubernetes().isEmpty()) {
      return new Containers(Optional.empty(), Optional.empty());
    }
    boolean isServer = dataDir.worker().isEmpty();
    // Servers and workers adopt each other's pods, so those are named by the key that all have.
    String shared = isServer ? MemberKey.ofWorkers(dataDir.key()).proof() : dataDir.workerKey();
    String ofPods = cluster(shared.getBytes(StandardCharsets.US_ASCII));
    String cluster = isServer ? cluster(dataDir.key()) : ofPods;
    String member = dataDir.member();
    long outputMax = config.outputMax().value();
    var directory = dataDir.dir("worker");
    return new Containers(
        worker
            .docker()
            .map(
                host ->
                    new DockerEngine.Config(
                        host, directory, new DockerEngine.Owner(cluster, member), outputMax)),
        worker
            .kubernetes()
            .map(
                place -> new KubernetesEngine.Config(place, ofPods, member, directory, outputMax)));
  }

  void addTo(Worker worker, Keepers keepers) {
    docker.ifPresent(
        config ->
            worker.with(
                List.of(Worker.CONTAINER),
                listener -> new DockerEngine(config, keepers, listener)));
    kubernetes.ifPresent(
        config ->
            worker.with(List.of(Worker.POD), listener -> new KubernetesEngine(config, listener)));
  }

  /** What tasks can ask this worker for, what runs containers included. */
  static List<String> labels(ServerConfig.WorkerConfig worker) {
    List<String> labels = new ArrayList<>(worker.labels());
    worker.docker().ifPresent(host -> labels.add(Labels.DOCKER));
    worker.kubernetes().ifPresent(place -> labels.add(Labels.KUBERNETES));
    return labels;
  }

  /** Tells clusters apart that share a daemon, and gives nothing away of the key it is made of. */
  private static String cluster(byte[] key) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(key);
      return HexFormat.of().formatHex(hash).substring(0, CLUSTER_CHARS);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
