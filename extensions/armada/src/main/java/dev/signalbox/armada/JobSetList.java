package dev.signalbox.armada;

import dev.signalbox.api.members.v1.ArmadaMembersGrpc;
import dev.signalbox.api.members.v1.ForgetRequest;
import dev.signalbox.api.v1.ArmadaFigures;
import dev.signalbox.api.v1.ArmadaJobSet;
import dev.signalbox.api.v1.ForgetArmadaJobSetRequest;
import dev.signalbox.api.v1.ForgetArmadaJobSetResponse;
import dev.signalbox.api.v1.ListArmadaJobSetsResponse;
import dev.signalbox.core.error.ErrorCode;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Administrative operations on the cache: listing, statistics and eviction. */
final class JobSetList {
  private static final Logger LOG = LoggerFactory.getLogger(JobSetList.class);
  private static final long PEER_SECONDS_MAX = 5;

  private final JobCache cache;
  private final EventStreams streams;
  private final CacheStorage storage;
  private final JobSets sets;
  private final Peers peers;

  JobSetList(
      JobCache cache, EventStreams streams, CacheStorage storage, JobSets sets, Peers peers) {
    this.cache = cache;
    this.streams = streams;
    this.storage = storage;
    this.sets = sets;
    this.peers = peers;
  }

  /** The job sets after a page token, by queue and name. Listing does not subscribe to them. */
  ListArmadaJobSetsResponse page(Predicate<String> queues, String token, int size) {
    List<JobSet> rest =
        cache.sets().stream()
            .filter(set -> queues.test(set.key().queue()) && token(set).compareTo(token) > 0)
            .sorted(Comparator.comparing(JobSetList::token))
            .toList();
    return ListArmadaJobSetsResponse.newBuilder()
        .addAllSets(rest.stream().limit(size).map(JobSetList::describe).toList())
        .setNextPageToken(rest.size() > size ? token(rest.get(size - 1)) : "")
        .setFigures(figures())
        .build();
  }

  private static String token(JobSet set) {
    return set.key().queue() + " " + set.key().name();
  }

  private static ArmadaJobSet describe(JobSet set) {
    ArmadaJobSet.Builder described =
        ArmadaJobSet.newBuilder()
            .setQueue(set.key().queue())
            .setJobSet(set.key().name())
            .setJobs(set.jobs().size())
            .setLiveJobs(set.live());
    set.subscription()
        .stale()
        .ifPresent(
            stale -> {
              described.setProblem(stale.why());
              JobQueries.asOf(stale).ifPresent(described::setAsOf);
            });
    return described.build();
  }

  ArmadaFigures figures() {
    return ArmadaFigures.newBuilder()
        .setJobs(cache.jobs())
        .setStreams(streams.open())
        .setStreamFailures(streams.failures())
        .setEvents(streams.events())
        .setEventAgeSeconds(streams.eventAgeSeconds())
        .setAnswered(sets.answered().sum())
        .setPassedOn(sets.forwarded().sum())
        .build();
  }

  /** Evicts a job set from the caches of all servers. */
  ForgetArmadaJobSetResponse forget(ForgetArmadaJobSetRequest request) {
    JobSet.Key key = new JobSet.Key(request.getQueue(), request.getJobSet());
    boolean known = forgetHere(key);
    ForgetRequest there =
        ForgetRequest.newBuilder().setQueue(key.queue()).setJobSet(key.name()).build();
    for (Channel peer : peers.all()) {
      try {
        known |=
            ArmadaMembersGrpc.newBlockingStub(peer)
                .withDeadlineAfter(PEER_SECONDS_MAX, TimeUnit.SECONDS)
                .forget(there)
                .getKnown();
      } catch (StatusRuntimeException e) {
        LOG.info("event=not-forgotten-there reason=\"{}\"", e.getMessage());
      }
    }
    if (!known) {
      throw new IllegalArgumentException(
          ErrorCode.ARMADA_JOB_SET_NOT_FOUND.message(
              "job set \"%s\" of queue \"%s\" is not known; `signalbox armada sets` lists the known job sets"
                  .formatted(key.name(), key.queue())));
    }
    return ForgetArmadaJobSetResponse.getDefaultInstance();
  }

  /** Evicts the job set on this server only. Returns whether it was cached. */
  boolean forgetHere(JobSet.Key key) {
    Optional<JobSet> known = cache.find(key);
    known.ifPresent(storage::forget);
    return known.isPresent();
  }
}
