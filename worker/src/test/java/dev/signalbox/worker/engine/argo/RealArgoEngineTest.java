package dev.signalbox.worker.engine.argo;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** On a real Argo, if its programs are on the PATH. */
@Tag("slow")
@Tag("argo")
final class RealArgoEngineTest extends ArgoEngineContract {
  RealArgoEngineTest() {
    super(new RealArgo());
  }

  @BeforeAll
  static void assumeArgo() {
    RealArgo.assumeInstalled();
  }
}
