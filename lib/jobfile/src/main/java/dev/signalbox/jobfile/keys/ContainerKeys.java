package dev.signalbox.jobfile.keys;

import dev.signalbox.core.expression.EarlyVariables;
import dev.signalbox.core.expression.SecretReferences;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Container;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The keys of {@code container}. */
public final class ContainerKeys {
  static final KeyTable<Container> TABLE = new KeyTable<>("container");
  private static final Key<Container, String> IMAGE =
      TABLE
          .key(
              "image",
              Type.text("text", EarlyVariables::mayBeImage, "an image name, such as python:3.15"),
              "The image, such as `python:3.15`.")
          .required()
          .from(Container::image);
  private static final Key<Container, Container.Pull> PULL =
      TABLE
          .key("pull", Type.oneOf(List.of(Container.Pull.values())), "When to pull the image.")
          .byDefault(Container.Pull.MISSING)
          .from(Container::pull);
  private static final Key<Container, String> CREDENTIALS =
      TABLE.key(
          "credentials",
          Type.text("name", Bounds::isName, "the name of a secret that holds USER:PASSWORD"),
          "The secret that holds `USER:PASSWORD` for the image's registry.");
  private static final Key<Container, List<String>> ENTRYPOINT =
      TABLE
          .key(
              "entrypoint",
              Type.texts(Type.STRING, Bounds.ARGV_MAX, Bounds.VALUE_BYTES_MAX, "[\"program\"]"),
              "Overrides the image's entrypoint.")
          .from(Container::entrypoint);
  private static final Key<Container, String> USER =
      TABLE
          .key(
              "user",
              Type.text(Bounds.NAME_CHARS_MAX).with("type", List.of("string", "integer")),
              "The user to run as in the container.")
          .from(Container::user);
  private static final Key<Container, String> NETWORK =
      TABLE
          .key("network", Type.text(Bounds.NAME_CHARS_MAX), "The network to connect to.")
          .from(Container::network);
  private static final Key<Container, List<String>> MOUNTS =
      TABLE
          .key(
              "mounts",
              Type.texts(
                  Type.STRING,
                  Container.MOUNTS_MAX,
                  2 * Bounds.PATH_BYTES_MAX,
                  "[\"/data:/data:ro\"]"),
              "Mounts, each as `SOURCE:TARGET`, or `SOURCE:TARGET:ro` for read-only.")
          .from(Container::mounts);
  private static final Key<Container, Long> MEMORY =
      TABLE
          .key("memory", Type.SIZE, "The container's memory limit. Version 1 only.")
          .hidden()
          .from(Container::memoryBytes);
  private static final Key<Container, Double> CPUS =
      TABLE
          .key("cpus", Type.decimal(0.01, 10_000), "The container's CPU limit. Version 1 only.")
          .hidden()
          .from(container -> container.cpuMillis() / 1_000.0);

  private ContainerKeys() {}

  /**
   * Reads a task's container.
   *
   * @param directory the job file's, or empty if the job runs elsewhere
   * @param env receives the variable that refers to the registry credentials
   */
  public static Container read(Fields task, String key, String directory, Map<String, String> env) {
    if (!task.has(key) || task.holds(key, YamlNode.Scalar.class)) {
      return IMAGE.type().parser().apply(task, key).map(Container::of).orElse(Container.NONE);
    }
    Fields map = task.nested(key, TABLE.names());
    CREDENTIALS
        .find(map)
        .ifPresent(name -> env.put(Container.LOGIN_VARIABLE, SecretReferences.to(name)));
    return new Container(
        IMAGE.get(map),
        PULL.get(map),
        ENTRYPOINT.get(map),
        USER.get(map),
        NETWORK.get(map),
        MOUNTS.get(map).stream().map(text -> mount(map, text, directory)).toList(),
        MEMORY.get(map),
        Math.round(1_000 * CPUS.get(map)));
  }

  static Object write(Container container) {
    boolean imageOnly = container.equals(Container.of(container.image()));
    return imageOnly ? container.image() : TABLE.write(container);
  }

  /** A source that starts with a dot is relative to the job file's directory, if that is known. */
  private static String mount(Fields map, String text, String directory) {
    int colon = text.indexOf(':');
    String mount =
        !text.startsWith(".") || directory.isEmpty() || colon < 0
            ? text
            : Path.of(directory).resolve(text.substring(0, colon)).normalize()
                + text.substring(colon);
    if (!Container.isMount(mount)) {
      MOUNTS.reject(map, "has " + Problems.quote(text) + "; it must be " + Container.MOUNT_FORM);
    }
    return mount;
  }
}
