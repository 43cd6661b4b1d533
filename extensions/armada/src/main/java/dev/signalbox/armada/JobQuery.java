package dev.signalbox.armada;

import dev.signalbox.api.v1.ArmadaJobsQuery;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** Selects jobs by id, or by {@link JobKey} (mapped to the name). With neither, it matches all. */
record JobQuery(Set<JobId> ids, Map<Long, String> keys) {
  static JobQuery of(ArmadaJobsQuery query) {
    Set<JobId> ids = new HashSet<>();
    query.getIdsList().forEach(id -> ids.add(JobId.of(id)));
    Map<Long, String> keys = new HashMap<>();
    query.getKeysList().forEach(key -> keys.put(JobKey.of(key), key));
    return new JobQuery(ids, keys);
  }

  boolean matches(JobId id, Job job) {
    return (ids.isEmpty() && keys.isEmpty())
        || ids.contains(id)
        || (job.key() != 0 && keys.containsKey(job.key()));
  }

  void find(JobSet set, BiConsumer<JobId, Job> found) {
    if (!ids.isEmpty() && keys.isEmpty()) {
      ids.forEach(id -> set.job(id).ifPresent(job -> found.accept(id, job)));
      return;
    }
    set.each(
        (id, job) -> {
          if (matches(id, job)) {
            found.accept(id, job);
          }
        });
  }
}
