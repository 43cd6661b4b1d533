package dev.signalbox.core.request;

import dev.signalbox.core.budget.LimitRules;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunKind;
import dev.signalbox.core.run.Submission;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * The request ids of the last day and their results. The CLI generates an id for each call and
 * needs it only for minutes, so those ids expire early when there are very many.
 */
public final class Requests {
  public static final long REMEMBERED_MS = 24L * 3600 * 1000;

  /** How long an id that starts with {@link #OF_ONE_CALL} is remembered if it expires early. */
  public static final long OF_ONE_CALL_REMEMBERED_MS = 10L * 60 * 1000;

  static final String OF_ONE_CALL = "cli-";

  /** The request id prefix for a webhook delivery that is identified only by its body. */
  public static final String OF_WEBHOOK_BODY = "webhook-body-";

  /**
   * The most request ids in each of the two ring buffers. Further requests are rejected, because
   * evicting an id would let a duplicate request through.
   */
  public static final int COUNT_MAX = 2_000_000;

  /** The memory charged per id: twice its size, because the ring buffer grows by doubling. */
  private static final long ENTRY_BYTES = 104;

  private final RequestRing ofTheDay = new RequestRing(REMEMBERED_MS);
  private final RequestRing ofOneCall = new RequestRing(OF_ONE_CALL_REMEMBERED_MS);
  private final StateBudget budget;

  public Requests(StateBudget budget) {
    this.budget = budget;
  }

  /**
   * The stored record of a request id.
   *
   * @param high with {@code low}, the id's 128-bit hash, which is assumed to be unique
   * @param run the run that the request created
   * @param bodyHash the hash of the submission without the id
   * @param owner the namespace that it is charged to
   */
  public record Entry(long high, long low, RunId run, long bodyHash, long timeMs, String owner) {
    public Entry(long high, long low, RunId run, long bodyHash, long timeMs) {
      this(high, low, run, bodyHash, timeMs, StateBudget.CLUSTER);
    }

    /** Interns the namespace, because millions of entries share a few names. */
    public Entry ownedBy(String namespace) {
      return new Entry(high, low, run, bodyHash, timeMs, namespace.intern());
    }

    public static Entry of(String requestId, RunId run, long bodyHash, long timeMs) {
      ByteBuffer hash = hash(requestId);
      return new Entry(hash.getLong(), hash.getLong(), run, bodyHash, timeMs);
    }
  }

  /**
   * Finds the earlier submission with the same request id from the same caller. An earlier
   * unauthenticated submission also matches if its body is the same, so that a client can still
   * retry after it has obtained a token.
   */
  public Optional<Entry> find(Submission submission, long nowMs) {
    Optional<Entry> found = find(submission.requestKey(), nowMs);
    return found.isPresent() || submission.origin().startedBy().isEmpty()
        ? found
        : find(submission.requestId(), nowMs)
            .filter(entry -> entry.bodyHash() == RunCodec.bodyHash(submission));
  }

  public Optional<Entry> find(String requestId, long nowMs) {
    ByteBuffer hash = hash(requestId);
    long high = hash.getLong();
    long low = hash.getLong();
    return ofTheDay.find(high, low, nowMs).or(() -> ofOneCall.find(high, low, nowMs));
  }

  /** Whether the limit on request ids leaves no room for this request on the job or dataset. */
  public boolean full(String requestId, String fullName, long nowMs, LimitRules limits) {
    RequestRing ring = ring(requestId, limits);
    long own = limits.ownShare(budget.count(FullName.namespace(fullName), StateKind.REQUEST_IDS));
    return StateBudget.exceedsShared(own, ring.size() + 1L, COUNT_MAX) && !ring.anyOld(nowMs);
  }

  public void remember(String requestId, Entry entry, LimitRules limits) {
    add(ring(requestId, limits), entry);
  }

  /** Adds the entry to one of the {@link #rings}, and charges its namespace. */
  public void add(RequestRing ring, Entry entry) {
    ring.add(entry);
    charge(entry.owner(), 1);
  }

  private void charge(String owner, int count) {
    budget.chargeNamespace(owner, StateKind.REQUEST_IDS, count * ENTRY_BYTES, count);
  }

  /** Sets the entry's namespace, except at feature levels whose snapshots do not store it. */
  private static Entry owned(Entry entry, String fullName, LimitRules limits) {
    return limits.chargesRequestIds() ? entry.ownedBy(FullName.namespace(fullName)) : entry;
  }

  public void remember(Run run, long nowMs, LimitRules limits) {
    Submission submission = run.submission();
    if (!submission.requestId().isEmpty()) {
      remember(
          submission.requestId(),
          owned(
              Entry.of(submission.requestKey(), run.id(), RunCodec.bodyHash(submission), nowMs),
              run.spec().name(),
              limits),
          limits);
    }
  }

  public void remember(RequestEvent.RequestRecorded request, long nowMs, LimitRules limits) {
    remember(
        request.id(),
        owned(
            Entry.of(request.key(), new RunId(request.result()), request.bodyHash(), nowMs),
            request.subject(),
            limits),
        limits);
  }

  boolean anyOld(long nowMs) {
    return ofTheDay.anyOld(nowMs) || ofOneCall.anyOld(nowMs);
  }

  public void forgetOld(long nowMs) {
    rings().forEach(ring -> ring.forgetOld(nowMs, owner -> charge(owner, -1)));
  }

  /** The rings in a fixed order, on which the snapshot format depends. */
  public List<RequestRing> rings() {
    return List.of(ofTheDay, ofOneCall);
  }

  private RequestRing ring(String requestId, LimitRules limits) {
    boolean early = limits.expiresEarly(ofTheDay.size(), COUNT_MAX);
    return early && requestId.startsWith(OF_ONE_CALL) ? ofOneCall : ofTheDay;
  }

  private static ByteBuffer hash(String requestId) {
    return ByteBuffer.wrap(Hashes.sha256().digest(requestId.getBytes(StandardCharsets.UTF_8)));
  }

  public static void expire(Step<? extends RequestView> step) {
    if (step.state().requests().anyOld(step.state().timeMs())) {
      step.emit(new RequestEvent.RequestsForgotten(step.state().timeMs()));
    }
  }

  /**
   * The earlier submission that this one repeats. A webhook's body identifies a repeat only while
   * its run is live, because a sender may use the same body for every notification.
   */
  public static Optional<Entry> repeatedBy(RequestView state, Submission submission) {
    boolean whileLive =
        state.admissionRules().forgetsWebhookBodies()
            && submission.origin().details().kind() == RunKind.WEBHOOK
            && submission.requestId().startsWith(OF_WEBHOOK_BODY);
    return state
        .requests()
        .find(submission, state.timeMs())
        .filter(entry -> !whileLive || state.run(entry.run()).isPresent());
  }

  /** The run that was submitted with the same request id, whatever its body was. */
  public static Optional<RunId> earlierRun(RequestView state, Submission submission) {
    return repeatedBy(state, submission).map(Entry::run);
  }
}
