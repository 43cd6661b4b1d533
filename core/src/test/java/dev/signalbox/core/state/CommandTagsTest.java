package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.machine.Command;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Command tags are declared in many packages, so only a test can detect a collision. */
final class CommandTagsTest {
  @Test
  void noTagHasTwoReaders() {
    for (int tag = 0; tag < 256; tag++) {
      assertThat(readersOf(tag)).as("readers of tag %d", tag).isLessThan(2);
    }
  }

  @Test
  void noFeatureReadsTheTagOfAWrapper() {
    assertThat(readersOf(Command.IfSettings.TAG)).isZero();
    assertThat(readersOf(Command.Forwarded.TAG)).isZero();
  }

  @Test
  void everyReleasedTagStillHasAReader() {
    // No release has used the tags 13, 27, 28 and 29.
    assertThat(IntStream.rangeClosed(1, 55).filter(tag -> readersOf(tag) == 0))
        .containsExactly(13, 27, 28, 29, Command.Forwarded.TAG);
  }

  private static long readersOf(int tag) {
    return Entry.READERS.stream().filter(reader -> claims(reader, tag)).count();
  }

  private static boolean claims(Entry.CommandReader reader, int tag) {
    try {
      return reader.read(tag, new ByteReader(new byte[0])) != null;
    } catch (ByteReader.MalformedException e) {
      // The reader recognized the tag, and then failed on the missing fields.
      return true;
    }
  }
}
