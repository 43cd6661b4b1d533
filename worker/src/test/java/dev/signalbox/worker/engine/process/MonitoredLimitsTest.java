package dev.signalbox.worker.engine.process;

import dev.signalbox.worker.posix.Cgroups;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Tests limits that are enforced by sampling, without cgroups. */
@Tag("slow")
@Tag("python")
class MonitoredLimitsTest extends ResourceLimitsContract {
  @Override
  List<String> prefix() {
    return List.of("env", Cgroups.VARIABLE + "=off");
  }
}
