package dev.signalbox.kubernetes;

import static dev.signalbox.api.v1.Check.Status.FAILED;
import static dev.signalbox.api.v1.Check.Status.OK;
import static dev.signalbox.api.v1.Check.Status.WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Check;
import dev.signalbox.kubernetes.pod.KubernetesProbe;
import java.util.List;
import org.junit.jupiter.api.Test;

class KubernetesChecksTest {
  private static List<Check.Status> kubernetes(KubernetesProbe.Facts facts, boolean argo) {
    return KubernetesExtension.checks(facts, "jobs", argo).stream().map(Check::getStatus).toList();
  }

  @Test
  void aMissingPermissionFailsUnlessOnlyFilesNeedIt() {
    List<String> none = List.of();
    List<String> one = List.of("get pods");
    assertThat(kubernetes(new KubernetesProbe.Facts("v1", none, none, none, false), false))
        .containsExactly(OK);
    assertThat(kubernetes(new KubernetesProbe.Facts("v1", one, none, none, true), true))
        .containsExactly(FAILED, OK);
    assertThat(kubernetes(new KubernetesProbe.Facts("v1", none, one, one, true), true))
        .containsExactly(WARNING, FAILED);
    assertThat(kubernetes(new KubernetesProbe.Facts("v1", none, none, none, false), true))
        .containsExactly(OK, FAILED);
  }
}
