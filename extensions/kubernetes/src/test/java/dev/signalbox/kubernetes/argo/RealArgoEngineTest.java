package dev.signalbox.kubernetes.argo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.run.AttemptKey;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the shared engine tests on a real Argo, if its programs are on the PATH. */
@Tag("slow")
@Tag("argo")
final class RealArgoEngineTest extends ArgoEngineContract {
  RealArgoEngineTest() {
    super(new RealArgo());
  }

  @Test
  void aRestrictedNamespaceRunsAStepAsANonRootUser() throws Exception {
    argo.enforceRestricted();
    current().start(order(key(1), new Action.Script("id -u")));
    assertThat(recorder.awaitEnd(key(1)).message()).isEmpty();
    assertThat(stdout(key(1))).isEqualTo("65532\n");
  }

  @Test
  void theControllersDefaultTimeoutAndRetriesAreDisabled() throws Exception {
    ((RealArgo) argo)
        .configure(
            "workflowDefaults",
            """
            spec:
              retryStrategy: {limit: 3}
              templateDefaults: {timeout: 30s}
              templates: [{name: unused, suspend: {}}]
            """);
    current().start(order(key(1), writes("", "", 3)));
    assertThat(recorder.awaitEnd(key(1)).exitCode()).isEqualTo(3);
    AttemptKey next = new AttemptKey(key(1).run(), "next", 1, 2);
    current().start(order(next, new Action.Script("sleep 31; echo done")));
    argo.await("the second step has ended", () -> recorder.recorded(next).outcome != null);
    assertThat(stdout(next)).isEqualTo("done\n");
    assertThat(argo.pods().list().getItems()).hasSize(2);
    assertThat(argo.kubectl("get", "workflows", "-ojsonpath={..displayName}{..message}"))
        .doesNotContain("(1)", "timeout");
  }

  @Test
  void aControllerThatRequiresTemplateReferencesFailsTheAttemptWithItsReason() {
    ((RealArgo) argo).configure("workflowRestrictions", "{templateReferencing: Strict}");
    current().start(order(key(1), writes("", "", 0)));
    assertThat(recorder.awaitEnd(key(1)).message())
        .startsWith("SB-ARGO-500")
        .contains("workflowTemplateRef");
  }

  @BeforeAll
  static void assumeArgo() {
    RealArgo.assumeInstalled();
  }
}
