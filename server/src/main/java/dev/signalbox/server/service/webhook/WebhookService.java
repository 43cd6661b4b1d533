package dev.signalbox.server.service.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.signalbox.api.v1.DeliverWebhookRequest;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.RunManyRequest;
import dev.signalbox.api.v1.RunManyResponse;
import dev.signalbox.api.v1.SendEventResponse;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.auth.Rate;
import dev.signalbox.core.auth.TokenBucket;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Webhook;
import dev.signalbox.core.request.Requests;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.text.Spans;
import dev.signalbox.server.platform.metrics.Scrape;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.job.SubmissionRules;
import dev.signalbox.server.service.run.SubmitService;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Starts runs for webhook deliveries. Only runs are stored; request ids identify repeats. */
public final class WebhookService {
  /** Must resist guessing: limiting failed authentications could lock the sender out. */
  private static final int SECRET_CHARS_MIN = 16;

  private enum Result {
    STARTED,
    REPEATED,
    IGNORED,
    FAILED,
    LIMITED,
    UNAUTHENTICATED
  }

  private final ReplicatedState replica;
  private final SubmitService runs;
  private final SubmissionRules rules;
  private final InstantSource clock;
  private final LongSupplier nanos;
  private final Map<String, TokenBucket> buckets = new HashMap<>();
  private final Map<Result, Long> counts = new ConcurrentHashMap<>();

  public WebhookService(
      ReplicatedState replica,
      SubmitService runs,
      SubmissionRules rules,
      InstantSource clock,
      LongSupplier nanos) {
    this.replica = replica;
    this.runs = runs;
    this.rules = rules;
    this.clock = clock;
    this.nanos = nanos;
  }

  public void register(OperationTable table) {
    table.blocking(JobServiceGrpc.getDeliverWebhookMethod(), (_, request) -> deliver(request));
  }

  /** Responds when the runs are durable. */
  SendEventResponse deliver(DeliverWebhookRequest request) {
    Result result = Result.UNAUTHENTICATED;
    try {
      RegisteredJob job = authenticated(request);
      Webhook webhook = Objects.requireNonNull(job.schedule().on().webhook());
      result = Result.LIMITED;
      admit(job.name(), Rate.parse(webhook.rate()).orElseThrow());
      result = Result.FAILED;
      List<Payload.Item> items = new Payload(webhook, request).items(rules.limits().batchMax());
      charge(job.name(), items.size() - 1);
      SendEventResponse response = start(job, webhook, items);
      result =
          response.getStartedCount() == 0
              ? Result.IGNORED
              : response.getStartedList().stream().allMatch(SendEventResponse.Started::getExisting)
                  ? Result.REPEATED
                  : Result.STARTED;
      return response;
    } catch (ServiceException e) {
      // FAILED implies authentication, so name a caller for the audit log.
      throw result == Result.FAILED ? e.withToken("", "webhook") : e;
    } finally {
      counts.merge(result, 1L, Long::sum);
    }
  }

  /** A missing job, webhook or secret looks like a wrong signature, in both error and timing. */
  private RegisteredJob authenticated(DeliverWebhookRequest request) {
    if (!FullName.is(request.getJob())) {
      throw ApiErrors.badRequest(Quoting.quote(request.getJob()) + " is not a valid job name");
    }
    Optional<RegisteredJob> job = replica.jobs().get(request.getJob());
    Optional<Webhook> webhook = job.map(each -> each.schedule().on().webhook());
    Optional<String> secret =
        webhook.flatMap(each -> secret(FullName.namespace(request.getJob()), each.secret()));
    String key = secret.orElseGet(() -> rules.secrets().seal("decoy", "decoy"));
    if (!new SenderCheck(request, clock.instant())
            .knows(key, webhook.map(Webhook::header).orElse(""))
        || secret.isEmpty()) {
      throw new ServiceException(
          ErrorCode.WEBHOOK_UNAUTHENTICATED,
          "the signature or token is not valid for this URL; check the job's name and its webhook's secret");
    }
    if (key.length() < SECRET_CHARS_MIN) {
      throw Payload.invalid(
          "the webhook's secret needs at least "
              + SECRET_CHARS_MIN
              + " characters; create one with: openssl rand -hex 32");
    }
    return job.orElseThrow();
  }

  private Optional<String> secret(String namespace, String name) {
    return replica
        .values()
        .get(SharedValue.Kind.SECRET, FullName.in(namespace, name))
        .map(
            stored -> rules.secrets().open(new TaskSecrets(namespace, Map.of(name, stored.text()))))
        .map(opened -> opened.values().get(name))
        .filter(value -> !value.isEmpty());
  }

