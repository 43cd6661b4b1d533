package dev.signalbox.worker.engine;

import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.Outcome;
import java.io.IOException;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A kind of place where attempts run. All calls return soon; what comes of them is told to the
 * {@link AttemptListener} that the engine was made with. All are safe from any thread and may be
 * repeated.
 */
public interface Engine extends AutoCloseable {
  /**
   * Starts an attempt, once for each key. What cannot be started (no such program, no permission)
   * ends as FAILED with a message that says what to do.
   */
  void start(AttemptOrder order);

  /**
   * What an attempt's log must not show. Told before it is started, or found again.
   *
   * @param secrets none, for most attempts
   */
  default void hide(AttemptKey key, Collection<String> secrets) {}

  /** The attempt goes on with what an earlier one has made. Told when {@link #hide} is. */
  default void adopt(AttemptKey key, Adoption adoption) {}

  /** Which files the attempt receives and passes on. Told when {@link #hide} is. */
  default void expect(AttemptKey key, Transfer transfer) {}

  /** Where those files are on this machine, for an engine that must copy them. */
  default void attach(AttemptKey key, Workspace workspace) {}

  /** Slow work before an attempt of another OS user starts. A stop interrupts it. */
  default void prepareAsUser(AttemptOrder order) throws IOException {}

  /**
   * Gives a secret file of a live attempt new content. Unlike the other calls, this blocks.
   *
   * @param variable the one that names the file
   * @throws IOException also if the file does not exist yet; the message is for users
   */
  default void replaceSecretFile(AttemptKey key, String variable, byte[] content)
      throws IOException {
    throw new IOException("this kind of task has no files");
  }

  /** Whether another worker may have adopted an attempt that the state no longer has here. */
  default boolean isShared() {
    return false;
  }

  /**
   * Finds again what an earlier life of the server started. Called once, before any other call. For
   * every key the listener is told {@code started} and, when it is over, {@code ended}; a key that
   * was handed over but of which nothing can be known ends as LOST, after making sure that nothing
   * of it is alive. A key that the place never heard of is returned: it may still be started.
   *
   * @param expected every attempt that the state says is assigned here; the place may drop all
   *     others
   * @return the keys never heard of
   */
  Set<AttemptKey> recover(Set<AttemptKey> expected);

  /**
   * Whether an attempt that has begun may be started again if the place no longer knows it. Most
   * would do their work twice.
   */
  default boolean mayStartAgain() {
    return false;
  }

  /**
   * Ends an attempt: with TERM, then after the grace period by force, with everything it has
   * started. Ends as CANCELLED for {@link StopReason#CANCEL} and TIMED_OUT for {@link
   * StopReason#TIMEOUT}, unless it had ended by itself before. Unknown keys are told {@code ended}
   * as CANCELLED/TIMED_OUT at once: nothing of them is alive.
   *
   * @param graceMs milliseconds between the two
   */
  void stop(AttemptKey key, StopReason reason, long graceMs);

  /**
   * Gives a running attempt a part of its input. Completes when there is room for more, or when
   * there will be none; not at all if the place is lost meanwhile. A place whose attempts read
   * nothing takes nothing.
   */
  default CompletionStage<InputTaken> input(AttemptKey key, InputPart part) {
    return CompletableFuture.completedStage(part.refused());
  }

  /**
   * Attempts may go on until then unless this is called again. The place ends by itself what is
   * left after that, as LOST, also if nobody is there to tell. Until the first call there is no
   * end. A call after the deadline begins a new lease, for later attempts only.
   *
   * @param endNs a time of {@code BootClock}; {@link Long#MAX_VALUE} for no end
   */
  default void renew(long endNs) {}

  /**
   * The end of this attempt is safely recorded: the place need not remember it. Its output file
   * stays.
   */
  void forget(AttemptKey key);

  /** As {@link #forget}, but its end was refused: what another worker may need of it stays. */
  default void release(AttemptKey key) {
    forget(key);
  }

  /** Lets go of everything without ending what runs. */
  @Override
  void close();

  /** Why an attempt is stopped. */
  enum StopReason {
    CANCEL,
    TIMEOUT;

    /** The state in which the stopped attempt ends. */
    public AttemptState state() {
      return this == TIMEOUT ? AttemptState.TIMED_OUT : AttemptState.CANCELLED;
    }

    /** The outcome of a stopped attempt that has no exit code. */
    public Outcome outcome(String message) {
      return new Outcome(state(), -1, 0, message);
    }
  }
}
