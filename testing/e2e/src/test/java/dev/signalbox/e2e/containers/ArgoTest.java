package dev.signalbox.e2e.containers;

import dev.signalbox.kubernetes.argo.StandInArgo;
import org.junit.jupiter.api.Tag;

/** Runs the Argo contract on a real Kubernetes with a fake Argo controller. */
@Tag("slow")
@Tag("kubernetes")
final class ArgoTest extends ArgoContract {
  ArgoTest() {
    super(new StandInArgo());
  }
}
