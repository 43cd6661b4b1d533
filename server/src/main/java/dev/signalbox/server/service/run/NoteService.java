package dev.signalbox.server.service.run;

import com.google.common.hash.Hashing;
import dev.signalbox.api.v1.AddNoteRequest;
import dev.signalbox.api.v1.DeleteNoteRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.ListNotesResponse;
import dev.signalbox.api.v1.Note;
import dev.signalbox.api.v1.NoteServiceGrpc;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.note.ChangeNote;
import dev.signalbox.core.note.RunNote;
import dev.signalbox.core.note.RunNotes;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.OwnWrites;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.common.RunMessages;
import java.util.UUID;

/** Lists, adds and deletes the notes of runs. All calls may read a disk. */
public record NoteService(RunFinder runs, Proposals proposals) {
  private static final int ID_CHARS = 12;

  public void register(OperationTable table) {
    table.blocking(NoteServiceGrpc.getListMethod(), this::list);
    table.blocking(NoteServiceGrpc.getAddMethod(), this::add);
    table.blocking(NoteServiceGrpc.getDeleteMethod(), this::delete);
  }

  ListNotesResponse list(Caller caller, GetRequest request) {
    Run run = runs.found(caller, Role.VIEWER, request.getRun());
    return ListNotesResponse.newBuilder()
        .addAllNotes(notes().of(run.id()).stream().map(NoteService::message).toList())
        .build();
  }

  Note add(Caller caller, AddNoteRequest request) {
    Run run = runs.found(caller, Role.RUNNER, request.getRun());
    String text = request.getText();
    if (text.isBlank()) {
      throw ApiErrors.badRequest("the note's text is empty");
    }
    if (Bounds.bytes(text) > RunNote.TEXT_BYTES_MAX) {
      throw ApiErrors.badRequest(
          "the note has %d bytes; shorten it to %d"
              .formatted(Bounds.bytes(text), RunNote.TEXT_BYTES_MAX));
    }
    String author = Roles.author(caller, request.getAuthor());
    String id = id(request, author);
    var note =
        new RunNote(
            run.id(),
            run.spec().name(),
            run.createdMs(),
            id,
            author,
            System.currentTimeMillis(),
            text);
    OwnWrites.propose(proposals, new ChangeNote(note));
    OwnWrites.await(runs.replica());
    return message(notes().find(run.id(), id).orElse(note));
  }

  /** Derives the note's id from the request, so that a retry adds no duplicate note. */
  private static String id(AddNoteRequest request, String author) {
    String unique =
        request.getRequestId().isEmpty() ? UUID.randomUUID().toString() : request.getRequestId();
    String content = String.join("\0", unique, author, request.getText());
    return Hashing.sha256().hashUnencodedChars(content).toString().substring(0, ID_CHARS);
  }

  Note delete(Caller caller, DeleteNoteRequest request) {
    Run run = runs.found(caller, Role.RUNNER, request.getRun());
    RunNote note = notes().find(run.id(), request.getId()).orElse(null);
    if (note == null) {
      throw new ServiceException(
          ErrorCode.NOTE_NOT_FOUND,
          "run %s has no note %s; `signalbox note %s` lists its notes"
              .formatted(run.id(), Quoting.quote(request.getId()), run.id()));
    }
    if (!note.author().equals(Roles.author(caller, ""))) {
      Roles.require(caller, Role.EDITOR, note.job());
    }
    OwnWrites.propose(proposals, new ChangeNote(note.deleted()));
    return message(note);
  }

  private RunNotes notes() {
    return runs.replica().state().notes();
  }

  private static Note message(RunNote note) {
    return Note.newBuilder()
        .setId(note.id())
        .setText(note.text())
        .setAuthor(note.author())
        .setCreateTime(RunMessages.time(note.timeMs()))
        .build();
  }
}
