package dev.signalbox.armada;

import dev.signalbox.api.armada.EventGrpc;
import dev.signalbox.api.armada.EventStreamMessage;
import dev.signalbox.api.armada.JobSetRequest;
import dev.signalbox.api.members.v1.ArmadaMembersGrpc;
import dev.signalbox.api.members.v1.FollowPage;
import dev.signalbox.api.members.v1.FollowRequest;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maintains one event stream per queried job set, either from Armada or through another server. */
final class EventStreams implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EventStreams.class);
  private static final String ENDED = "the stream of events has ended: ";
  private static final long ROUND_NS = 50_000_000;

  /** The interval between warnings, so that an outage does not log one line per stream. */
  private static final long WARNING_MS = 60_000;

  private static final MethodDescriptor<JobSetRequest, EventStreamMessage> EVENTS =
      EventGrpc.getGetJobSetEventsMethod().toBuilder()
          .setResponseMarshaller(KnownFields.of(EventStreamMessage.parser()))
          .build();

  private final JobCache cache;
  private final Source source;
  private final int streamsMax;
  private final InstantSource clock;
  private final Map<JobSet, Stream<?, ?>> streams = new ConcurrentHashMap<>();
  private final LongAdder events = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private final Thread thread;
  private final AtomicLong warnedMs = new AtomicLong();
  private volatile long eventAgeSeconds;
  private volatile boolean closed;

  record Source(Channel armada, CallCredentials credentials, Peers peers) {}

  EventStreams(JobCache cache, Source source, int streamsMax, InstantSource clock) {
    this.cache = cache;
    this.source = source;
    this.streamsMax = streamsMax;
    this.clock = clock;
    this.thread = Thread.ofPlatform().name("signalbox-armada").daemon().unstarted(this::rounds);
  }

  /** Starts the streams of all job sets with live jobs. Call after the saved state is loaded. */
  void begin() {
    cache.sets().stream()
        .filter(set -> set.live() > 0)
        .forEach(set -> set.subscription().asked(clock.millis()));
    thread.start();
  }

  /** Records a query for the job set, which opens its stream if necessary. */
  void asked(JobSet set) {
    if (set.subscription().asked(clock.millis())) {
      LockSupport.unpark(thread);
    }
  }

  int open() {
    return streams.size();
  }

  /** The number of messages received. */
  long events() {
    return events.sum();
  }

  /** The delay between the creation of Armada's last event and its arrival here. */
  long eventAgeSeconds() {
    return eventAgeSeconds;
  }

  /** The number of streams that ended unexpectedly. */
  long failures() {
    return failures.sum();
  }

  private void rounds() {
    while (!closed) {
      for (JobSet set : cache.sets()) {
        try {
          maintain(set);
        } catch (RuntimeException e) {
          // Keep going, because this thread also serves the other job sets.
          LOG.error("event=armada-stream-failed set={}", set.key(), e);
        }
      }
      LockSupport.parkNanos(this, ROUND_NS);
    }
  }

  private void maintain(JobSet set) {
    long nowMs = clock.millis();
    switch (set.subscription().next(nowMs)) {
      case NOTHING -> {}
      case OPEN -> {
        close(set);
        open(set, nowMs);
      }
      case GIVE_UP -> Optional.ofNullable(streams.remove(set)).ifPresent(Stream::giveUp);
      case PARK -> {
        close(set);
        set.parked(nowMs);
      }
    }
  }

  private void open(JobSet set, long nowMs) {
    if (streams.size() >= streamsMax) {
      set.subscription()
          .setStaleReason(
              "all %,d streams allowed by armada.streams are in use".formatted(streamsMax));
      set.answer();
      return;
    }
    set.subscription().opened(nowMs);
    Stream<?, ?> stream =
        source
            .peers()
            .follower(set.key().queue(), set.key().name())
            .<Stream<?, ?>>map(peer -> new FromPeer(set, peer))
            .orElseGet(() -> new FromArmada(set, false));
    streams.put(set, stream);
    stream.start();
  }

  void close(JobSet set) {
    Optional.ofNullable(streams.remove(set)).ifPresent(Stream::cancel);
  }

  private static double chance() {
    return ThreadLocalRandom.current().nextDouble();
  }

  private void warn(JobSet set, String why, long nowMs) {
    long last = warnedMs.get();
    if (nowMs - last > WARNING_MS && warnedMs.compareAndSet(last, nowMs)) {
      LOG.warn(
          "event=armada-stream-ended queue={} job-set={} why=\"{}\" action=retry",
          set.key().queue(),
          set.key().name(),
          why);
    }
  }

  /** The event stream of one job set. */
  private abstract class Stream<Q, A> extends ClientCall.Listener<A> {
    final JobSet set;

    // Guarded by this, so that no message is applied after another stream takes over.
    private @Nullable ClientCall<Q, A> call;
    private boolean cancelled;

    private Stream(JobSet set) {
      this.set = set;
    }

    abstract ClientCall<Q, A> newCall();

    abstract Q request();

    abstract void take(A message, long nowMs);

    synchronized void start() {
      if (!cancelled) {
        ClientCall<Q, A> begun = newCall();
        call = begun;
        begun.start(this, new Metadata());
        begun.request(2);
        begun.sendMessage(request());
        begun.halfClose();
      }
    }

    synchronized void cancel() {
      cancelled = true;
      if (call != null) {
        call.cancel("no longer needed", null);
      }
    }

    void giveUp() {
      cancel();
      failed("no response");
    }

    @Override
    public synchronized void onMessage(A message) {
      if (!cancelled && call != null) {
        events.increment();
        take(message, clock.millis());
        call.request(1);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      // A stream that is no longer the job set's current one was closed on purpose.
      if (streams.remove(set, this)) {
        failed(Problem.text(status));
      }
    }

    void failed(String why) {
      long nowMs = clock.millis();
      failures.increment();
      // Add the ENDED prefix only once: an error relayed by another server already has it.
      int endedAt = why.indexOf(ENDED);
      set.subscription()
          .failed(nowMs, endedAt < 0 ? ENDED + why : why.substring(endedAt), chance());
      set.answer();
      warn(set, why, nowMs);
    }
  }

  /** Reads the existing events and ends, or with {@code watch} follows new events. */
  private final class FromArmada extends Stream<JobSetRequest, EventStreamMessage> {
    private final boolean watch;
    private final long beganMs = clock.millis();

    private FromArmada(JobSet set, boolean watch) {
      super(set);
      this.watch = watch;
    }

    @Override
    ClientCall<JobSetRequest, EventStreamMessage> newCall() {
      return source
          .armada()
          .newCall(EVENTS, CallOptions.DEFAULT.withCallCredentials(source.credentials()));
    }

    @Override
    JobSetRequest request() {
      return JobSetRequest.newBuilder()
          .setQueue(set.key().queue())
          .setId(set.key().name())
          .setFromMessageId(set.cursor())
          .setWatch(watch)
          .build();
    }

    @Override
    void take(EventStreamMessage message, long nowMs) {
      cache.onReceived(set, message, nowMs);
      set.subscription().onReceived(nowMs);
      EventHead.of(message.getMessage())
          .ifPresent(head -> eventAgeSeconds = Math.max(0, nowMs / 1000 - head.seconds()));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (watch || !status.isOk()) {
        super.onClose(status, trailers);
        return;
      }
      // The catch-up stream delivered all events up to its start time. Now watch for new ones.
      FromArmada next = new FromArmada(set, true);
      if (streams.replace(set, this, next)) {
        set.caughtUp(beganMs, clock.millis(), chance());
        next.start();
      }
    }
  }

  private final class FromPeer extends Stream<FollowRequest, FollowPage> {
    private final Peers.Peer peer;

    private FromPeer(JobSet set, Peers.Peer peer) {
      super(set);
      this.peer = peer;
    }

    @Override
    ClientCall<FollowRequest, FollowPage> newCall() {
      return peer.channel().newCall(ArmadaMembersGrpc.getFollowMethod(), CallOptions.DEFAULT);
    }

    @Override
    FollowRequest request() {
      return FollowRequest.newBuilder()
          .setQueue(set.key().queue())
          .setJobSet(set.key().name())
          .build();
    }

    @Override
    void take(FollowPage page, long nowMs) {
      cache.applyFromPeer(set, page, nowMs);
      if (page.getAsOfMs() == 0) {
        set.subscription().onReceived(nowMs);
      } else {
        set.caughtUp(page.getAsOfMs(), nowMs, chance());
      }
    }

    @Override
    void failed(String why) {
      peer.gone().run();
      super.failed(why);
    }
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    streams.keySet().forEach(this::close);
  }
}
