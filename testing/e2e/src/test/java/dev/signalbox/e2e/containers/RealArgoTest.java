package dev.signalbox.e2e.containers;

import dev.signalbox.kubernetes.argo.RealArgo;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Runs the Argo contract on a real Argo, if its programs are on the PATH. */
@Tag("slow")
@Tag("argo")
final class RealArgoTest extends ArgoContract {
  RealArgoTest() {
    super(new RealArgo());
  }

  @BeforeAll
  static void assumeArgo() {
    RealArgo.assumeInstalled();
  }
}
