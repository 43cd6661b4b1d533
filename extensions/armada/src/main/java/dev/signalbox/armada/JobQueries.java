package dev.signalbox.armada;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.v1.ArmadaJob;
import dev.signalbox.api.v1.ArmadaJobsAnswer;
import dev.signalbox.api.v1.ArmadaJobsQuery;
import dev.signalbox.api.v1.ArmadaJobsRequest;
import dev.signalbox.api.v1.ArmadaJobsResponse;
import dev.signalbox.core.error.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Answers queries for many jobs, immediately or by long polling. A token holds the last version
 * that the client has seen. A different or restarted server returns all jobs again.
 */
final class JobQueries {
  private static final int QUERIES_MAX = 1_000;
  private static final int JOBS_MAX = 10_000;
  private static final long WAIT_SECONDS_MAX = 60;

  /** Changes arrive in bursts. Waiting this long lets one response carry many of them. */
  private static final long GATHER_MS = 20;

  /** How soon a waiting caller sees that the server is stopping. */
  private static final long CLOSING_MS = 500;

  private final JobSets sets;
  private final String server = Integer.toHexString(ThreadLocalRandom.current().nextInt());
  private volatile boolean closed;

  JobQueries(JobSets sets) {
    this.sets = sets;
  }

  /** Ends all long polls. */
  void close() {
    closed = true;
    sets.wake();
  }

  /** Returns the changed jobs, or waits for a change. */
  ArmadaJobsResponse jobs(ArmadaJobsRequest request) throws InterruptedException {
    check(request);
    sets.loaded().toCompletableFuture().join();
    List<ResolvedQuery> asked = request.getQueriesList().stream().map(this::ask).toList();
    long since = since(request.getToken());
    if (since < 0) {
      asked.stream()
          .flatMap(each -> each.set.stream())
          .map(sets::read)
          .toList()
          .forEach(CompletableFuture::join);
    }
    Page page = new Page(asked, since);
    long endNs = System.nanoTime() + waitNs(request);
    if (since < 0 || !page.found.isEmpty() || waitNs(request) == 0) {
      return page.response();
    }
    Semaphore changes = new Semaphore(0);
    List<Watch> watches = asked.stream().flatMap(each -> each.watch(changes).stream()).toList();
    try {
      // A job may have changed before the watchers were registered.
      page = new Page(asked, since);
      while (page.found.isEmpty() && System.nanoTime() < endNs && !closed) {
        long waitNs =
            Math.min(endNs - System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(CLOSING_MS));
        if (changes.tryAcquire(waitNs, TimeUnit.NANOSECONDS)) {
          Thread.sleep(GATHER_MS);
          page = new Page(asked, since);
        }
      }
      return page.response();
    } finally {
      watches.forEach(Watch::close);
    }
  }

  private static void check(ArmadaJobsRequest request) {
    long jobs =
        request.getQueriesList().stream()
            .mapToLong(query -> (long) query.getIdsCount() + query.getKeysCount())
            .sum();
    if (request.getQueriesCount() > QUERIES_MAX || jobs > JOBS_MAX) {
      throw new IllegalArgumentException(
          ErrorCode.ARMADA_QUERY_TOO_LARGE.message(
              "the request names %,d job sets and %,d jobs; the limits are %,d and %,d"
                  .formatted(request.getQueriesCount(), jobs, QUERIES_MAX, JOBS_MAX)));
    }
  }

