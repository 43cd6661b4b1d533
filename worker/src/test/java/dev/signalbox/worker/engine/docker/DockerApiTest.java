package dev.signalbox.worker.engine.docker;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

/** Tests responses from a proxy in front of the daemon. */
final class DockerApiTest {
  @Test
  void anErrorInHtmlIsARejectionWithItsText() throws Exception {
    String page = "<html><body><h1>Forbidden</h1>\nDenied by a rule.</body></html>";
    HttpServer proxy =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            0,
            "/",
            HttpHandlers.of(403, new Headers(), page));
    proxy.start();
    try {
      DockerApi docker =
          new DockerApi(DockerHost.parse("tcp://127.0.0.1:" + proxy.getAddress().getPort()));
      assertThatThrownBy(() -> docker.start("c"))
          .isInstanceOf(DockerApi.RejectedException.class)
          .hasMessage("status 403: Forbidden Denied by a rule.");
    } finally {
      proxy.stop(0);
    }
  }
}
