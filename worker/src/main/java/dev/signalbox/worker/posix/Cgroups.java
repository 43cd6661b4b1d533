package dev.signalbox.worker.posix;

import dev.signalbox.core.job.Resources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Where this process may create cgroups for attempts: below its own, in a v2 hierarchy that is
 * delegated to it, or else in the v1 hierarchies.
 */
public final class Cgroups {
  /**
   * With the value {@code off}, no cgroups are used. The systemd units set it to {@code service},
   * which allows the use of a service's own cgroup.
   */
  public static final String VARIABLE = "SIGNALBOX_CGROUPS";

  /** The prefix of {@link #description} when cgroups are unavailable. */
  public static final String FALLBACK = "process monitoring";

  static final String MEMORY = "memory";
  static final String PIDS = "pids";
  static final String CPU = "cpu";
  private static final List<String> CONTROLLERS = List.of(MEMORY, PIDS, CPU);

  /** The key that stands for the v2 hierarchy in maps by controller name. */
  static final String UNIFIED = "";

  /**
   * The child cgroup for Signalbox's own processes, because a v2 cgroup that delegates controllers
   * cannot have any. Since version 254, systemd starts the services there.
   */
  private static final String LEAF = "signalbox";

  private static final String PREFIX = "signalbox-";

  /** The parent directory of attempts' cgroups, by controller. Empty if cgroups are unavailable. */
  private final Map<String, Path> parents;

  private final boolean unified;
  private final String problem;
  private final long pid = ProcessHandle.current().pid();
  private boolean prepared;
  private long created;

  private Cgroups(Map<String, Path> parents, boolean unified, String problem) {
    this.parents = parents;
    this.unified = unified;
    this.problem = problem;
  }

  /** Detects the usable cgroups without modifying them. */
  public static Cgroups find() {
    String mode = System.getenv(VARIABLE);
    return "off".equals(mode) ? none(VARIABLE + " is off") : in(own(), "service".equals(mode));
  }

  /**
   * Chooses among the directories of this process's cgroups, by controller.
   *
   * @param restartable whether its systemd unit disables the controllers when the service stops.
   *     Otherwise systemd cannot start the service again while the supervisor runs.
   */
  static Cgroups in(Map<String, Path> own, boolean restartable) {
    Map<String, Path> parents = new TreeMap<>();
    Path leaf = own.get(UNIFIED);
    if (leaf != null && !own.containsKey(MEMORY)) {
      Path parent = leaf.endsWith(LEAF) ? leaf.resolve("..").normalize() : leaf;
      List<String> available = List.of(read(parent.resolve("cgroup.controllers")).split("\\s"));
      CONTROLLERS.stream().filter(available::contains).forEach(each -> parents.put(each, parent));
      boolean service = parent.toString().endsWith(".service");
      boolean usable =
          (service ? restartable : leaf.endsWith(LEAF) || mayDivide(leaf))
              && Files.isWritable(parent.resolve("cgroup.subtree_control"))
              && hasRequired(parents);
      return usable
          ? new Cgroups(parents, true, "")
          : none("no v2 cgroup with the memory and pids controllers is delegated to it");
    }
    CONTROLLERS.stream()
        .filter(each -> own.containsKey(each) && Files.isWritable(own.get(each)))
        .forEach(each -> parents.put(each, own.get(each)));
    return hasRequired(parents)
        ? new Cgroups(parents, false, "")
        : none("it cannot create cgroups for the memory and pids controllers");
  }

  private static boolean hasRequired(Map<String, Path> parents) {
    return parents.containsKey(MEMORY) && parents.containsKey(PIDS);
  }

  private static Cgroups none(String why) {
    return new Cgroups(Map.of(), false, why);
  }

