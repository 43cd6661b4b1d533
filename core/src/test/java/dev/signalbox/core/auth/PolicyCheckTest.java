package dev.signalbox.core.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.setting.SettingCodec;
import dev.signalbox.core.state.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyCheckTest {
  private static final NamespacePolicy POLICY =
      new NamespacePolicy(
          "etl",
          "etl-user",
          List.of("sql", "docker", "kubernetes"),
          List.of("/data/in:ro", "/data/out/", "cache"),
          List.of("warehouse", "postgresql:"),
          List.of("backend"),
          List.of("999"));
  private static final TaskSpec COMMAND = TaskSpec.of("a", new Action.Command(List.of("true")));

  private static TaskSpec container(String user, String network, String... mounts) {
    return COMMAND.withContainer(
        new Container(
            "image", Container.Pull.MISSING, List.of(), user, network, List.of(mounts), 0, 0));
  }

  private static boolean allowed(TaskSpec task) {
    return PolicyCheck.problem(POLICY, task).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "/data/in:/in:ro, true, true",
    "/data/in/:/in:ro, true, true",
    "/data/in/day:/in:ro, true, false",
    "/data/in:/in, false, false",
    "/data/in:/in:rw, false, false",
    "/data/input:/in:ro, false, false",
    "/data/out:/out, true, true",
    "/data/out/../../etc:/out, false, false",
    "/data/out/..:/out, false, false",
    "/:/host:ro, false, false",
    "cache:/cache, true, true",
    "cache2:/cache, false, false"
  })
  void mountsStayWithinThePolicy(String mount, boolean onDocker, boolean inPod) {
    assertThat(allowed(container("", "", mount))).isEqualTo(onDocker);
    assertThat(allowed(container("", "", mount).withRunsOn("kubernetes"))).isEqualTo(inPod);
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', true",
    "999, backend, true",
    "'', none, true",
    "0, '', false",
    "'', host, false",
    "'', container:other, false"
  })
  void containerUsersAndNetworksMustBeListed(String user, String network, boolean expected) {
    assertThat(allowed(container(user, network))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "warehouse, true",
    "billing, false",
    "default, false",
    "jdbc:postgresql://db/x, true",
    "sealed:postgresql:AAAA, true",
    "sealed:mysql:AAAA, false",
    "duckdb:/tmp/file, false"
  })
  void dataSourcesAreAllowedByNameOrKind(String source, boolean expected) {
    assertThat(allowed(TaskSpec.of("a", new Action.Sql("select 1", source)))).isEqualTo(expected);
  }

  @Test
  void enginesMustBeListed() {
    assertThat(PolicyCheck.problem(POLICY, COMMAND).orElseThrow()).contains("the engine process");
    assertThat(PolicyCheck.problem(POLICY, COMMAND.withRunsOn("argo")).orElseThrow())
        .contains("the engine argo");
    assertThat(allowed(TaskSpec.of("a", new Action.Probe("/file", "", "", 1_000)))).isFalse();
  }

  @Test
  void onlyASecuredClusterNeedsAPolicyAndTheDefaultOneCounts() {
    AuthState secured = AuthState.NONE.changed(List.of(), List.of(new Authority("", "", true)));
    AuthState both = secured.changed(List.of(), List.of(POLICY, NamespacePolicy.unrestricted("*")));
    assertThat(NamespacePolicy.effective(AuthState.NONE, "web")).isEqualTo(NamespacePolicy.OPEN);
    assertThat(
            PolicyCheck.problem(NamespacePolicy.effective(secured, "web"), COMMAND).orElseThrow())
        .contains("signalbox namespace policy set web");
    assertThat(NamespacePolicy.effective(both, "web"))
        .isEqualTo(NamespacePolicy.unrestricted("web"));
    assertThat(NamespacePolicy.effective(both, "etl")).isEqualTo(POLICY);
  }

  @ParameterizedTest
  @CsvSource({
    "root, sql, /a, a, other than root",
    "00:5, sql, /a, a, other than root",
    "'', sql, /a, a, other than root",
    "--help, sql, /a, a, other than root",
    "u, shell, /a, a, 'one of process, sql'",
    "u, sql, /a/../b, a, an absolute path",
    "u, sql, /a:/b, a, an absolute path",
    "u, sql, /a, mysql://u:hunter2@db, a kind of URL"
  })
  void invalidPoliciesAreExplained(
      String user, String engine, String mount, String source, String message) {
    var policy =
        new NamespacePolicy(
            "etl", user, List.of(engine), List.of(mount), List.of(source), List.of(), List.of());
    assertThat(PolicyCheck.invalid(policy).orElseThrow())
        .contains(message)
        .doesNotContain("hunter2");
  }

  @Test
  void aValidPolicySurvivesStorage() {
    ByteWriter out = new ByteWriter(64);
    SettingCodec.write(List.of(POLICY), out);
    assertThat(Entry.SETTINGS.read(new ByteReader(out.toByteArray()))).containsExactly(POLICY);
    assertThat(PolicyCheck.invalid(POLICY)).isEmpty();
  }
}
