package dev.signalbox.spi.connection;

import dev.signalbox.core.text.Spans;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.spi.connection.FileStore.Item;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Waits until files have been unchanged for their connection's {@code settle} time. */
final class Uploads {
  /** A file such as a log never stops changing. */
  private static final int ROUNDS_MAX = 20;

  /** {@code shortened} says that the wait ends before the file has settled. */
  private record Wait(SelectedFile file, long untilNs, int round, boolean shortened) {}

  private final Consumer<String> log;
  private final long startNs = System.nanoTime();

  /** The wait must not fail a task whose files are complete, so it leaves half of the timeout. */
  private final long limitMs;

  private final List<SelectedFile> complete = new ArrayList<>();
  private final List<SelectedFile> changing = new ArrayList<>();
  private final List<SelectedFile> vanished = new ArrayList<>();

  /** {@code vouched} tests whether the run already knows that a file is complete. */
  Uploads(List<SelectedFile> files, Predicate<SelectedFile> vouched, FileScope scope)
      throws IOException {
    log = scope.log();
    limitMs = scope.known().timeoutMs() == 0 ? Long.MAX_VALUE : scope.known().timeoutMs() / 2;
    var waits = new PriorityQueue<Wait>(Comparator.comparingLong(Wait::untilNs));
    for (SelectedFile file : files) {
      long restMs = vouched.test(file) ? 0 : restMs(file);
      if (restMs > 0) {
        waits.add(new Wait(file, after(Math.min(restMs, limitMs)), 1, restMs > limitMs));
      } else {
        complete.add(file);
      }
    }
    if (!waits.isEmpty()) {
      SelectedFile first = waits.element().file();
      log.accept(
          "Waiting until %s%s unchanged for %s, the connection's \"settle\" time."
              .formatted(
                  first.location(),
                  waits.size() == 1 ? " is" : " and " + (waits.size() - 1) + " more are",
                  Spans.text(settleMs(first))));
    }
    while (!waits.isEmpty()) {
      check(waits.remove()).ifPresent(waits::add);
    }
  }

  private static long settleMs(SelectedFile file) {
    return file.source().store().settleMs().orElse(0);
  }

  /** A time in the future costs no more than one wait, and whole seconds or minutes may be cut. */
  private static long restMs(SelectedFile file) {
    long modifiedMs = file.item().modifiedMs();
    long roundingMs = modifiedMs % 60_000 == 0 ? 60_000 : modifiedMs % 1_000 == 0 ? 1_000 : 0;
    long ageMs = System.currentTimeMillis() - modifiedMs - roundingMs;
    return settleMs(file) - Math.max(0, ageMs);
  }

  private static long after(long ms) {
    return System.nanoTime() + ms * 1_000_000;
  }

  private Optional<Wait> check(Wait wait) throws IOException {
    try {
      Thread.sleep(Math.max(0, (wait.untilNs() - System.nanoTime()) / 1_000_000));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("cancelled");
    }
    SelectedFile before = wait.file();
    Item now = before.source().stat(before.item().path()).orElse(null);
    if (now == null) {
      vanished.add(before);
    } else if (now.id().equals(before.item().id())) {
      if (wait.shortened()) {
        log.accept(
            WarningCode.FILE_UNFINISHED.prefix()
                + before.location()
                + " may be an unfinished upload, because the timeout is too short for the connection's \"settle\" time; raise the timeout, or lower \"settle\".");
      }
      complete.add(before);
    } else {
      var file =
          new SelectedFile(before.source(), now.linkedTo(before.item().target()), before.name());
      long waitedMs = (System.nanoTime() - startNs) / 1_000_000;
      if (wait.round() < ROUNDS_MAX && waitedMs + settleMs(file) <= limitMs) {
        return Optional.of(new Wait(file, after(settleMs(file)), wait.round() + 1, false));
      }
      changing.add(file);
    }
    return Optional.empty();
  }

  List<SelectedFile> complete() {
    return complete;
  }

  /** The files that still changed when the wait ended. */
  List<SelectedFile> changing() {
    return changing;
  }

  List<SelectedFile> vanished() {
    return vanished;
  }
}
