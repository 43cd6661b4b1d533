package dev.signalbox.worker.supervisor;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.worker.output.OutputFile;
import dev.signalbox.worker.posix.Libc;
import dev.signalbox.worker.supervisor.Journal.Entry;
import dev.signalbox.worker.supervisor.protocol.Message.Ended;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts between journal entries and attempts. */
final class Recovery {
  /**
   * An attempt recovered from the journal.
   *
   * @param pid 0 if it is unknown whether it started
   * @param strays the start times, by pid, of its processes that carry no attempt id
   * @param ended null if it had not ended
   */
  record Remembered(
      AttemptKey key,
      String marker,
      String output,
      int pid,
      long startTicks,
      long startedMs,
      Map<Integer, Long> strays,
      @Nullable Ended ended,
      long outputBytes) {
    /** Restores the attempt's state. An unfinished attempt becomes LOST. */
    void restore(SupervisedAttempt attempt, boolean sameIncarnation, Libc libc) {
      attempt.startedMs = startedMs;
      attempt.ended = ended;
      attempt.outputBytes = outputBytes;
      if (ended == null) {
        attempt.outcome =
            Outcome.lost(
                sameIncarnation
                    ? ErrorCode.EXEC_SUPERVISOR_KILLED.message(
                        "the task supervisor was killed, so the attempt's remaining"
                            + " processes were terminated")
                    : SupervisorDirectory.OTHER_INCARNATION);
        attempt.endedMs = System.currentTimeMillis();
        attempt.outputBytes = OutputFile.repair(libc, output);
        attempt.family.started(pid, startTicks);
        attempt.family.strays.putAll(strays);
      }
    }

    static Remembered of(Entry.Intent intent) {
      return new Remembered(
          intent.key(), intent.marker(), intent.output(), 0, 0, 0, Map.of(), null, 0);
    }

    Remembered with(Entry.Spawned it) {
      return new Remembered(
          key, marker, output, it.pid(), it.startTicks(), it.startedMs(), strays, null, 0);
    }

    Remembered with(Entry.Stray it) {
      Map<Integer, Long> more = new LinkedHashMap<>(strays);
      more.put(it.pid(), it.startTicks());
      return new Remembered(key, marker, output, pid, startTicks, startedMs, more, null, 0);
    }

    Remembered with(Entry.Finished it) {
      return new Remembered(
          key, marker, output, pid, startTicks, startedMs, Map.of(), it.ended(), it.outputBytes());
    }
  }

  /** A journal's state. The incarnation is that of its last write; empty if there was none. */
  record Past(String incarnation, Collection<Remembered> attempts) {}

  private Recovery() {}

  static Past read(List<Entry> entries) {
    String incarnation = "";
    Map<AttemptKey, Remembered> attempts = new LinkedHashMap<>();
    for (Entry entry : entries) {
      switch (entry) {
        case Entry.Boot boot -> incarnation = boot.incarnation();
        case Entry.Intent it -> attempts.put(it.key(), Remembered.of(it));
        case Entry.Spawned it -> attempts.computeIfPresent(it.key(), (key, was) -> was.with(it));
        case Entry.Stray it -> attempts.computeIfPresent(it.key(), (key, was) -> was.with(it));
        case Entry.Finished it -> attempts.computeIfPresent(it.key(), (key, was) -> was.with(it));
        case Entry.Forgotten it -> attempts.remove(it.key());
      }
    }
    return new Past(incarnation, attempts.values());
  }

  /** Returns the minimal journal for the current state of these attempts. */
  static List<Entry> entries(Collection<SupervisedAttempt> attempts, String incarnation) {
    List<Entry> entries = new ArrayList<>();
    entries.add(new Entry.Boot(incarnation));
    for (SupervisedAttempt attempt : attempts) {
      entries.add(new Entry.Intent(attempt.key, attempt.family.marker, attempt.outputPath));
      if (attempt.family.leader != 0) {
        entries.add(
            new Entry.Spawned(
                attempt.key, attempt.family.leader, attempt.family.startTicks, attempt.startedMs));
      }
      attempt.family.strays.forEach(
          (pid, ticks) -> entries.add(new Entry.Stray(attempt.key, pid, ticks)));
      if (attempt.ended != null) {
        entries.add(new Entry.Finished(attempt.key, attempt.ended, attempt.outputBytes));
      }
    }
    return entries;
  }
}
