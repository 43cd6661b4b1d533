package dev.signalbox.server.cluster;

import dev.signalbox.api.v1.Build;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Decides whether a cluster can raise its feature level, the version that enables new features.
 *
 * @param builds of every server and worker by id; empty if it has not reported one
 */
record UpgradePlan(int level, SortedMap<String, Optional<Build>> builds) {
  private static final int BLOCKERS_SHOWN = 10;

  /** The highest level that any server or worker supports. */
  int target() {
    return builds.values().stream()
        .flatMap(Optional::stream)
        .mapToInt(Build::getMaxFeatureLevel)
        .reduce(level, Math::max);
  }

  boolean pending() {
    return target() > level;
  }

  boolean allReported() {
    return builds.values().stream().allMatch(Optional::isPresent);
  }

  List<String> blockers() {
    int target = target();
    List<String> blockers = new ArrayList<>();
    builds.forEach(
        (id, build) -> {
          if (build.isEmpty()) {
            blockers.add(id + " is not responding");
          } else if (build.get().getMaxFeatureLevel() < target) {
            blockers.add(id + " runs " + build.get().getVersion());
          }
        });
    return blockers;
  }

  /** The operator's next step; empty if no upgrade is pending. */
  String advice() {
    if (!pending()) {
      return "";
    }
    List<String> blockers = blockers();
    if (blockers.isEmpty()) {
      return "All servers and workers support feature level "
          + target()
          + ". You can roll back until you run: signalbox cluster upgrade finalize";
    }
    int shown = Math.min(blockers.size(), BLOCKERS_SHOWN);
    return "Feature level %d needs every server and worker upgraded and running: %s%s.%s"
        .formatted(
            target(),
            String.join(", ", blockers.subList(0, shown)),
            shown < blockers.size() ? ", and " + (blockers.size() - shown) + " more" : "",
            allReported()
                ? ""
                : " A stopped worker counts until its lease expires."
                    + " Remove a permanently lost server with: signalbox cluster remove SERVER");
  }
}
