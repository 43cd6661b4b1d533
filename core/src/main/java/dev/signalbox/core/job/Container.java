package dev.signalbox.core.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The container that a task runs in. A 0 or empty field uses the image's or worker's default.
 *
 * @param image the name, with tag or digest; empty for no container
 * @param pull when the image is fetched from its registry
 * @param entrypoint a program and arguments that precede the task's command
 * @param user a name or id with an optional group, such as {@code 1000:1000}
 * @param network {@code none}, {@code host}, or a network's name
 * @param mounts host directories or volumes, in {@link #MOUNT_FORM}
 * @param memoryBytes the memory limit for all its processes together
 * @param cpuMillis thousandths of a processor
 */
public record Container(
    String image,
    Pull pull,
    List<String> entrypoint,
    String user,
    String network,
    List<String> mounts,
    long memoryBytes,
    long cpuMillis) {
  public static final Container NONE = of("");

  public static final int MOUNTS_MAX = 100;

  /** The task's environment variable with the registry login. The program does not receive it. */
  public static final String LOGIN_VARIABLE = "SIGNALBOX_REGISTRY_LOGIN";

  /** Describes the syntax that {@link #isMount} accepts, for messages. */
  public static final String MOUNT_FORM =
      "SOURCE:TARGET or SOURCE:TARGET:ro, with a directory or a volume's name, and an absolute path"
          + " in the container";

  private static final Pattern IMAGE =
      Pattern.compile("[A-Za-z0-9][A-Za-z0-9._:/-]{0,511}(@[a-z0-9]+:[0-9a-f]{32,128})?");

  private static final Pattern MOUNT =
      Pattern.compile("(/[^:]*|[A-Za-z0-9][A-Za-z0-9_.-]+):/[^:]*(:(ro|rw))?");

  /** When an image is fetched. Ordinals are part of the disk format: add at the end only. */
  public enum Pull {
    MISSING,
    ALWAYS,
    NEVER;

    /** The spelling in job files. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Container {
    entrypoint = Bounds.copy(entrypoint);
    mounts = Bounds.copy(mounts);
  }

  public static Container of(String image) {
    return new Container(image, Pull.MISSING, List.of(), "", "", List.of(), 0, 0);
  }

  public Container withUser(String other) {
    return new Container(image, pull, entrypoint, other, network, mounts, memoryBytes, cpuMillis);
  }

  public Container withImage(String other) {
    return new Container(other, pull, entrypoint, user, network, mounts, memoryBytes, cpuMillis);
  }

  public boolean isNone() {
    return image.isEmpty();
  }

  public static boolean isImage(String text) {
    return IMAGE.matcher(text).matches();
  }

  public static boolean isMount(String text) {
    return MOUNT.matcher(text).matches();
  }

  /** All string fields, for size accounting. */
  public List<String> texts() {
    List<String> texts = new ArrayList<>(entrypoint);
    texts.addAll(mounts);
    texts.addAll(List.of(image, user, network));
    return texts;
  }
}
