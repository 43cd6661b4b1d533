package dev.signalbox.worker.supervisor;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.signalbox.worker.output.PipeReader;
import dev.signalbox.worker.posix.Libc;
import dev.signalbox.worker.posix.Poller;
import dev.signalbox.worker.posix.Timers;
import dev.signalbox.worker.supervisor.protocol.Message.Order;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A pool of reusable processes (runners) that are expensive to start. Idle runners use memory, so
 * their number and idle time are limited. A runner with unexpected activity is ended.
 */
final class Runners {
  /** The pool's key. A process is reused only for the same command and environment. */
  record Kind(List<String> argv, Map<String, String> env) {
    static Kind of(Order order) {
      return new Kind(order.argv(), order.env());
    }
  }

  /**
   * A reusable process between two attempts.
   *
   * @param marker the identifying value in its environment
   * @param line the socket for its requests and exit codes
   * @param out the read end of its stdout
   * @param err the read end of its stderr
   * @param uses how many attempts it has served
   */
  record Runner(
      Kind kind, String marker, int pid, long startTicks, int line, int out, int err, int uses) {}

  private record Idle(Runner runner, int pidfd, List<Poller.Watch> watches) {}

  private static final int IDLE_MAX = 16;

  /** The number of idle processes kept after a burst. The others expire sooner. */
  private static final int RESERVE = 2;

  private static final long IDLE_MS = 10_000;
  private static final long RESERVE_MS = 5 * 60_000;

  /** A process is replaced after this many attempts, to bound leaks in libraries. */
  private static final int USES_MAX = 10_000;

  /** How long a process has to exit after its stdin is closed, before it is killed. */
  private static final long LEAVE_MS = 2_000;

  private final Libc libc;
  private final Poller poller;
  private final Timers timers;
  private final MemorySegment buffer;
  private final Deque<Idle> idle = new ArrayDeque<>();
  private final int[] status = new int[1];
  private final int idleMax;

  Runners(PipeReader.Shared shared, int idleMax) {
    this.idleMax = Math.min(IDLE_MAX, idleMax);
    libc = shared.libc();
    poller = shared.poller();
    timers = shared.timers();
    buffer = shared.buffer();
  }

  boolean has(Order order) {
    Kind kind = Kind.of(order);
    return idle.stream().anyMatch(waiting -> waiting.runner().kind().equals(kind));
  }

  /** Takes the most recently used matching process, whose caches are warm; null if none. */
  @Nullable Runner take(Order order) {
    Kind kind = Kind.of(order);
    for (Idle waiting : idle) {
      if (waiting.runner().kind().equals(kind)) {
        return leave(waiting);
      }
    }
    return null;
  }

  /** Returns a process to the pool, or ends it if it cannot be reused. */
  void keep(Runner runner) {
    int pidfd = libc.pidfdOpen(runner.pid());
    if (runner.uses() >= USES_MAX || pidfd < 0) {
      if (pidfd >= 0) {
        libc.close(pidfd);
      }
      dismiss(runner);
      return;
    }
    Idle[] self = new Idle[1];
    Runnable unasked = () -> dismiss(leave(self[0]));
    Idle waiting =
        new Idle(
            runner,
            pidfd,
            List.of(
                poller.add(pidfd, Poller.IN, unasked),
                poller.add(runner.line(), Poller.IN, unasked),
                poller.add(runner.out(), Poller.IN, unasked),
                poller.add(runner.err(), Poller.IN, unasked)));
    self[0] = waiting;
    idle.addFirst(waiting);
    if (idle.size() > idleMax) {
      dismiss(leave(idle.getLast()));
    }
    timers.after(IDLE_MS, () -> dismissIfBehind(RESERVE, waiting));
    timers.after(RESERVE_MS, () -> dismissIfBehind(0, waiting));
  }

  private void dismissIfBehind(int first, Idle waiting) {
    if (idle.stream().skip(first).anyMatch(waiting::equals)) {
      dismiss(leave(waiting));
    }
  }

