package dev.signalbox.server.service.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.DeliverWebhookRequest;
import dev.signalbox.api.v1.SendEventResponse;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.Services;
import dev.signalbox.server.service.job.JobService;
import dev.signalbox.server.service.job.SubmissionRules;
import dev.signalbox.server.service.run.SubmitService;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WebhookServiceTest {
  private static final String SECRET = "whsec_" + base64("the key of this test".getBytes(UTF_8));
  private static final long NOW_SECONDS = 1_800_000_000;

  private final FakeReplica replica = new FakeReplica();
  private final Services services = replica.service(ServiceLimits.DEFAULT, Runnable::run);
  private final WebhookService webhooks;
  private long nowNs;

  /** Submits to the real state machine, whose request ids the service reads. */
  private record ToState(FakeReplica replica) implements Proposals {
    @Override
    public CompletionStage<Decision> propose(Command command) {
      return replica.apply(command);
    }

    @Override
    public CompletionStage<Decision> submit(Submission run) {
      return propose(new RunCommand.SubmitRun(run));
    }

    @Override
    public List<CompletionStage<Decision>> submitAll(List<Submission> runs) {
      return runs.stream().map(this::submit).toList();
    }

    @Override
    public CompletionStage<Decision> cancel(RunId id, StopCause cause, String message) {
      return propose(new RunCommand.CancelRun(id, cause, message));
    }

    @Override
    public Optional<String> rejection() {
      return Optional.empty();
    }
  }

  WebhookServiceTest() {
    SubmissionRules rules = services.jobs().rules();
    var jobs = new JobService(replica, new ToState(replica), rules, services.jobs().permits());
    var submits = new SubmitService(services.runs(), jobs, rules, Runnable::run);
    webhooks =
        new WebhookService(
            replica, submits, rules, () -> Instant.ofEpochSecond(NOW_SECONDS), () -> nowNs);
    setSecret(SECRET);
  }

  private void setSecret(String value) {
    services
        .secrets()
        .set(
            Caller.ANONYMOUS,
            SetValueRequest.newBuilder().setName("etl/hook").setValue(value).build());
  }

  private void apply(String name, String keys) {
    var request = ApplyJobsRequest.newBuilder();
    request.addDocumentsBuilder().setName(name).setText(keys + "\nscript: x");
    services.jobs().apply(Caller.ANONYMOUS, request.build()).toCompletableFuture().join();
  }

  private void applyWebhook(String keys) {
    apply("etl/job", "on: {webhook: {secret: hook, " + keys + "}}");
  }

  private SendEventResponse sendTo(String job, String body, String... headers) {
    var request =
        DeliverWebhookRequest.newBuilder()
            .setJob(job)
            .setBody(ByteString.copyFromUtf8(body.replace('\'', '"')));
    for (int i = 0; i < headers.length; i += 2) {
      request.putHeaders(headers[i], headers[i + 1]);
    }
    return webhooks.deliver(request.build());
  }

  private SendEventResponse send(String body, String... headers) {
    return sendTo(
        "etl/job",
        body,
        Stream.concat(Stream.of("x-gitlab-token", SECRET), Stream.of(headers))
            .toArray(String[]::new));
  }

  private void assertDenied(String job, String body, String... headers) {
    assertThatThrownBy(() -> sendTo(job, body, headers))
        .hasMessage(
            "SB-WEBHOOK-401: the signature or token is not valid for this URL; check the job's name and its webhook's secret");
  }

  private List<Map<String, String>> runs() {
    return replica.state().runs().values().stream()
        .map(run -> run.submission().effectiveParams())
        .toList();
  }

  private static byte[] hmac(String key, String text) {
    return Hashes.hmac(key.getBytes(UTF_8)).doFinal(text.getBytes(UTF_8));
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static String[] standard(String key, long seconds) {
    return new String[] {
      "webhook-id",
      "m1",
      "webhook-timestamp",
      Long.toString(seconds),
      "webhook-signature",
      "v1,old v1," + base64(hmac(key, "m1." + seconds + ".{}"))
    };
  }

  @Test
  void everyDocumentedCredentialIsAccepted() {
    applyWebhook("header: X-Own");
    sendTo("etl/job", "[1]", "authorization", "Bearer " + SECRET);
    sendTo("etl/job", "[2]", "authorization", "Basic " + base64(("sns:" + SECRET).getBytes(UTF_8)));
    sendTo(
        "etl/job",
        "[ 3]\n",
        "x-hub-signature-256",
        "sha256=" + HexFormat.of().formatHex(hmac(SECRET, "[ 3]\n")));
    sendTo("etl/job", "[4]", "x-own", base64(hmac(SECRET, "[4]")));
    sendTo("etl/job", "{}", standard("the key of this test", NOW_SECONDS - 300));
    assertThat(runs()).hasSize(5);
  }

  @Test
  void allFailedAuthenticationsLookAlike() {
    applyWebhook("");
    apply("etl/plain", "");
    apply("other/job", "on: {webhook: {secret: hook}}");
    for (String job : List.of("etl/missing", "etl/plain", "other/job")) {
      assertDenied(job, "{}", "x-gitlab-token", SECRET);
    }
    assertDenied("etl/job", "not JSON");
    assertDenied("etl/job", "{}", "x-gitlab-token", SECRET + "x");
    assertDenied("etl/job", "{ }", "x-hub-signature-256", base64(hmac(SECRET, "{}")));
    assertDenied("etl/job", "{}", standard("the key of this test", NOW_SECONDS - 301));
    setSecret("short-one");
    assertDenied("etl/job", "{}", standard("\0", NOW_SECONDS));
    assertThatThrownBy(() -> sendTo("etl/job", "{}", "x-gitlab-token", "short-one"))
        .hasMessageContaining("at least 16");
    assertThat(runs()).isEmpty();
  }

  @Test
  void valuesArriveAsTheyWereWritten() {
    applyWebhook("params: {n: /a~1b/0, text: /t, list: /a~1b, none: /none, kind: header:X-Kind}");
    send(
        "{'a/b': [12345678901234567890.10, 1e3], 't': '007 ü ${secrets.hook}', 'none': null}",
        "x-kind",
        "push");
    applyWebhook("params: {all: ''}");
    send("[1.0]");
    assertThat(runs())
        .containsExactly(
            Map.of(
                "n",
                "12345678901234567890.10",
                "text",
                "007 ü ${secrets.hook}",
                "list",
                "[12345678901234567890.10, 1e3]",
                "kind",
                "push"),
            Map.of("all", "[1.0]"));
  }

  @Test
  void theConditionSeesTypesAndUndeclaredFields() {
    apply(
        "etl/job",
        """
        params: {n: {type: integer}}
        on:
          webhook: {secret: hook, params: {n: /n, tag: /tag, ok: /ok}}
          if: params.tag == "1.10" && params.ok == true
        """);
    for (String body :
        List.of("{}", "{'tag': '1.1', 'ok': true}", "{'tag': '1.10', 'ok': false}")) {
      assertThat(send(body).getIgnoredCount()).isOne();
    }
    assertThatThrownBy(() -> send("{'tag': '1.10', 'ok': true}"))
        .hasMessageContaining("no value at /n");
    assertThatThrownBy(() -> send("{'tag': '1.10', 'ok': true, 'n': 'x'}"))
        .hasMessageStartingWith("SB-SPEC-400");
    assertThatThrownBy(() -> send("{} {}")).hasMessageContaining("must be a JSON");
    send("{'tag': '1.10', 'ok': true, 'n': 7}");
    assertThat(runs()).containsExactly(Map.of("n", "7"));
  }

  @Test
  void aRepeatGetsItsRunAlsoAfterTheJobHasChanged() {
    applyWebhook("");
    send("{}", "x-github-delivery", "a");
    send("{}", "idempotency-key", "b");
    send("{}");
    apply(
        "etl/job", "params: {n: {type: integer}}\non: {webhook: {secret: hook, params: {n: /n}}}");
    assertThat(
            List.of(
                send("{}", "x-github-delivery", "a"),
                send("{}", "idempotency-key", "b"),
                send("{}")))
        .map(response -> response.getStarted(0))
        .allMatch(SendEventResponse.Started::getExisting)
        .map(SendEventResponse.Started::getRun)
        .containsExactly("r1", "r2", "r3");
    applyWebhook("id: /id");
    send("{'id': 1, 'try': 1}");
    send("{'id': 1, 'try': 2}");
    assertThatThrownBy(() -> send("{}")).hasMessageContaining("no id at /id");
    assertThat(runs()).hasSize(4);
  }

  private void endAllRuns() {
    for (long run : List.copyOf(replica.state().runs().keySet())) {
      var _ = replica.propose(new RunCommand.CancelRun(new RunId(run), StopCause.CANCEL, ""));
    }
  }

  private String runOf(String body, String... headers) {
    return send(body, headers).getStarted(0).getRun();
  }

  @Test
  void anEqualBodyIsARepeatOnlyWhileItsRunIsActive() {
    applyWebhook("");
    for (String run : List.of("r1", "r2", "r3")) {
      assertThat(send("{}").getStarted(0).getExisting()).isFalse();
      assertThat(runOf("{}")).isEqualTo(run);
      endAllRuns();
    }
  }

  @Test
  void anIdIdentifiesARepeatAfterItsRunHasEnded() {
    for (int delivery = 0; delivery < 2; delivery++) {
      applyWebhook("");
      assertThat(runOf("{}", "idempotency-key", "a")).isEqualTo("r1");
      applyWebhook("id: /id");
      assertThat(runOf("{'id': 1}")).isEqualTo("r2");
      applyWebhook("format: s3");
      assertThat(runOf("{'Records': [{'s3': {'object': {'sequencer': '0A'}}}]}")).isEqualTo("r3");
      endAllRuns();
    }
  }

  @Test
  void gitHubsPingStartsNothingAndItsFormIsDecoded() {
    applyWebhook("params: {ref: /ref}");
    send("{'zen': 'z'}", "x-github-event", "ping");
    send("payload=%7B%22ref%22%3A%22a+b%2Bc%22%7D", "x-github-event", "push");
    assertThat(runs()).containsExactly(Map.of("ref", "a b+c"));
  }

  private static String records(String... keys) {
    return Stream.of(keys)
        .map("{\"s3\": {\"object\": {\"key\": \"%s\"}}}"::formatted)
        .collect(Collectors.joining(",", "{\"Records\": [", "]}"));
  }

  private static String sns(String message) {
    return "{'Type': 'Notification', 'Message': " + JsonArray.quoted(message) + "}";
  }

  @Test
  void eachValidS3RecordStartsOneRun() {
    apply(
        "etl/job",
        "params: {key: {min: 2}}\non: {webhook: {secret: hook, format: s3, params: {key: /s3/object/key}}}");
    send("{'Type': 'SubscriptionConfirmation', 'SubscribeURL': 'only-logged'}");
    send(sns("{\"Event\": \"s3:TestEvent\"}"));
    for (int delivery = 0; delivery < 2; delivery++) {
      send(sns(records("in%2Fa+b", "c%2B%C3%BC")), "x-amz-sns-message-id", "m1");
      assertThatThrownBy(() -> send(records("x", "valid"))).hasMessageStartingWith("SB-SPEC-400");
    }
    assertThatThrownBy(() -> send("{'detail': {}}")).hasMessageContaining("Records");
    assertThat(runs())
        .containsExactly(Map.of("key", "in/a b"), Map.of("key", "c+ü"), Map.of("key", "valid"));
  }

  @Test
  void onlyAuthenticRecordsUseUpTheRate() {
    applyWebhook("rate: 2/m, format: s3");
    for (int i = 0; i < 5; i++) {
      assertDenied("etl/job", "{}");
    }
    send(records("a", "b"));
    assertThatThrownBy(() -> send(records("c")))
        .hasMessageContainingAll("SB-RATE-429", "retry in 30s");
    assertDenied("etl/job", "{}");
    nowNs += 30_000_000_000L;
    send(records("c"));
    assertThat(runs()).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "on: {webhook: {}} | required key",
        "on: {webhook: hook} | map",
        "on: {webhook: {secret: s, params: {a: ref}}} | JSON pointer",
        "on: {webhook: {secret: s, params: {a: header:Cookie}}} | credential",
        "on: {webhook: {secret: s, header: K, params: {a: header:k}}} | credential",
        "on: {webhook: {secret: s, params: {b: /b}}} | unknown parameter",
        "on: {webhook: {secret: s}, if: params.b == 1} | gives no value",
        "on: {webhook: {secret: s, rate: 5}} | a rate such as"
      })
  void mistakesAreRejectedAtApply(String keys, String message) {
    assertThatThrownBy(() -> apply("job", "params: {a: 1}\n" + keys)).hasMessageContaining(message);
  }
}
