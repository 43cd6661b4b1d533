package dev.signalbox.kubernetes.argo;

import org.junit.jupiter.api.Tag;

/** Runs the shared engine tests on a real Kubernetes cluster with a fake Argo controller. */
@Tag("slow")
@Tag("kubernetes")
final class ArgoEngineTest extends ArgoEngineContract {
  ArgoEngineTest() {
    super(new StandInArgo());
  }
}