  /** Sends a request to a pooled process. If that fails, ends the process and returns false. */
  boolean handOver(Runner runner, byte[] input) {
    if (write(runner.line(), input)) {
      return true;
    }
    dismiss(runner);
    return false;
  }

  /** Writes a process's whole input without waiting, and returns whether that succeeded. */
  boolean write(int line, byte[] input) {
    int done = 0;
    while (done < input.length) {
      int count = (int) Math.min(buffer.byteSize(), input.length - done);
      MemorySegment.copy(input, done, buffer, JAVA_BYTE, 0, count);
      long sent = libc.write(line, buffer, count);
      if (sent <= 0 && sent != -Libc.EINTR) {
        return false;
      }
      done += (int) Math.max(0, sent);
    }
    return true;
  }

  /** Calls {@code answered} once the process's exit code is in {@link SupervisedAttempt#answer}. */
  void listen(SupervisedAttempt attempt, Kind kind, int line, Runnable answered) {
    attempt.kind = kind;
    attempt.line = poller.add(line, Poller.IN, () -> readExitCode(attempt, answered));
  }

  private void readExitCode(SupervisedAttempt attempt, Runnable answered) {
    Poller.Watch line = attempt.line;
    if (line == null) {
      return;
    }
    long count = libc.read(line.fd(), buffer, 1);
    if (count == 1 && attempt.stop == null && attempt.outcome == null) {
      attempt.answer = buffer.get(JAVA_BYTE, 0) & 0xff;
      poller.change(line, 0);
      answered.run();
    } else if (count != -Libc.EAGAIN && count != -Libc.EINTR) {
      // The socket has closed, or the attempt is stopping or over. Make the process exit.
      hangUp(attempt);
    }
  }

  /** Closes a reusable process's socket, which signals that no more requests follow. */
  void hangUp(SupervisedAttempt attempt) {
    Poller.Watch line = attempt.line;
    if (line != null) {
      attempt.line = null;
      poller.remove(line);
      libc.close(line.fd());
    }
  }

  /**
   * Detaches a process from its finished attempt for reuse. If it wrote malformed output or left
   * processes behind ({@code hasOthers}), it ends with the attempt instead.
   */
  void part(SupervisedAttempt attempt, boolean hasOthers) {
    Poller.Watch line = attempt.line;
    Poller.Watch process = attempt.process;
    Kind kind = attempt.kind;
    if (line == null
        || process == null
        || kind == null
        || hasOthers
        || !attempt.pipes.stream().allMatch(PipeReader::sound)) {
      attempt.pipes.forEach(PipeReader::close);
      hangUp(attempt);
      return;
    }
    poller.remove(line);
    poller.remove(process);
    libc.close(process.fd());
    attempt.line = null;
    attempt.process = null;
    attempt.runner =
        new Runner(
            kind,
            attempt.family.marker,
            attempt.family.leader,
            attempt.family.startTicks,
            line.fd(),
            attempt.pipes.getFirst().fd(),
            attempt.pipes.getLast().fd(),
            attempt.uses);
  }

  private Runner leave(Idle waiting) {
    idle.remove(waiting);
    waiting.watches().forEach(poller::remove);
    libc.close(waiting.pidfd());
    return waiting.runner();
  }

  /** Closes a pooled process's stdin so that it exits, and kills it if it does not. */
  private void dismiss(Runner runner) {
    libc.close(runner.line());
    libc.close(runner.out());
    libc.close(runner.err());
    int pidfd = libc.pidfdOpen(runner.pid());
    if (pidfd < 0) {
      libc.waitpid(runner.pid(), status);
      return;
    }
    boolean[] gone = new boolean[1];
    Poller.Watch[] watch = new Poller.Watch[1];
    watch[0] =
        poller.add(
            pidfd,
            Poller.IN,
            () -> {
              if (libc.waitpid(runner.pid(), status) == runner.pid()) {
                gone[0] = true;
                poller.remove(watch[0]);
                libc.close(pidfd);
              }
            });
    timers.after(
        LEAVE_MS,
        () -> {
          if (!gone[0]) {
            libc.pidfdSignal(pidfd, Libc.SIGKILL);
          }
        });
  }
}
