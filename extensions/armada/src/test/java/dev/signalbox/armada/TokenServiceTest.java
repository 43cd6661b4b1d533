package dev.signalbox.armada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.signalbox.armada.ArmadaConfig.Login;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokenServiceTest {
  private final List<String> asked = new ArrayList<>();
  private HttpServer service;

  @BeforeEach
  void begin() throws IOException {
    service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    service.createContext("/token", this::answer);
    service.createContext("/other", call -> call.sendResponseHeaders(403, -1));
    service.start();
  }

  @AfterEach
  void end() {
    service.stop(0);
  }

  private void answer(HttpExchange call) throws IOException {
    asked.add(
        call.getRequestHeaders().getFirst("Authorization")
            + " "
            + new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
    byte[] body =
        "{\"access_token\": \"t%d\", \"expires_in\": 3600, \"token_type\": \"Bearer\"}"
            .formatted(asked.size())
            .getBytes(StandardCharsets.UTF_8);
    call.sendResponseHeaders(200, body.length);
    call.getResponseBody().write(body);
    call.close();
  }

  private TokenService client(String path) {
    URI url = URI.create("http://127.0.0.1:" + service.getAddress().getPort() + path);
    return new TokenService(new Login.Client(url, "me", "a b", Optional.of("jobs:read")));
  }

  @Test
  void aClientGetsATokenForItsSecretAndKeepsIt() throws Exception {
    TokenService client = client("/token");
    assertThat(client.token()).isEqualTo("t1");
    assertThat(client.token()).isEqualTo("t1");
    assertThat(asked)
        .containsExactly("Basic bWU6YSti grant_type=client_credentials&scope=jobs%3Aread");
  }

  @Test
  void reportsARejectedTokenRequest() {
    assertThatThrownBy(() -> client("/other").token())
        .hasMessageContaining("armada.token-url returned 403");
  }

  @Test
  void renewsATokenBeforeItExpires() {
    assertThat(TokenService.goodFor(3600)).isEqualTo(Duration.ofSeconds(3570));
    assertThat(TokenService.goodFor(20)).isEqualTo(Duration.ofSeconds(10));
    assertThat(TokenService.goodFor(0)).isEqualTo(Duration.ofSeconds(60));
  }
}