  private synchronized void admit(String job, Rate rate) {
    long nowNs = nanos.getAsLong();
    buckets
        .entrySet()
        .removeIf(
            each ->
                each.getValue().isFull(nowNs)
                    || (each.getKey().equals(job) && !each.getValue().rate().equals(rate)));
    if (rate.isUnlimited()) {
      return;
    }
    long waitMs =
        Math.ceilDiv(
            buckets.computeIfAbsent(job, _ -> TokenBucket.full(rate, nowNs)).waitNs(nowNs),
            1_000_000);
    if (waitMs > 0) {
      throw new ServiceException(
              ErrorCode.RATE_LIMITED,
              "the webhook has reached its rate of "
                  + rate.text()
                  + "; retry in "
                  + Spans.text(waitMs))
          .withRetryAfter(waitMs);
    }
    charge(job, 1);
  }

  private synchronized void charge(String job, int tokens) {
    buckets.computeIfPresent(
        job, (_, bucket) -> bucket.take(Math.max(0, tokens), nanos.getAsLong()));
  }

  /** Starts all valid items before reporting an invalid one, which a redelivery cannot fix. */
  private SendEventResponse start(RegisteredJob job, Webhook webhook, List<Payload.Item> items) {
    SendEventResponse.Builder response = SendEventResponse.newBuilder();
    if (items.isEmpty()) {
      response
          .addIgnoredBuilder()
          .setJob(job.name())
          .setReason("it is a test or subscription message");
    }
    ServiceException invalid = null;
    for (Payload.Item item : items) {
      try {
        startOne(job, webhook, item, response);
      } catch (ServiceException e) {
        if (e.status() != ErrorCode.Status.INVALID) {
          throw e;
        }
        invalid = e;
      }
    }
    if (invalid != null) {
      throw invalid;
    }
    return response.build();
  }

  private void startOne(
      RegisteredJob job, Webhook webhook, Payload.Item item, SendEventResponse.Builder response) {
    String requestId = requestId(job, item);
    if (addEarlier(job, requestId, response)) {
      return;
    }
    if (!holds(job, item)) {
      response.addIgnoredBuilder().setJob(job.name()).setReason("its condition is false");
      return;
    }
    if (item.id().isEmpty()) {
      throw Payload.invalid("the delivery has no id at " + webhook.id());
    }
    RunManyRequest.Builder request = RunManyRequest.newBuilder();
    request
        .addRequestsBuilder()
        .setJob(job.name())
        .setRequestId(requestId)
        .putAllParams(params(job.spec(), webhook, item));
    RunManyResponse.Item result =
        runs.runForWebhook(request.build()).toCompletableFuture().join().getItems(0);
    if (result.hasJob()) {
      response
          .addStartedBuilder()
          .setJob(job.name())
          .setRun(result.getJob().getId())
          .setExisting(result.getJob().getExisting());
    } else if (!addEarlier(job, requestId, response)) {
      throw ServiceException.of(
          result.getError().getCode() + ": " + result.getError().getMessage());
    }
  }

  /** The prefix depends on the feature level, so that older servers derive the same id. */
  private String requestId(RegisteredJob job, Payload.Item item) {
    boolean byBody =
        !item.unique() && job.rules().limit(replica.levels().active()).has(Feature.RUN_ADMISSION);
    return (byBody ? Requests.OF_WEBHOOK_BODY : "webhook-")
        + Hashes.sha256Hex((job.name() + " " + item.id()).getBytes(UTF_8));
  }

  /** Adds the request id's run, if any. Resubmitting would conflict if the job has changed. */
  private boolean addEarlier(
      RegisteredJob job, String requestId, SendEventResponse.Builder response) {
    Submission same =
        RunMetadata.startedByWebhook(Submission.of(job.spec()).withRequestId(requestId));
    Optional<RunId> earlier = replica.read(state -> Requests.earlierRun(state, same));
    earlier.ifPresent(
        run ->
            response
                .addStartedBuilder()
                .setJob(job.name())
                .setRun(run.toString())
                .setExisting(true));
    return earlier.isPresent();
  }

  private boolean holds(RegisteredJob job, Payload.Item item) {
    try {
      return job.schedule().on().holdsFor(job.spec(), item.fields(), replica.values()::variable);
    } catch (ExpressionException e) {
      throw Payload.invalid("the job's condition cannot be evaluated: " + e.getMessage());
    }
  }

  private static Map<String, String> params(JobSpec job, Webhook webhook, Payload.Item item) {
    Map<String, String> params = new TreeMap<>(item.fields().texts());
    params.keySet().removeIf(name -> !JobParameters.isAccepted(job, name));
    for (String name : JobParameters.required(job)) {
      if (webhook.params().containsKey(name) && !params.containsKey(name)) {
        throw Payload.invalid(
            "the delivery has no value at %s; give the parameter \"%s\" a default, or skip such deliveries with \"if\""
                .formatted(webhook.params().get(name), name));
      }
    }
    return params;
  }

  public void metrics(Scrape scrape) {
    var deliveries =
        scrape.counters(
            "signalbox_webhook_deliveries_total", "Deliveries to the webhooks of jobs.");
    for (Result result : Result.values()) {
      deliveries.add(
          counts.getOrDefault(result, 0L), "result", result.name().toLowerCase(Locale.ROOT));
    }
  }
}