  private static long waitNs(ArmadaJobsRequest request) {
    long seconds = Math.clamp(request.getWait().getSeconds(), 0, WAIT_SECONDS_MAX);
    long ns = TimeUnit.SECONDS.toNanos(seconds) + request.getWait().getNanos();
    return Math.clamp(ns, 0, TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX));
  }

  /** The last version that the caller has seen, or -1 if the token is not from this process. */
  private long since(String token) {
    String ours = server + ".";
    try {
      return token.startsWith(ours) ? Long.parseLong(token.substring(ours.length())) : -1;
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  private ResolvedQuery ask(ArmadaJobsQuery query) {
    JobSet.Key key = new JobSet.Key(query.getQueue(), query.getJobSet());
    return new ResolvedQuery(JobQuery.of(query), sets.ask(key));
  }

  /** A query and its job set, which is empty if the cache is full. */
  private record ResolvedQuery(JobQuery query, Optional<JobSet> set) {
    private Optional<Watch> watch(Semaphore changes) {
      return set.map(
          each -> {
            JobSet.Watcher watcher =
                (id, job) -> {
                  if (query.matches(id, job)) {
                    changes.release();
                  }
                };
            each.watch(watcher);
            return new Watch(each, watcher);
          });
    }
  }

  private record Watch(JobSet set, JobSet.Watcher watcher) {
    private void close() {
      set.unwatch(watcher);
    }
  }

  private record Found(int query, JobId id, Job job) {}

  /** The changes for one response, oldest first. */
  private final class Page {
    private final List<ResolvedQuery> asked;
    private final boolean all;
    private final PriorityQueue<Found> found =
        new PriorityQueue<>(
            Comparator.comparingLong((Found each) -> each.job.version()).reversed());
    private long version;
    private boolean more;

    private Page(List<ResolvedQuery> asked, long since) {
      this.asked = asked;
      this.all = since < 0;
      // Read the version first, so that concurrent changes appear only in the next response.
      this.version = sets.version();
      for (int i = 0; i < asked.size(); i++) {
        int query = i;
        asked
            .get(i)
            .set
            .ifPresent(
                set -> {
                  set.awaitChange();
                  asked
                      .get(query)
                      .query
                      .find(set, (id, job) -> add(new Found(query, id, job), since));
                });
      }
    }

    private void add(Found each, long since) {
      if (!all && (each.job.version() <= since || each.job.version() > version)) {
        return;
      }
      found.add(each);
      if (found.size() > JOBS_MAX) {
        found.remove();
        more = true;
      }
    }

    private ArmadaJobsResponse response() {
      List<ArmadaJobsAnswer.Builder> answers = new ArrayList<>();
      asked.forEach(each -> answers.add(answer(each)));
      if (more && !found.isEmpty()) {
        version = found.element().job.version();
      }
      found.forEach(each -> answers.get(each.query).addJobs(job(each)));
      ArmadaJobsResponse.Builder response =
          ArmadaJobsResponse.newBuilder().setToken(server + "." + version).setMore(more);
      answers.forEach(response::addAnswers);
      return response.build();
    }

    private ArmadaJobsAnswer.Builder answer(ResolvedQuery each) {
      ArmadaJobsAnswer.Builder answer = ArmadaJobsAnswer.newBuilder();
      if (each.set.isEmpty()) {
        return answer.setProblem(sets.noRoom());
      }
      JobSet set = each.set.get();
      set.subscription()
          .stale()
          .ifPresent(
              stale -> {
                answer.setProblem(stale.why());
                asOf(stale).ifPresent(answer::setAsOf);
              });
      if (all) {
        each.query.ids().stream()
            .filter(id -> set.job(id).isEmpty())
            .forEach(
                id ->
                    answer.addJobs(
                        ArmadaJob.newBuilder().setId(id.text()).setState(JobState.UNKNOWN.name())));
      }
      return answer;
    }

    private ArmadaJob job(Found each) {
      Job job = each.job;
      return ArmadaJob.newBuilder()
          .setId(each.id.text())
          .setKey(asked.get(each.query).query.keys().getOrDefault(job.key(), ""))
          .setState(job.state().name())
          .setReason(job.reason())
          .setChangeTime(Timestamps.fromMillis(Integer.toUnsignedLong(job.changedSeconds()) * 1000))
          .build();
    }
  }

  /** When the cached state was last current; empty if it never was. */
  static Optional<Timestamp> asOf(Subscription.Stale stale) {
    return Optional.of(Timestamps.fromMillis(stale.asOfMs())).filter(time -> stale.asOfMs() > 0);
  }
}
