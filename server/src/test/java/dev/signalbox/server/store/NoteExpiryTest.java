package dev.signalbox.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.note.ChangeNote;
import dev.signalbox.core.note.RunNote;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.server.service.FakeReplica;
import org.junit.jupiter.api.Test;

final class NoteExpiryTest {
  @Test
  void noteExpiresOnlyWithItsRunAndACompleteHistory() {
    FakeReplica replica = new FakeReplica();
    RunId run =
        replica.submitted(
            Submission.of(JobSpec.of("job", TaskSpec.of("main", new Action.Script("true")))));
    var note = new RunNote(run, "job", 10, "n", "", 99, "text");
    var _ = replica.propose(new ChangeNote(note));
    var notes = replica.state().notes();
    assertThat(NoteExpiry.deletions(notes, replica, 11)).isEmpty();
    replica.forget(run);
    assertThat(NoteExpiry.deletions(notes, replica, 10)).isEmpty();
    assertThat(NoteExpiry.deletions(notes, replica, 11))
        .containsExactly(new ChangeNote(note.deleted()));
    replica.lackRuns();
    assertThat(NoteExpiry.deletions(notes, replica, 11)).isEmpty();
  }
}
