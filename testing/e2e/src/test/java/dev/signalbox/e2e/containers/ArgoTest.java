package dev.signalbox.e2e.containers;

import dev.signalbox.worker.engine.argo.StandInArgo;
import org.junit.jupiter.api.Tag;

/** On a real Kubernetes, with the stand-in for Argo's controller. */
@Tag("slow")
@Tag("kubernetes")
final class ArgoTest extends ArgoContract {
  ArgoTest() {
    super(new StandInArgo());
  }
}
