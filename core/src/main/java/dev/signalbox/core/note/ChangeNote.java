package dev.signalbox.core.note;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.machine.Command;
import org.jspecify.annotations.Nullable;

/** Adds a note, or deletes it if its text is empty. */
public record ChangeNote(RunNote note) implements Command {
  private static final int TAG = 52;

  @Override
  public void write(ByteWriter out) {
    note.write(out.u8(TAG));
  }

  public static @Nullable Command read(int tag, ByteReader in) {
    return tag == TAG ? new ChangeNote(RunNote.read(in)) : null;
  }
}
