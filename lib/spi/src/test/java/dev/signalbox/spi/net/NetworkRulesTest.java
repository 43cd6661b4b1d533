package dev.signalbox.spi.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpHeaders;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkRulesTest {
  @ParameterizedTest
  @CsvSource({
    "example.com, Example.COM, true",
    "example.com, api.example.com, true",
    ".example.com, api.example.com, true",
    "example.com, badexample.com, false",
    "10.16.0.0/12, 10.31.2.3, true",
    "10.16.0.0/12, 10.32.2.3, false",
    "10.0.0.0/8, 10.example.com, false",
    "::1, [0:0:0:0:0:0:0:1], true",
    "fd00::/8, 10.0.0.1, false"
  })
  void anExceptionIsReachedDirectly(String exception, String host, boolean direct) {
    var proxy = new HttpProxy("http://etl@proxy.example:3128", "secret", List.of(exception));

    assertThat(proxy.addressFor(host).isEmpty()).isEqualTo(direct);
    assertThat(proxy.loginFor(host).isEmpty()).isEqualTo(direct);
  }

  /** The service's clock is at 1,800,000,000 s, and this machine's is far behind. */
  @ParameterizedTest
  @CsvSource({
    "403, X-RateLimit-, 0, 1800000090, 90",
    "429, X-Rate-Limit-, 0, 1800000090000, 90",
    "429, X-Rate-Limit-, '', 1800000090000, 90",
    "429, X-RateLimit-, 4000, 1800003000, -1",
    "429, RateLimit-, 0, 90, 90",
    "403, X-RateLimit-, 7, 1800000090, -1"
  })
  void aUsedUpQuotaSaysHowLongToWait(
      int status, String prefix, String remaining, String reset, long seconds) {
    HttpHeaders headers =
        HttpHeaders.of(
            Map.of(
                prefix + "Remaining",
                List.of(remaining),
                prefix + "Reset",
                List.of(reset),
                "Date",
                List.of("Fri, 15 Jan 2027 08:00:00 GMT")),
            (_, _) -> true);

    assertThat(
            HttpCalls.untilReset(headers, status, Instant.EPOCH)
                .map(Duration::toSeconds)
                .orElse(-1L))
        .isEqualTo(seconds);
  }
}
