package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.ForwardedOutcomes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ForwardedOutcomesTest {
  private final Story story = new Story();

  private static Command set(@Nullable String value) {
    return new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, "x", value, "");
  }

  private static byte[] bytes(State state) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StateCodec.copy(state).write(out);
    return out.toByteArray();
  }

  private static List<String> values(State state) {
    return state.values().all().stream().map(SharedValue::text).toList();
  }

  @Test
  void duplicateCommandHasNoEffectEvenAfterASnapshot() throws IOException {
    Command first = new Command.Forwarded(-7, 0, 0, set("1"));
    story.apply(first);
    story.apply(set("2"));
    State restored = StateCodec.read(new ByteArrayInputStream(bytes(story.state)));
    assertThat(bytes(restored)).isEqualTo(bytes(story.state));

    assertThat(restored.apply(9, Story.START_MS, first)).isInstanceOf(Decision.Accepted.class);
    assertThat(values(restored)).containsExactly("2");
  }

  @Test
  void copyOfARejectedCommandStaysRejected() {
    Command delete = new Command.Forwarded(1, 0, 0, set(null));
    Decision rejected = story.apply(delete);
    story.apply(set("2"));

    assertThat(story.apply(delete)).isInstanceOf(Decision.Rejected.class).isEqualTo(rejected);
    assertThat(values(story.state)).containsExactly("2");
  }

  @Test
  void commandThatItsSenderHasGivenUpNeverTakesEffect() {
    story.apply(new Command.Forwarded(1, 1, 1, set("2")));
    assertThat(story.apply(new Command.Forwarded(1, 0, 0, set("1"))))
        .isEqualTo(new Decision.Rejected(Decision.Reason.ABANDONED, "0"));
    assertThat(values(story.state)).containsExactly("2");
  }

  @Test
  void sendersAreIndependentAndMayArriveOutOfOrder() {
    story.apply(new Command.Forwarded(1, 1, 0, set("1")));
    story.apply(new Command.Forwarded(1, 0, 0, set("2")));
    assertThat(values(story.state)).containsExactly("2");
    story.apply(new Command.Forwarded(2, 0, 0, set("3")));
    assertThat(values(story.state)).containsExactly("3");
  }

  @Test
  void stateStaysSmallAndAnActiveSenderOutlivesIdleOnes() throws IOException {
    Command last = set("");
    for (int n = 0; n < 5_000; n++) {
      last = new Command.Forwarded(-1, n, n, set("1"));
      story.apply(last);
      story.apply(new Command.Forwarded(n, 0, 0, set("2")));
    }
    story.apply(last);
    assertThat(values(story.state)).containsExactly("2");
    assertThat(bytes(story.state)).hasSizeLessThan(20 * ForwardedOutcomes.SESSIONS_MAX);
  }

  @Test
  void encodingIsFrozenAndNeedsLevel4() {
    Command command = new Command.Forwarded(258, 3, 2, new ClusterCommand.PassTime());
    assertThat(HexFormat.of().formatHex(Entry.encode(command)))
        .isEqualTo("280000000000000102030206");
    assertThat(Entry.decodeCommand(Entry.encode(command))).isEqualTo(command);
    assertThat(Entry.rejectionAt(FeatureLevel.L3, command)).isPresent();
  }
}
