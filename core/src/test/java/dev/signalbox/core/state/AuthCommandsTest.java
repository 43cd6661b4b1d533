package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.auth.ApiToken;
import dev.signalbox.core.auth.AuthRecord;
import dev.signalbox.core.auth.Authority;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.NodeIdentity;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.setting.Settings;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AuthCommandsTest {
  private static final long DAY_MS = 24 * 3_600_000L;
  private static final NodeIdentity SERVER = new NodeIdentity("n1", true, "key", 1, false);

  private final Story story = new Story();

  private static Command add(AuthRecord... records) {
    return new ChangeSettings(List.of(), List.of(records));
  }

  private static ApiToken token(String id, long expiresMs) {
    var holder =
        new ApiToken.Holder(ApiToken.Use.API, "ci", Grants.of(Role.RUNNER, "etl"), List.of());
    return new ApiToken(id, "hash", holder, "admin", 1, expiresMs, 0);
  }

  @Test
  void aChangeFromAnOutdatedReadIsRejectedWhole() {
    story.accept(add(SERVER));
    story.accept(new ChangeSettings(List.of(SERVER), List.of(SERVER.revoke())));

    assertThat(story.reject(new ChangeSettings(List.of(SERVER), List.of(SERVER, token("a", 0)))))
        .isEqualTo(Decision.Reason.AUTH_CHANGED);
    assertThat(story.reject(add(token("a", 0), SERVER))).isEqualTo(Decision.Reason.AUTH_CHANGED);
    assertThat(story.state.settings().all()).containsExactly(SERVER.revoke());
  }

  @Test
  void conditionalCommandNeedsTheCurrentSettingsAlsoAfterAnUpgradeAndASnapshot()
      throws IOException {
    Story upgraded = new Story(FeatureLevel.L4);
    Command set = new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, "x", "1", "");
    upgraded.accept(add(SERVER));
    assertThat(Entry.rejectionAt(FeatureLevel.L4, new Command.IfSettings(0, set))).isPresent();
    upgraded.accept(new ClusterCommand.RaiseLevel(FeatureLevel.L5));
    assertThat(restored(upgraded.state).settings().version()).isZero();
    upgraded.accept(add(token("a", 0)));
    upgraded.accept(add(token("b", 0)));
    State state = restored(upgraded.state);

    Command stale = new Command.Forwarded(1, 0, 0, new Command.IfSettings(1, set));
    assertThat(state.apply(10, upgraded.nowMs, Entry.decodeCommand(Entry.encode(stale))))
        .isEqualTo(new Decision.Rejected(Decision.Reason.AUTH_CHANGED, ""));
    assertThat(state.values().all()).isEmpty();
    assertThat(state.apply(11, upgraded.nowMs, new Command.IfSettings(2, set)))
        .isInstanceOf(Decision.Accepted.class);
    assertThat(state.values().all()).hasSize(1);
  }

  private static State restored(State state) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StateCodec.copy(state).write(out);
    return StateCodec.read(new ByteArrayInputStream(out.toByteArray()));
  }

  @Test
  void endedTokensAndWorkersAreRemovedAfterAWeekButARevokedServerNeverIs() {
    story.pass(1);
    long nowMs = story.state.clockMs();
    NodeIdentity worker = new NodeIdentity("w1", false, "key", 1, false).certifiedUntil(nowMs);
    story.accept(
        add(
            token("expired", nowMs),
            token("revoked", 0).revokedAt(nowMs),
            token("lasting", 0),
            worker,
            SERVER.revoke()));

    story.pass(6 * DAY_MS);
    story.accept(add());
    assertThat(story.state.settings().all()).hasSize(5);

    story.pass(DAY_MS);
    story.accept(add());
    assertThat(story.state.settings().all()).containsExactly(token("lasting", 0), SERVER.revoke());
  }

  @Test
  void theLimitRejectsANewTokenButNotARevocation() {
    story.accept(
        add(
            IntStream.range(0, Settings.RECORDS_MAX)
                .mapToObj(n -> token("t" + n, 0))
                .toArray(AuthRecord[]::new)));

    assertThat(story.reject(add(token("more", 0))))
        .isEqualTo(Decision.Reason.TOO_MANY_AUTH_RECORDS);
    story.accept(
        new ChangeSettings(
            List.of(token("t7", 0)), List.of(token("t7", 0).revokedAt(story.state.clockMs()))));
  }

  @Test
  void aSnapshotHasAllRecords() {
    story.accept(add(new Authority("pem", "sealed", true), token("a", 0), SERVER));

    assertThat(StateBytes.read(StateBytes.of(story.state)).settings().all())
        .isEqualTo(story.state.settings().all())
        .hasSize(3);
  }

  @Test
  void thePreviousReleaseNeverSeesTheCommand() {
    assertThat(Entry.rejectionAt(FeatureLevel.L2, add(SERVER))).isPresent();
    assertThat(Entry.rejectionAt(FeatureLevel.L3, add(SERVER))).isEmpty();
  }
}
