package dev.signalbox.worker.engine.argo;

import org.junit.jupiter.api.Tag;

/** On a real Kubernetes, with the stand-in for Argo's controller. */
@Tag("slow")
@Tag("kubernetes")
final class ArgoEngineTest extends ArgoEngineContract {
  ArgoEngineTest() {
    super(new StandInArgo());
  }
}
