package dev.signalbox.worker.engine.docker;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.worker.engine.kubernetes.FakeApiServer;
import org.junit.jupiter.api.Test;

/** Tests responses from a proxy in front of the daemon. */
final class DockerApiTest {
  @Test
  void anErrorInHtmlIsARejectionWithItsText() throws Exception {
    String page = "<html><body><h1>Forbidden</h1>\nDenied by a rule.</body></html>";
    try (var proxy = new FakeApiServer(exchange -> FakeApiServer.reply(exchange, 403, page))) {
      DockerApi docker = new DockerApi(DockerHost.parse("tcp://" + proxy.address()));
      assertThatThrownBy(() -> docker.start("c"))
          .isInstanceOf(DockerApi.RejectedException.class)
          .hasMessage("status 403: Forbidden Denied by a rule.");
    }
  }
}
