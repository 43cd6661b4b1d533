package dev.signalbox.server.service.common;

import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.state.State;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import java.util.List;
import java.util.Optional;

/** Checks the pools that a job's tasks name. */
public final class JobPools {
  private JobPools() {}

  public static void requireRole(Caller caller, Role role, String pool) {
    Roles.require(caller, role, pool, "the tasks would use the pool " + pool);
  }

  /** Empty if the feature level lacks pools, because the job is then rejected anyway. */
  public static Optional<String> missing(State state, List<String> pools) {
    return pools.stream()
        .filter(
            pool ->
                state.level().has(Feature.POOLS) && !state.readyQueues().pools().sizes().has(pool))
        .findFirst();
  }

  public static ServiceException notFound(String pool) {
    return new ServiceException(
        ErrorCode.POOL_NOT_FOUND,
        "pool %s does not exist; create it with `signalbox pool set %s --slots N`"
            .formatted(Quoting.quote(pool), pool));
  }
}
