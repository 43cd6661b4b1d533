package dev.signalbox.kubernetes.pod;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.Workspace;
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.engine.container.RegistryLogin;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.EnvVarSourceBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Builds an attempt's Kubernetes objects. Scripts and secrets go into a Secret that the pod owns,
 * and no value passes through a shell or template engine.
 *
 * @param template the operator's base manifest for the pod
 * @param secrets values that must not appear in the pod spec
 * @param workspace present if the attempt receives or produces files
 */
public record PodSpecs(
    AttemptOrder order,
    String name,
    Owner owner,
    Supplier<Pod> template,
    Collection<String> secrets,
    Optional<Workspace> workspace) {
  static final String CONTAINER = "main";
  public static final String CLUSTER_LABEL = "dev.signalbox/cluster";
  static final String WORKER_LABEL = "dev.signalbox/worker";
  public static final String RUN_LABEL = "dev.signalbox/run";
  public static final String TASK_LABEL = "dev.signalbox/task";

  /** Links an Argo pod to its attempt's {@link Workload}, because Argo chooses the pod's name. */
  public static final String WORKLOAD_ANNOTATION = "dev.signalbox/workload";

  /** Keeps autoscalers from removing the node under a running task. */
  private static final Map<String, String> NO_EVICTION =
      Map.of(
          "karpenter.sh/do-not-disrupt", "true",
          "cluster-autoscaler.kubernetes.io/safe-to-evict", "false");

  private static final int SECRET_BYTES_MAX = 1024 * 1024;

  /** Longer values go into the Secret, to keep the Argo workflow small. */
  private static final int INLINE_CHARS_MAX = 256;

  /** The prefix of the numbered variables that hold arguments. */
  private static final String ARGUMENT = "SIGNALBOX_ARGUMENT_";

  /** Kubernetes reports this file's content in the container's termination status. */
  private static final String VALUES_FILE = "/dev/termination-log";

  private static final String SCRIPT = "script";
  private static final String VOLUME = "signalbox-files";
  private static final String WORKSPACE = "signalbox-workspace";
  private static final String DIRECTORY = "/signalbox";
  private static final String ASSETS = "assets";

  /** The prefix of the numbered Secret keys that hold the job's files. */
  private static final String FILE = "file-";

  static final String ASSETS_DIRECTORY = DIRECTORY + "/" + ASSETS;

  private static final int EXECUTABLE = 0755;

  /** The owner of pods. {@code cluster} distinguishes Signalbox clusters in one namespace. */
  public record Owner(String cluster, String worker) {
    /** Returns the attempt's pod name, using only characters that Kubernetes allows. */
    String pod(AttemptKey key, int number) {
      return "signalbox-" + cluster + "-" + key.run() + "-" + task(key.task()) + "-" + number;
    }

    /** Converts a task name to a valid Kubernetes name, keeping different tasks distinct. */
    public static String task(String name) {
      String plain = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-");
      return plain.equals(name)
              && name.length() <= 50
              && !name.endsWith("-")
              && !name.startsWith("-")
          ? name
          : plain.substring(0, Math.min(40, plain.length())).replaceFirst("^-", "x")
              + "-"
              + Long.toUnsignedString(
                  UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).getLeastSignificantBits(), 36)
              + "x";
    }
  }

  /** The name of the pod's {@link Workload}: annotated for an Argo step, or else the pod's name. */
  public static String workload(Pod pod) {
    return pod.getMetadata()
        .getAnnotations()
        .getOrDefault(WORKLOAD_ANNOTATION, pod.getMetadata().getName());
  }

  public static Optional<RunId> run(HasMetadata object) {
    return RunId.parse(object.getMetadata().getLabels().getOrDefault(RUN_LABEL, "")).stream()
        .mapToObj(RunId::new)
        .findFirst();
  }

  public PodSpecs withDefaultImage(String image) {
    return order.task().container().isNone()
        ? new PodSpecs(
            order.withTask(
                order
                    .task()
                    .withContainer(Container.of(image).withUser(order.task().container().user()))),
            name,
            owner,
            template,
            secrets,
            workspace)
        : this;
  }

  /** Builds the pod, with the task's container last. */
  public Pod pod() throws CannotRunException {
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
    workdir(main, volumes);
    program(main, asked);
    files(main, volumes);
    mounts(main, asked, volumes);
    PodResources.addTo(main, order.task());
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
    if (RegistryLogin.of(order.task()).isPresent()) {
      pod.editSpec().addNewImagePullSecret(name).endSpec();
    }
    network(pod, asked.network());
    Pod built = pod.build();
    NO_EVICTION.forEach(built.getMetadata().getAnnotations()::putIfAbsent);
    return order.policy().runsAsServer()
        ? built
        : PodSecurity.confine(built, Engines.isInWorkflow(order.task()));
  }

  private void workdir(ContainerBuilder main, List<Volume> volumes) {
    if (workspace.isPresent()) {
      // Mount the workspace, but do not set workingDir: the container runtime would create that
      // directory owned by root. The wrapper script of PodFiles enters it instead.
      main.addToVolumeMounts(
          new VolumeMountBuilder()
              .withName(WORKSPACE)
              .withMountPath(Workspace.CONTAINER_HOME)
              .build());
      volumes.add(new VolumeBuilder().withName(WORKSPACE).withNewEmptyDir().endEmptyDir().build());
    } else if (!order.task().workdir().isEmpty()) {
      main.withWorkingDir(order.task().workdir());
    }
  }

  private static void network(PodBuilder pod, String network) throws CannotRunException {
    if (network.equals("host")) {
      pod.editSpec().withHostNetwork(true).endSpec();
    } else if (!network.isEmpty()) {
      throw rejected("network", network, "host, or omit it");
    }
  }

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
    } catch (RuntimeException e) {
      // Catch broadly, because the Kubernetes client's parsers throw many exception types.
      String named = order.task().get(TaskOption.POD_TEMPLATE);
      String key = named.isEmpty() ? "kubernetes.pod" : "kubernetes.pod-templates." + named;
      throw new CannotRunException(
          ErrorCode.CONTAINER_REJECTED,
          "the pod template in " + key + " cannot be used: " + e.getMessage());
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

  private static CannotRunException rejected(String field, String value, String instead) {
    return new CannotRunException(
        ErrorCode.CONTAINER_REJECTED,
        "Kubernetes does not support %s \"%s\"; use %s".formatted(field, value, instead));
  }

  private static void user(ContainerBuilder main, String user) throws CannotRunException {
    if (user.isEmpty()) {
      return;
    }
    if (!user.matches("[0-9]{1,9}(:[0-9]{1,9})?")) {
      throw rejected("user", user, "numeric ids, such as 1000:1000");
    }
    String[] ids = user.split(":", -1);
    var context = main.editOrNewSecurityContext().withRunAsUser(Long.valueOf(ids[0]));
    if (ids.length > 1) {
      context.withRunAsGroup(Long.valueOf(ids[1]));
    }
    context.endSecurityContext();
  }

  private void program(ContainerBuilder main, Container asked) {
    List<String> argv = argv();
    for (int i = 0; i < argv.size(); i++) {
      argv.set(i, isInSecret(argv.get(i)) ? "$(" + ARGUMENT + i + ")" : literal(argv.get(i)));
    }
    // Set the full command, or Argo would have to look up the image's entry point in the registry.
    boolean whole =
        order.task().action() instanceof Action.Script
            || Engines.isInWorkflow(order.task())
            || workspace.isPresent();
    int first = whole ? argv.size() : asked.entrypoint().size();
    main.withCommand(argv.subList(0, first)).withArgs(argv.subList(first, argv.size()));
  }

  private List<String> argv() {
    List<String> argv = new ArrayList<>(workspace.map(PodFiles::wrapper).orElse(List.of()));
    argv.addAll(order.task().container().entrypoint());
    if (order.task().action() instanceof Action.Command command) {
      argv.addAll(command.argv());
    } else if (order.task().action() instanceof Action.Script script) {
      if (!script.text().startsWith("#!")) {
        argv.add("/bin/sh");
      }
      argv.addAll(
          isFile(script) ? List.of(DIRECTORY + "/" + SCRIPT) : List.of("-c", script.text()));
    } else {
      throw new IllegalArgumentException("not in a pod: " + order.task().action().kind());
    }
    return argv;
  }

  /** Returns the job's files by path, and the script if it is passed as a file. */
  private Map<String, byte[]> files() {
    Map<String, byte[]> files = new TreeMap<>();
    if (order.task().action() instanceof Action.Script script && isFile(script)) {
      files.put(SCRIPT, script.text().getBytes(UTF_8));
    }
    order.files().forEach((path, bytes) -> files.put(ASSETS + "/" + path, bytes));
    return files;
  }

  /** A file's key in the Secret. A token's follows its variable, so any worker can renew it. */
  private String fileKey(String path, int index) {
    return order.task().get(TaskOption.IDENTITY).tokens().keySet().stream()
        .filter(variable -> path.equals(ASSETS + "/" + AttemptOrder.secretPath(variable)))
        .findFirst()
        .map(PodSpecs::tokenKey)
        .orElse(FILE + index);
  }

  /** The key in the Secret of the token file that this variable names. */
  static String tokenKey(String variable) {
    return "token-" + variable;
  }

  private void files(ContainerBuilder main, List<Volume> volumes) {
    List<KeyToPath> items = new ArrayList<>();
    files()
        .keySet()
        .forEach(path -> items.add(new KeyToPath(fileKey(path, items.size()), null, path, null)));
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
        || isInSecret(script.text());
  }

  /** Escapes dollar signs: Kubernetes expands {@code $(NAME)} in arguments and variables. */
  private static String literal(String text) {
    return text.replace("$", "$$");
  }

  /** Argo expands double braces and has no escape for them, but it does not read Secrets. */
  private boolean isInSecret(String text) {
    return secrets.stream().anyMatch(text::contains)
        || (Engines.isInWorkflow(order.task())
            && (text.contains("{{") || text.length() > INLINE_CHARS_MAX));
  }

  private Map<String, String> variablesInSecret() {
    Map<String, String> all = new TreeMap<>(order.variables());
    List<String> argv = argv();
    for (int i = 0; i < argv.size(); i++) {
      all.put(ARGUMENT + i, argv.get(i));
    }
    all.values().removeIf(value -> !isInSecret(value));
    if (Engines.isInWorkflow(order.task())) {
      // Put at least one variable into the Secret, so that every workflow step needs it to start.
      // Once the attempt's Secret is deleted, Argo then cannot rerun the step.
      all.put("SIGNALBOX_WORKLOAD", name);
    }
    return all;
  }

  private List<EnvVar> environment() {
    Map<String, EnvVar> env = new TreeMap<>();
    env.put("SIGNALBOX_VALUES", new EnvVar("SIGNALBOX_VALUES", VALUES_FILE, null));
    order.variables().forEach((key, value) -> env.put(key, new EnvVar(key, literal(value), null)));
    for (String key : variablesInSecret().keySet()) {
      EnvVarSource source = new EnvVarSourceBuilder().withNewSecretKeyRef(key, name, false).build();
      env.put(key, new EnvVar(key, null, source));
    }
    return List.copyOf(env.values());
  }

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

  /** Builds the Secret for data that must not be in the pod spec; empty if there is none. */
  public Optional<Secret> secret() throws CannotRunException {
    Map<String, byte[]> data = new TreeMap<>();
    files().forEach((path, bytes) -> data.put(fileKey(path, data.size()), bytes));
    variablesInSecret().forEach((key, value) -> data.put(key, value.getBytes(UTF_8)));
    SecretBuilder secret =
        new SecretBuilder().withNewMetadata().withName(name).addToLabels(labels()).endMetadata();
    Optional<RegistryLogin> login = RegistryLogin.of(order.task());
    if (login.isPresent()) {
      ObjectNode config = JsonNodeFactory.instance.objectNode();
      config.putObject("auths").set(login.get().registry(), login.get().json());
      data.put(".dockerconfigjson", config.toString().getBytes(UTF_8));
      secret.withType("kubernetes.io/dockerconfigjson");
    }
    long bytes = data.values().stream().mapToLong(each -> each.length).sum();
    if (bytes > SECRET_BYTES_MAX) {
      throw new CannotRunException(
          ErrorCode.CONTAINER_SECRET_TOO_LARGE,
          ("the task's program, files and secrets total %s bytes (SQL compressed), and the"
                  + " limit of Kubernetes is %s: split the task, or put files into the image or a volume")
              .formatted(bytes, SECRET_BYTES_MAX));
    }
    data.forEach((key, value) -> secret.addToData(key, Base64.getEncoder().encodeToString(value)));
    return data.isEmpty() ? Optional.empty() : Optional.of(secret.build());
  }
}
