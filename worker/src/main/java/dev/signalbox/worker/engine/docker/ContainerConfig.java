package dev.signalbox.worker.engine.docker;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.ResourceLimits;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.AttemptResources;
import dev.signalbox.worker.posix.OomScore;
import java.util.List;

/** Builds the Docker configuration of an attempt's container. No value passes through a shell. */
final class ContainerConfig {
  static final String CLUSTER_LABEL = "dev.signalbox.cluster";
  static final String WORKER_LABEL = "dev.signalbox.worker";

  /** Marks the container of a task that requests resources, such as memory. */
  static final String RESOURCES_LABEL = "dev.signalbox.resources";

  /** The script's file name in the container. */
  static final String SCRIPT = "signalbox-script";

  /** The directory for the attempt's files in the container. */
  static final String ASSETS = "signalbox-assets";

  private ContainerConfig() {}

  /**
   * Returns the path for task outputs. /tmp is world-writable, so no file needs to be uploaded. The
   * name is unique because /tmp may be a shared mount.
   */
  static String valuesFile(AttemptKey key) {
    return "/tmp/signalbox-values-" + key.run() + "-" + key.fence();
  }

  /** Builds the body of the create-container request. */
  static ObjectNode of(AttemptOrder order, DockerEngine.Owner owner, boolean podman) {
    Container container = order.task().container();
    ObjectNode config = Json.MAPPER.createObjectNode();
    config.put("Image", container.image());
    config.put("User", container.user());
    config.put("WorkingDir", order.task().workdir());
    ArrayNode env = config.putArray("Env");
    AttemptOrder found = order.files().isEmpty() ? order : order.withFilesIn("/" + ASSETS);
    env.add("SIGNALBOX_VALUES=" + valuesFile(order.key()));
    found.variables().forEach((name, value) -> env.add(name + "=" + value));
    program(config, order.task().action(), container);
    config
        .putObject("Labels")
        .put(CLUSTER_LABEL, owner.cluster())
        .put(WORKER_LABEL, owner.worker())
        .put("dev.signalbox.attempt", order.key().toString())
        .put("dev.signalbox.job", order.job());
    host(config.putObject("HostConfig"), container, order.task().limits());
    resources(config, order.task());
    if (!order.policy().runsAsServer()) {
      config.withObject("/HostConfig").putArray("SecurityOpt").add("no-new-privileges");
    }
    log(config.withObject("/HostConfig/LogConfig"), podman);
    return config;
  }

  private static void program(ObjectNode config, Action action, Container container) {
    if (action instanceof Action.Script script) {
      // The image's entry point expects its own arguments, and would not run the script.
      ArrayNode argv = config.putArray("Entrypoint");
      container.entrypoint().forEach(argv::add);
      if (!script.text().startsWith("#!")) {
        argv.add("/bin/sh");
      }
      if (isFile(script)) {
        argv.add("/" + SCRIPT);
      } else {
        argv.add("-c").add(script.text());
      }
    } else if (action instanceof Action.Command command) {
      if (!container.entrypoint().isEmpty()) {
        ArrayNode entrypoint = config.putArray("Entrypoint");
        container.entrypoint().forEach(entrypoint::add);
      }
      ArrayNode argv = config.putArray("Cmd");
      command.argv().forEach(argv::add);
    } else {
      throw new IllegalArgumentException("not in a container: " + action.kind());
    }
  }

  /** Selects a lossless log driver without rotation, as output is read back from the log. */
  private static void log(ObjectNode log, boolean podman) {
    ObjectNode options = log.put("Type", podman ? "k8s-file" : "local").putObject("Config");
    options.put("max-size", "1000000g");
    if (!podman) {
      options.put("max-file", "1").put("compress", "false");
    }
  }

  private static void host(ObjectNode host, Container container, ResourceLimits limits) {
    // Without an init process the program is PID 1, which ignores signals that it does not handle.
    host.put("Init", true);
    if (!container.network().isEmpty()) {
      host.put("NetworkMode", container.network());
    }
    ArrayNode mounts = host.putArray("Binds");
    container.mounts().forEach(mounts::add);
    ArrayNode ulimits = host.putArray("Ulimits");
    ulimit(ulimits, "cpu", limits.cpuSeconds());
    ulimit(ulimits, "nofile", limits.openFiles());
    ulimit(ulimits, "fsize", limits.fileBytes());
  }

  private static void resources(ObjectNode config, TaskSpec task) {
    ObjectNode host = config.withObject("/HostConfig");
    long memory = AttemptResources.containerBytes(task);
    // Docker disables swap when MemorySwap equals Memory.
    host.put("Memory", memory).put("MemorySwap", memory);
    host.put("NanoCpus", AttemptResources.containerCpuMillis(task) * 1_000_000);
    host.put("OomScoreAdj", OomScore.OF_TASKS);
    Resources limits = AttemptResources.limits(task);
    if (!limits.isEmpty()) {
      config.withObject("/Labels").put(RESOURCES_LABEL, limits.toString());
      host.put("PidsLimit", limits.get(Resources.PROCESSES));
    }
    List<String> gpus = AttemptResources.gpus(task);
    if (!gpus.isEmpty()) {
      ObjectNode request = host.putArray("DeviceRequests").addObject();
      gpus.forEach(request.putArray("DeviceIDs")::add);
      request.putArray("Capabilities").addArray().add("gpu");
    }
  }

  private static void ulimit(ArrayNode ulimits, String name, long value) {
    if (value > 0) {
      ulimits.addObject().put("Name", name).put("Soft", value).put("Hard", value);
    }
  }

  /** An upload costs half a container start, so scripts are shell arguments when possible. */
  static boolean isFile(Action.Script script) {
    return script.text().startsWith("#!") || Bounds.bytes(script.text()) > Bounds.VALUE_BYTES_MAX;
  }
}
