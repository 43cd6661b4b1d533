package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.note.ChangeNote;
import dev.signalbox.core.note.RunNote;
import dev.signalbox.core.run.RunId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunNotesTest {
  private static final String LARGEST = "x".repeat(RunNote.TEXT_BYTES_MAX);
  private Story story = new Story();

  private static RunNote note(long run, String namespace, String id, String text) {
    return new RunNote(new RunId(run), namespace + "/job", 1, id, "analyst", 2, text);
  }

  private boolean accepts(RunNote note) {
    return story.apply(new ChangeNote(note)) instanceof Decision.Accepted;
  }

  @Test
  void aFullRunAcceptsOnlyARepeatedNote() {
    for (int id = 0; id < 50; id++) {
      assertThat(accepts(note(1, "a", "n" + id, "text"))).isTrue();
    }
    assertThat(accepts(note(1, "a", "n0", "text"))).isTrue();
    assertThat(accepts(note(1, "a", "more", "text"))).isFalse();
    assertThat(story.state.notes().of(new RunId(1)))
        .hasSize(50)
        .startsWith(note(1, "a", "n0", "text"));
  }

  @Test
  void theLimitsOfLevelFourSurviveASnapshot() throws IOException {
    story = new Story(FeatureLevel.L4);
    long run = 1;
    for (String namespace : List.of("a", "b", "c", "d")) {
      long first = run;
      while (run - first < 2_000 && accepts(note(run, namespace, "n", LARGEST))) {
        run++;
      }
      assertThat(run - first).isBetween(900L, 1_024L);
    }
    State restored = StateCodec.read(new ByteArrayInputStream(StateBytes.of(story.state)));
    assertThat(restored.notes().all()).containsExactlyElementsOf(story.state.notes().all());
    Command more = new ChangeNote(note(run, "e", "n", LARGEST));
    assertThat(restored.apply(10_000, 0, more).toString()).contains("SB-NOTE-409", "16 MiB");
    restored.apply(10_001, 0, new ChangeNote(note(1, "a", "n", "")));
    assertThat(restored.apply(10_002, 0, more)).isInstanceOf(Decision.Accepted.class);
  }

  @Test
  void notesNeedLevelFour() {
    Command command = new ChangeNote(note(1, "a", "n", "é\n"));
    assertThat(Entry.rejectionAt(FeatureLevel.L3, command)).isPresent();
    assertThat(Entry.decodeCommand(Entry.encode(command))).isEqualTo(command);
  }
}
