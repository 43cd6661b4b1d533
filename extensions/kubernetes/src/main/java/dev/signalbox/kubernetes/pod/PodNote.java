package dev.signalbox.kubernetes.pod;

import dev.signalbox.worker.engine.container.AttemptNotes;
import dev.signalbox.worker.engine.container.AttemptNotes.Note;
import java.io.IOException;
import java.util.function.UnaryOperator;

/** An attempt's recovery data, persisted once its pods exist. Thread-safe. */
final class PodNote {
  private final AttemptNotes notes;
  private final String name;
  private Note note;
  private boolean made;

  PodNote(AttemptNotes notes, String name, Note note) {
    this.notes = notes;
    this.name = name;
    this.note = note;
  }

  synchronized Note get() {
    return note;
  }

  synchronized void made() throws IOException {
    made = true;
    notes.write(name, note);
  }

  synchronized void change(UnaryOperator<Note> change) throws IOException {
    Note next = change.apply(note);
    if (made) {
      notes.write(name, next);
    }
    note = next;
  }
}
