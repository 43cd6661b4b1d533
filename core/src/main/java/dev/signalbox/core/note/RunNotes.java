package dev.signalbox.core.note;

import dev.signalbox.core.budget.LimitRules;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.collect.SortedTree;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.StateView;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.run.RunId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Users' notes on live and finished runs. Notes are kept in the replicated state, not with their
 * runs, because an archived run is immutable. Any thread may read them.
 */
public final class RunNotes {
  private static final int PER_RUN_MAX = 50;

  private volatile SortedTree<List<RunNote>> byRun =
      SortedTree.empty(Comparator.comparing(notes -> notes.getFirst().run()));
  private final Map<String, Long> namespaceBytes = new TreeMap<>();
  private final StateBudget budget;
  private long bytes;

  public RunNotes(StateBudget budget) {
    this.budget = budget;
  }

  /** The run's notes, oldest first. */
  public List<RunNote> of(RunId run) {
    return Objects.requireNonNullElse(
        byRun.search(run, (id, notes) -> id.compareTo(notes.getFirst().run())), List.of());
  }

  public Optional<RunNote> find(RunId run, String id) {
    return of(run).stream().filter(note -> note.id().equals(id)).findFirst();
  }

  /** All notes, ordered by run id. Later changes leave the result alone. */
  public Iterable<RunNote> all() {
    SortedTree<List<RunNote>> now = byRun;
    return () -> now.stream().flatMap(List::stream).iterator();
  }

  /** Adds the note, or deletes it if its text is empty. Repeating either changes nothing. */
  public Decision decide(Step<? extends StateView> step, RunNote note) {
    boolean adds = !note.text().isEmpty();
    if (adds == find(note.run(), note.id()).isPresent()) {
      return step.accepted();
    }
    Optional<String> limit =
        adds ? exceededLimit(note, step.state().rules().limits()) : Optional.empty();
    if (limit.isPresent()) {
      return Step.rejected(
          ErrorCode.NOTES_FULL, limit.get() + "; delete some with: signalbox note RUN --delete ID");
    }
    Optional<String> full =
        budget.rejection(note.job(), adds ? note.heapBytes() : 0, StateBudget.Purpose.REQUEST);
    if (full.isPresent()) {
      return Step.rejected(Decision.Reason.CODED, full.get());
    }
    step.emit(new NoteChanged(note));
    return step.accepted();
  }

  private Optional<String> exceededLimit(RunNote note, LimitRules limits) {
    if (of(note.run()).size() >= PER_RUN_MAX) {
      return Optional.of("run " + note.run() + " already has " + PER_RUN_MAX + " notes");
    }
    String namespace = FullName.namespace(note.job());
    return limits.notesProblem(
        namespace, namespaceBytes.getOrDefault(namespace, 0L) + note.bytes(), bytes + note.bytes());
  }

  public void change(RunNote note) {
    List<RunNote> notes = new ArrayList<>(of(note.run()));
    find(note.run(), note.id())
        .ifPresent(
            old -> {
              notes.remove(old);
              count(old, -1);
            });
    if (!note.text().isEmpty()) {
      notes.add(note);
      count(note, 1);
    }
    byRun = notes.isEmpty() ? byRun.without(List.of(note)) : byRun.with(List.copyOf(notes));
  }

  private void count(RunNote note, int sign) {
    String job = note.job();
    long addedBytes = sign * note.bytes();
    budget.charge(job, StateKind.NOTES, sign * note.heapBytes(), sign);
    bytes += addedBytes;
    namespaceBytes.merge(FullName.namespace(job), addedBytes, Long::sum);
    namespaceBytes.remove(FullName.namespace(job), 0L);
  }

  public boolean isEmpty() {
    return byRun.size() == 0;
  }

  public void read(ByteReader in) {
    while (in.remaining() > 0) {
      change(RunNote.read(in));
    }
  }
}
