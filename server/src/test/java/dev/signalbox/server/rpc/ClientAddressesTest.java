package dev.signalbox.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.signalbox.server.platform.config.Network;
import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ClientAddressesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.0.1.1 | 192.0.2.7                         | 10.0.1.1
          10.0.0.1 | 192.0.2.7                         | 192.0.2.7
          10.0.0.1 | 198.51.100.1, 192.0.2.7           | 192.0.2.7
          10.0.0.1 | 198.51.100.1,192.0.2.7,10.0.0.255 | 192.0.2.7
          10.0.0.1 | 192.0.2.7:4711                    | 192.0.2.7
          10.0.0.1 | [2001:db8::1]:443                 | 2001:db8::1
          10.0.0.1 | 2001:db8::1                       | 2001:db8::1
          10.0.0.1 | 192.0.2.7, localhost              | 10.0.0.1
          10.0.0.1 | ''                                | 10.0.0.1
          ::1      | 192.0.2.7                         | ::1
          """)
  void onlyTrustedProxiesCanNameTheClient(String peer, String header, String client) {
    var addresses = new ClientAddresses(Network.parse("10.0.0.0/24")::contains);
    assertThat(addresses.of(FakeCalls.arrival(peer, Map.of(Arrival.FORWARDED_FOR, header))))
        .isEqualTo(InetAddress.ofLiteral(client));
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/-1", "::1/129", ""})
  void aProxyIsAnAddressOrARange(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Network.parse(text))
        .withMessageContaining("10.0.0.0/24");
  }
}
