package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.SecretLocation;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.auth.IdentityIssuer;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.PolicyCheck;
import dev.signalbox.core.auth.SecretStore;
import dev.signalbox.core.identity.TaskClaims;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdentityTest {
  private final JobDriver driver = new JobDriver();

  private static TaskSpec task(String identity) {
    return JobDriver.parse("{script: x, identity: " + identity + "}").tasks().getFirst();
  }

  private TaskClaims claims(RunId id, String task) {
    Run run = driver.state.run(id).orElseThrow();
    return TaskClaims.of(run, run.spec().indexOf(task), driver.state.jobs());
  }

  private RunId runRegistered(String name) {
    JobSpec job = driver.state.jobs().get(name).orElseThrow().spec();
    return driver.submit(Submission.of(job).withOrigin(Origin.ofVersion(1)));
  }

  @Test
  void theKeysOfCloudsBecomeTheVariablesOfTheirSdks() {
    TaskSpec task =
        task("{aws-role: '${vars.role}', azure-tenant: t, azure-client: c, files: {JWT: vault}}");
    assertThat(task.env())
        .containsEntry("AWS_ROLE_ARN", "${vars.role}")
        .containsKeys("AZURE_TENANT_ID", "AZURE_CLIENT_ID", "AZURE_AUTHORITY_HOST");
    assertThat(task.get(TaskOption.IDENTITY).tokens())
        .isEqualTo(
            Map.of(
                "AWS_WEB_IDENTITY_TOKEN_FILE",
                "sts.amazonaws.com",
                "AZURE_FEDERATED_TOKEN_FILE",
                "api://AzureADTokenExchange",
                "JWT",
                "vault"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'${params.a}'",
        "'*'",
        "'a b'",
        "[a]",
        "{azure-client: c}",
        "{aws-role: etl}",
        "{files: {A: 'a,b'}}",
        "{google-service-account: a@b}",
        "{google-provider: p}"
      })
  void anIncompleteOrInvalidIdentityIsReported(String identity) {
    assertThat(JobDriver.read("{script: x, identity: " + identity + "}"))
        .isNotInstanceOf(JobFile.Result.Good.class);
  }

  @Test
  void aPolicyWithAnOsUserAllowsOnlyItsAudiences() {
    List<String> any = List.of("*");
    var policy = new NamespacePolicy("a", "etl", any, any, any, any, any);
    assertThat(PolicyCheck.problem(policy, task("vault")))
        .get()
        .asString()
        .contains("the audience vault");
    assertThat(PolicyCheck.problem(policy.allowing(List.of(), List.of("vault")), task("vault")))
        .isEmpty();
    assertThat(
            PolicyCheck.problem(
                NamespacePolicy.OPEN.allowing(List.of(), List.of("vault")), task("other")))
        .isPresent();
  }

  @Test
  void onlyARunThatBeganAsARegisteredJobHasAJobsIdentity() {
    String load = "{name: load, tasks: {t: {script: x}}}";
    String nightly = "{name: nightly, tasks: {call: {job: load}}}";
    driver.register(load);
    driver.register(nightly);
    assertThat(claims(runRegistered("load"), "t").subject())
        .isEqualTo("namespace:default:job:load");
    TaskClaims nested = claims(runRegistered("nightly"), "call.t");
    assertThat(nested.subject()).isEqualTo("namespace:default:job:load");
    assertThat(nested.claims()).containsEntry("parent_job", "nightly").containsEntry("task", "t");
    for (TaskClaims adHoc :
        List.of(claims(driver.submit(load), "t"), claims(driver.submit(nightly), "call.t"))) {
      assertThat(adHoc.subject()).isEqualTo("namespace:default:adhoc");
      assertThat(adHoc.claims())
          .containsOnlyKeys("namespace", "run_kind", "run", "task", "attempt");
    }
  }

  @Test
  void aKeyIsPublishedBeforeItSignsAndUntilItsTokensHaveExpired() {
    IntFunction<IdentityIssuer.Key> key =
        n -> new IdentityIssuer.Key("k" + n, "public", "private", 0);
    var keys = new IdentityIssuer.Keys(key.apply(0), key.apply(1), List.of(), 0);
    Random random = new Random(Long.getLong("signalbox.seed", 0));
    Map<String, Long> validUntilMs = new TreeMap<>();
    long nowMs = 0;
    for (int n = 2; n < 200; n++) {
      nowMs += random.nextLong(IdentityIssuer.LIFETIME_MS_MAX / 2);
      validUntilMs.put(keys.current().id(), nowMs + IdentityIssuer.LIFETIME_MS_MAX);
      List<IdentityIssuer.Key> before = keys.published(nowMs);
      keys = keys.rotated(key.apply(n), nowMs);
      assertThat(before).contains(keys.current());
      long atMs = nowMs;
      validUntilMs.values().removeIf(untilMs -> untilMs < atMs);
      assertThat(keys.retiredAt(atMs))
          .allMatch(each -> each.sealedPrivateKey().isEmpty())
          .map(IdentityIssuer.Key::id)
          .hasSameElementsAs(validUntilMs.keySet());
    }
    var issuer = new IdentityIssuer("https://example.com", 1_000, 0, keys);
    driver.apply(new ChangeSettings(List.of(), List.of(issuer)));
    assertThat(driver.state.auth().get(IdentityIssuer.KIND, "")).contains(issuer);
  }

  @Test
  void identitiesNeedLevel5() {
    var store = new SecretStore("aws", new SecretStore.Aws("eu-west-1", ""), "", "role", "sts", "");
    String location =
        SecretLocation.parse("aws:arn:aws:secretsmanager:eu-west-1:1:secret:db#pass word")
            .orElseThrow()
            .stored();
    for (Command command :
        List.of(
            new RunCommand.SubmitRun(Submission.of(JobSpec.of("j", task("vault")))),
            new ChangeSettings(List.of(), List.of(store)),
            new ValueCommand.ShareValue(SharedValue.Kind.SECRET, "db", location, ""))) {
      assertThat(Entry.rejectionAt(FeatureLevel.L4, command)).isPresent();
      assertThat(Entry.decodeCommand(Entry.encode(command))).isEqualTo(command);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kv/db",
        "vault:",
        "vault:kv/../sys#a",
        "vault:kv/db?x#a",
        "vault:kv/db#",
        "a b:kv#a"
      })
  void aLocationCannotLeaveItsPath(String text) {
    assertThat(SecretLocation.parse(text)).isEmpty();
  }
}
