package dev.signalbox.worker.engine.kubernetes;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.container.CannotRunException;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * What an API server is told of an attempt. All of it travels as data: scripts and secrets in a
 * Secret that belongs to the pod, and nothing is read by a shell or a template on the way.
 *
 * @param template what all pods have besides, as its owner has written it
 * @param secrets what must not stand in the pod's own text
 */
record PodSpecs(
    AttemptOrder order,
    String name,
    Owner owner,
    Supplier<Pod> template,
    Collection<String> secrets) {
  static final String CONTAINER = "main";
  static final String CLUSTER_LABEL = "dev.signalbox/cluster";
  static final String WORKER_LABEL = "dev.signalbox/worker";
  static final String RUN_LABEL = "dev.signalbox/run";
  static final String TASK_LABEL = "dev.signalbox/task";

  /** What a container writes there, Kubernetes tells with its end. */
  private static final String VALUES_FILE = "/dev/termination-log";

  private static final String SCRIPT = "script";
  private static final String VOLUME = "signalbox-files";
  private static final String DIRECTORY = "/signalbox";
  private static final String ASSETS = "assets";

  /** Of the job's files in the Secret; a number follows. */
  private static final String FILE = "file-";

  /** Where a task finds the job's files. */
  static final String ASSETS_DIRECTORY = DIRECTORY + "/" + ASSETS;

  private static final int EXECUTABLE = 0755;

  /**
   * Whose pods they are.
   *
   * @param cluster tells clusters of servers apart that share a namespace
   * @param worker the worker's id
   */
  record Owner(String cluster, String worker) {
    /** A pod's name: that of its attempt, in the letters that Kubernetes allows. */
    String pod(AttemptKey key, int number) {
      return "signalbox-" + cluster + "-" + key.run() + "-" + task(key.task()) + "-" + number;
    }

    /** The same for two tasks only if they are one. */
    static String task(String name) {
      String plain = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-");
      return plain.equals(name)
              && name.length() <= 50
              && !name.endsWith("-")
              && !name.startsWith("-")
          ? name
          : plain.substring(0, Math.min(40, plain.length())).replaceFirst("^-", "x")
              + "-"
              + Integer.toHexString(name.hashCode())
              + "x";
    }
  }

  Pod pod() throws CannotRunException {
    Container asked = order.task().container();
    List<Volume> volumes = new ArrayList<>();
    PodBuilder base = new PodBuilder(read()).editOrNewSpec().endSpec();
    ContainerBuilder main =
        main(base)
            .withImage(asked.image())
            .withImagePullPolicy(
                switch (asked.pull()) {
                  case ALWAYS -> "Always";
                  case MISSING -> "IfNotPresent";
                  case NEVER -> "Never";
                })
            .addAllToEnv(environment());
    if (!order.task().workdir().isEmpty()) {
      main.withWorkingDir(order.task().workdir());
    }
    program(main, asked);
    files(main, volumes);
    mounts(main, asked, volumes);
    resources(main, asked);
    user(main, asked.user());
    PodBuilder pod =
        base.editOrNewMetadata()
            .withName(name)
            .addToLabels(labels())
            .addToAnnotations("dev.signalbox/attempt", order.key().toString())
            .addToAnnotations("dev.signalbox/job", order.job())
            .endMetadata()
            .editOrNewSpec()
            .withRestartPolicy("Never")
            .removeMatchingFromContainers(each -> CONTAINER.equals(each.getName()))
            .addToContainers(main.build())
            .addAllToVolumes(volumes)
            .endSpec();
    if (asked.network().equals("host")) {
      pod.editSpec().withHostNetwork(true).endSpec();
    } else if (!asked.network().isEmpty()) {
      throw refused("network", asked.network(), "host, or leave it out");
    }
    return pod.build();
  }

  /** The task's container, with what the template says of it. */
  private static ContainerBuilder main(PodBuilder template) {
    return template.buildSpec().getContainers().stream()
        .filter(each -> CONTAINER.equals(each.getName()))
        .findFirst()
        .map(ContainerBuilder::new)
        .orElseGet(ContainerBuilder::new)
        .withName(CONTAINER)
        .withArgs(List.of())
        .withTerminationMessagePath(VALUES_FILE)
        .withTerminationMessagePolicy("File");
  }

  private Pod read() throws CannotRunException {
    try {
      return template.get();
    } catch (UncheckedIOException | KubernetesClientException | IllegalArgumentException e) {
      throw new CannotRunException(
          "SB-CONTAINER-400: the file of kubernetes.pod cannot be used: " + e.getMessage());
    }
  }

  private Map<String, String> labels() {
    return Map.of(
        CLUSTER_LABEL,
        owner.cluster(),
        WORKER_LABEL,
        owner.worker(),
        RUN_LABEL,
        order.key().run().toString(),
        TASK_LABEL,
        Owner.task(order.key().task()));
  }

  private static CannotRunException refused(String field, String value, String instead) {
    return new CannotRunException(
        "SB-CONTAINER-400: Kubernetes has no %s \"%s\"; write %s".formatted(field, value, instead));
  }

  private static void user(ContainerBuilder main, String user) throws CannotRunException {
    if (user.isEmpty()) {
      return;
    }
    if (!user.matches("[0-9]{1,9}(:[0-9]{1,9})?")) {
      throw refused("user", user, "numbers, as in 1000:1000");
    }
    String[] ids = user.split(":", -1);
    var context = main.editOrNewSecurityContext().withRunAsUser(Long.valueOf(ids[0]));
    if (ids.length > 1) {
      context.withRunAsGroup(Long.valueOf(ids[1]));
    }
    context.endSecurityContext();
  }

  // ---- what it runs ----------------------------------------------------------------------------

  private void program(ContainerBuilder main, Container asked) {
    List<String> entrypoint = asked.entrypoint().stream().map(PodSpecs::literal).toList();
    if (order.task().action() instanceof Action.Command command) {
      main.withCommand(entrypoint);
      main.withArgs(command.argv().stream().map(PodSpecs::literal).toList());
    } else if (order.task().action() instanceof Action.Script script) {
      List<String> argv = new ArrayList<>(entrypoint);
      if (!script.text().startsWith("#!")) {
        argv.add("/bin/sh");
      }
      if (isFile(script)) {
        argv.add(DIRECTORY + "/" + SCRIPT);
      } else {
        argv.add("-c");
        argv.add(literal(script.text()));
      }
      main.withCommand(argv);
    } else {
      throw new IllegalArgumentException("not in a pod: " + order.task().action().kind());
    }
  }

  /** Its script, if that is a file, and the job's own files. */
  private void files(ContainerBuilder main, List<Volume> volumes) {
    List<KeyToPath> items = new ArrayList<>();
    if (order.task().action() instanceof Action.Script script && isFile(script)) {
      items.add(new KeyToPath(SCRIPT, null, SCRIPT));
    }
    for (String path : new TreeSet<>(order.files().keySet())) {
      items.add(new KeyToPath(FILE + items.size(), null, ASSETS + "/" + path));
    }
    if (items.isEmpty()) {
      return;
    }
    main.addNewVolumeMount()
        .withName(VOLUME)
        .withMountPath(DIRECTORY)
        .withReadOnly(true)
        .endVolumeMount();
    volumes.add(
        new VolumeBuilder()
            .withName(VOLUME)
            .withNewSecret()
            .withSecretName(name)
            .withDefaultMode(EXECUTABLE)
            .withItems(items)
            .endSecret()
            .build());
  }

  private boolean isFile(Action.Script script) {
    return script.text().startsWith("#!")
        || Bounds.bytes(script.text()) > Bounds.VALUE_BYTES_MAX
        || isSecret(script.text());
  }

  /** Kubernetes replaces {@code $(NAME)} in arguments and variables; two dollars are one. */
  private static String literal(String text) {
    return text.replace("$", "$$");
  }

  private boolean isSecret(String text) {
    return secrets.stream().anyMatch(text::contains);
  }

  private List<EnvVar> environment() {
    List<EnvVar> env = new ArrayList<>();
    env.add(new EnvVar("SIGNALBOX_VALUES", VALUES_FILE, null));
    order
        .variables()
        .forEach(
            (variable, value) -> {
              EnvVarBuilder each = new EnvVarBuilder().withName(variable);
              env.add(
                  isSecret(value)
                      ? each.withNewValueFrom()
                          .withNewSecretKeyRef(variable, name, false)
                          .endValueFrom()
                          .build()
                      : each.withValue(literal(value)).build());
            });
    return env;
  }

  // ---- what it may have ------------------------------------------------------------------------

  private static void mounts(ContainerBuilder main, Container asked, List<Volume> volumes) {
    for (String mount : asked.mounts()) {
      String[] parts = mount.split(":", -1);
      String volume = "mount-" + volumes.size();
      main.addNewVolumeMount()
          .withName(volume)
          .withMountPath(parts[1])
          .withReadOnly(parts.length > 2 && parts[2].equals("ro"))
          .endVolumeMount();
      VolumeBuilder of = new VolumeBuilder().withName(volume);
      volumes.add(
          parts[0].startsWith("/")
              ? of.withNewHostPath(parts[0], "").build()
              : of.withNewPersistentVolumeClaim(parts[0], false).build());
    }
  }

  private void resources(ContainerBuilder main, Container asked) {
    Map<String, Quantity> limits = new TreeMap<>();
    long memory =
        asked.memoryBytes() > 0 ? asked.memoryBytes() : order.task().limits().memoryBytes();
    if (memory > 0) {
      limits.put("memory", new Quantity(Long.toString(memory)));
    }
    if (asked.cpuMillis() > 0) {
      limits.put("cpu", new Quantity(asked.cpuMillis() + "m"));
    }
    if (!limits.isEmpty()) {
      main.editOrNewResources().addToLimits(limits).endResources();
    }
  }

  // ---- what must not stand in its text
  // -----------------------------------------------------------

  /** Whether there is anything that only a Secret may have. */
  boolean needsSecret() {
    return (order.task().action() instanceof Action.Script script && isFile(script))
        || !order.files().isEmpty()
        || order.variables().values().stream().anyMatch(this::isSecret);
  }

  /** The Secret with its script and its secret variables; it goes when the pod goes. */
  Secret secret(String podId) {
    Map<String, String> values = new TreeMap<>();
    Map<String, String> files = new TreeMap<>();
    if (order.task().action() instanceof Action.Script script && isFile(script)) {
      values.put(SCRIPT, script.text());
    }
    for (String path : new TreeSet<>(order.files().keySet())) {
      byte[] bytes = order.files().getOrDefault(path, new byte[0]);
      int number = files.size() + (values.isEmpty() ? 0 : 1);
      files.put(FILE + number, Base64.getEncoder().encodeToString(bytes));
    }
    order
        .variables()
        .forEach(
            (variable, value) -> {
              if (isSecret(value)) {
                values.put(variable, value);
              }
            });
    return new SecretBuilder()
        .withNewMetadata()
        .withName(name)
        .addToLabels(labels())
        .addNewOwnerReference()
        .withApiVersion("v1")
        .withKind("Pod")
        .withName(name)
        .withUid(podId)
        .endOwnerReference()
        .endMetadata()
        .withStringData(values)
        .withData(files)
        .build();
  }
}
