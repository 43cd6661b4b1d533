package dev.signalbox.armada.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.auth.Credential;
import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ForwardedHeadersTest {
  private static final String TOKEN =
      new Credential("a".repeat(32), "b".repeat(10), "c".repeat(40)).text();

  private static Map<String, String> forwarded(boolean authenticated, Map<String, String> given) {
    Metadata headers = new Metadata();
    given.forEach((name, value) -> headers.put(key(name), value));
    Metadata result = ForwardedHeaders.of(headers, authenticated);
    Map<String, String> texts = new TreeMap<>();
    result.keys().forEach(name -> texts.put(name, String.valueOf(result.get(key(name)))));
    return texts;
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  @Test
  void anAnonymousCallersOwnLoginIsForwarded() {
    var own = Map.of("authorization", "basic dTpw", "cookie", "proxy=1", "x-request-id", "7");
    assertThat(forwarded(false, own)).isEqualTo(own);
  }

  @Test
  void ourCredentialsAreRemovedEvenIfTheyWereNotUsed() {
    String basic =
        "basic "
            + Base64.getEncoder().encodeToString((TOKEN + ":").getBytes(StandardCharsets.UTF_8));
    var ours =
        Map.of(
            "authorization",
            basic,
            "cookie",
            "__Host-signalbox=1",
            "signalbox-member",
            "1",
            "x-token",
            TOKEN,
            "armada-authorization",
            "Bearer " + TOKEN);
    assertThat(forwarded(false, ours)).isEmpty();
  }

  @Test
  void anAuthenticatedCallerSendsItsArmadaLoginInASeparateHeader() {
    var given =
        Map.of("authorization", "Bearer x", "cookie", "a=1", "armada-authorization", "Bearer own");
    assertThat(forwarded(true, given)).isEqualTo(Map.of("authorization", "Bearer own"));
  }
}
