package dev.signalbox.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.auth.AuthState;
import dev.signalbox.server.platform.config.ConfigLoader;
import dev.signalbox.server.platform.config.ConfigResult;
import dev.signalbox.server.platform.config.ServerConfig;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebAddressTest {
  @TempDir private Path dir;

  private ConfigResult load(String options) {
    List<String> all =
        new ArrayList<>(
            List.of("--data-dir", dir.toString(), "--trust-network=true", "--docker.host=none"));
    all.addAll(List.of(options.split(" ", -1)));
    return ConfigLoader.load(all);
  }

  private ServerConfig config(String options) {
    return ((ConfigResult.Loaded) load(options)).config();
  }

  private String uiUrl(String options, boolean tls) {
    ServerConfig config = config(options);
    return new WebAddress(config, false)
        .describe(AuthState.NONE, tls, config.listen().http().toString())
        .uiUrl();
  }

  @ParameterizedTest
  @CsvSource({
    "--http=127.0.0.1:81, false, http://127.0.0.1:81/ui/",
    "--http=[::1]:81, true, https://[::1]:81/ui/",
    "--http=0.0.0.0:81 --listen=0.0.0.0:70 --advertise=m1:70, true, https://m1:81/ui/",
    "--http=[::]:81 --listen=10.0.0.1:70, false, http://10.0.0.1:81/ui/",
    "--http=127.0.0.1:81 --listen=0.0.0.0:70 --advertise=m1:70, false, http://127.0.0.1:81/ui/",
    "--public-url=https://Jobs.example.com:443/a/b/, false, https://jobs.example.com/a/b/ui/",
    "--public-url=http://jobs:8080, true, http://jobs:8080/ui/"
  })
  void theUiIsAtThePublicUrlOrAtTheServersOwnHost(String options, boolean tls, String expected) {
    assertThat(uiUrl(options, tls)).isEqualTo(expected);
  }

  @Test
  void aWildcardBecomesANameThatTheServerAccepts() {
    String options = "--http=0.0.0.0:81 --listen=0.0.0.0:70";
    String host = URI.create(uiUrl(options, false)).getAuthority().replace(":81", "");
    assertThat(host).isNotEqualTo("0.0.0.0");
    assertThat(
            host.equals("localhost")
                || new WebAddress(config(options), false).hostNames().contains(host))
        .isTrue();
  }

  @Test
  void withoutAnHttpPortThereIsNoUi() {
    var address = new WebAddress(config("--public-url=https://jobs:8443/a"), false);
    assertThat(address.describe(AuthState.NONE, false, "").uiUrl()).isEmpty();
    assertThat(address.hostNames()).containsExactly("jobs", "jobs:8443");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jobs",
        "ftp://a",
        "https://u:hidden@a",
        "https://a?b",
        "https://a/#b",
        "https://a//b",
        "https://a/../b",
        "https://a:70000",
        "https://a/b%2Fc"
      })
  void anInvalidPublicUrlIsRejected(String url) {
    assertThat(load("--public-url=" + url).toString())
        .contains("is not of the form")
        .doesNotContain("hidden");
  }

  @Test
  void aLocalServerReusesOnlyAPortThatWasChosenForIt() throws Exception {
    Path last = dir.resolve(ConfigLoader.LAST_ADDRESSES);
    Files.writeString(last, "127.0.0.1:40001\n127.0.0.1:40003\n");
    assertThat(config("--local").listen().http()).hasToString("127.0.0.1:40003+");
    Files.writeString(last, "127.0.0.1:17070\n127.0.0.1:17080\n");
    assertThat(config("--local").listen().http()).hasToString("127.0.0.1:0");
  }
}