  /**
   * Whether all processes of the cgroup may be moved to a child: it is the root, as in a container,
   * or systemd has delegated it.
   */
  private static boolean mayDivide(Path cgroup) {
    if (!Files.exists(cgroup.resolve("../cgroup.controllers"))) {
      return true;
    }
    try {
      return Files.readAttributes(cgroup, "user:*").containsKey("delegate");
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  static Map<String, Path> own() {
    return directories(read(Path.of("/proc/self/cgroup")), read(Path.of("/proc/self/mountinfo")));
  }

  /** Returns the cgroup directory of each controller, from /proc's cgroup and mountinfo files. */
  static Map<String, Path> directories(String cgroups, String mountinfo) {
    Map<String, String> paths = new TreeMap<>();
    for (String line : cgroups.lines().toList()) {
      String[] fields = line.split(":", 3);
      List.of(fields[1].split(",", -1)).forEach(controller -> paths.put(controller, fields[2]));
    }
    Map<String, Path> found = new TreeMap<>();
    for (String line : mountinfo.lines().filter(each -> each.contains(" - cgroup")).toList()) {
      String[] mount = line.split(" ", -1);
      String options = mount[mount.length - 1];
      // In a container, the mount's root is the container's cgroup, not the top of the hierarchy.
      Path root = Path.of(mount[3]);
      for (String name :
          line.contains(" - cgroup2 ") ? new String[] {UNIFIED} : options.split(",", -1)) {
        String path = paths.get(name);
        if (path != null && Path.of(path).startsWith(root)) {
          found.put(name, Path.of(mount[4]).resolve(root.relativize(Path.of(path))).normalize());
        }
      }
    }
    return found;
  }

  /** The machine's memory, or the limit of this process's cgroup if that is lower. */
  public static long memoryBytes() {
    long bytes = 1024 * KeyedNumbers.get(read(Path.of("/proc/meminfo")), "MemTotal:");
    Map<String, Path> own = own();
    List<Long> limits = new ArrayList<>();
    if (own.containsKey(MEMORY)) {
      String stat = read(own.get(MEMORY).resolve("memory.stat"));
      limits.add(KeyedNumbers.get(stat, "hierarchical_memory_limit "));
    }
    for (Path at = own.get(UNIFIED); at != null; at = at.getParent()) {
      limits.add(KeyedNumbers.get(read(at.resolve("memory.max")), ""));
    }
    return limits.stream().filter(limit -> limit > 0).reduce(bytes, Math::min);
  }

  /** Describes how limits are enforced, for example {@code cgroup v2}. */
  public String description() {
    if (parents.isEmpty()) {
      return FALLBACK + ", because " + problem;
    }
    return (unified ? "cgroup v2" : "cgroup v1") + (parents.containsKey(CPU) ? "" : " without cpu");
  }

  /** A new cgroup with these limits; empty if there are no cgroups. May block. */
  public Optional<Cgroup> create(Resources limits) throws IOException {
    if (parents.isEmpty()) {
      return Optional.empty();
    }
    String name = nextName();
    Map<String, Path> directories = new TreeMap<>();
    parents.forEach((controller, parent) -> directories.put(controller, parent.resolve(name)));
    if (limits.get(Resources.CPUS) == 0) {
      directories.remove(CPU);
    }
    var cgroup = new Cgroup(directories, unified);
    try {
      cgroup.create(limits);
    } catch (IOException e) {
      cgroup.remove();
      throw e;
    }
    return Optional.of(cgroup);
  }

  private synchronized String nextName() throws IOException {
    if (!prepared) {
      for (Path parent : new LinkedHashSet<>(parents.values())) {
        removeAbandoned(parent);
      }
      prepared = true;
    }
    if (unified) {
      // A restart of the systemd service disables the controllers while this process keeps running.
      enableControllers(Objects.requireNonNull(parents.get(MEMORY)));
    }
    return PREFIX + pid + "-" + created++;
  }

  /** Removes cgroups left by killed supervisors. The kernel does not remove one that is in use. */
  private void removeAbandoned(Path parent) throws IOException {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, PREFIX + "[0-9]*-[0-9]*")) {
      for (Path each : all) {
        long owner = KeyedNumbers.get(each.getFileName().toString(), PREFIX);
        if (owner == pid || ProcessHandle.of(owner).isEmpty()) {
          each.toFile().delete();
        }
      }
    }
  }

  private void enableControllers(Path parent) throws IOException {
    Path control = parent.resolve("cgroup.subtree_control");
    if (List.of(read(control).split("\\s")).containsAll(parents.keySet())) {
      return;
    }
    // A cgroup other than the root cannot enable controllers for its children while it has
    // processes, so move them to a child first. Only the root lacks the cgroup.type file.
    if (Files.exists(parent.resolve("cgroup.type"))) {
      Path leaf = Files.createDirectories(parent.resolve(LEAF));
      for (String process : read(parent.resolve("cgroup.procs")).lines().toList()) {
        try {
          Cgroup.write(leaf.resolve("cgroup.procs"), process);
        } catch (IOException e) {
          // Harmless if the process has exited. Otherwise, enabling the controllers fails below.
          System.err.println("task supervisor: cannot move process " + process + ": " + e);
        }
      }
    }
    Cgroup.write(control, "+" + String.join(" +", parents.keySet()));
  }

  /** Empty if the file cannot be read. */
  static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }
}
