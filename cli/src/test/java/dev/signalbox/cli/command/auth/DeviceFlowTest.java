package dev.signalbox.cli.command.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import dev.signalbox.api.v1.DeviceLogin;
import dev.signalbox.api.v1.NewToken;
import dev.signalbox.api.v1.PollDeviceLoginResponse;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class DeviceFlowTest {
  private static final DeviceLogin LOGIN =
      DeviceLogin.newBuilder()
          .setUrl("https://id.example/device")
          .setUserCode("AB\u001bCD")
          .setInterval(Durations.fromSeconds(2))
          .setExpiresIn(Durations.fromSeconds(20))
          .build();
  private static final PollDeviceLoginResponse PENDING =
      PollDeviceLoginResponse.getDefaultInstance();
  private static final PollDeviceLoginResponse APPROVED =
      PENDING.toBuilder().setSession(NewToken.newBuilder().setToken("token")).build();

  private final List<Long> pauses = new ArrayList<>();
  private final List<String> notices = new ArrayList<>();

  /** Each poll returns the next response, or throws it. */
  private String await(Object... responses) {
    Supplier<PollDeviceLoginResponse> poll =
        () -> {
          Object next = responses[Math.min(pauses.size(), responses.length) - 1];
          if (next instanceof CliException failure) {
            throw failure;
          }
          return (PollDeviceLoginResponse) next;
        };
    return new DeviceFlow(poll, pauses::add, notices::add).await(LOGIN);
  }

  @Test
  void itPollsAtTheIntervalAndSlowsDownWhenAsked() {
    assertThat(await(PENDING, PENDING.toBuilder().setSlowDown(true).build(), PENDING, APPROVED))
        .isEqualTo("token");
    assertThat(pauses).containsExactly(2_000L, 2_000L, 7_000L, 7_000L);
    assertThat(notices)
        .singleElement()
        .asString()
        .contains(LOGIN.getUrl(), "AB", "20s")
        .doesNotContain("\u001b");
  }

  @Test
  void denialEndsPolling() {
    assertThatThrownBy(() -> await(CliException.usage("SB-SSO-401: denied"), APPROVED))
        .hasMessageContaining("denied");
  }

  @Test
  void anOutageIsWaitedOutUntilTheCodeExpires() {
    var down = new CliException(ExitCode.UNREACHABLE, "SB-SSO-503: down");
    assertThat(await(down, down, APPROVED)).isEqualTo("token");
    assertThat(notices).hasSize(2);
    pauses.clear();
    assertThatThrownBy(() -> await(down)).isSameAs(down);
    assertThat(pauses).containsExactly(2_000L, 7_000L, 12_000L);
  }
}
