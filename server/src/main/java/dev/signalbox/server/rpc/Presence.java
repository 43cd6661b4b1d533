package dev.signalbox.server.rpc;

import dev.signalbox.server.raft.replica.Wakeups;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Whether the client of a call is still there. Waiting ends as soon as it has left; threads are not
 * interrupted for it, because an interrupt would close the files they may be reading.
 */
public final class Presence {
  private boolean left;
  private Wakeups.@Nullable Waiter waiter;
  private @Nullable Consumer<Presence> watch;
  private @Nullable Runnable held;

  /** Of a client whose leaving is told by itself. */
  public Presence() {}

  /**
   * @param watch begins to look whether the client is there; called when something waits for it
   */
  public Presence(Consumer<Presence> watch) {
    this.watch = watch;
  }

  /** The client has left: what waits for it need not. Safe from any thread. */
  public void leave() {
    synchronized (this) {
      left = true;
      if (waiter != null) {
        waiter.wake();
      }
    }
    served();
  }

  /** The client has what it was given last, or will not get it. Safe from any thread. */
  public void served() {
    Runnable done;
    synchronized (this) {
      done = held;
      held = null;
    }
    if (done != null) {
      done.run();
    }
  }

  /** Lets go of what is held for the client when it is served; at once if it has left. */
  public void whenServed(Runnable release) {
    served();
    boolean late;
    synchronized (this) {
      late = left;
      held = late ? null : release;
    }
    if (late) {
      release.run();
    }
  }

  public synchronized boolean left() {
    return left;
  }

  /** From now on this one is woken when the client leaves. */
  public void waitsAt(Wakeups.Waiter place) {
    Consumer<Presence> start;
    synchronized (this) {
      waiter = place;
      if (left) {
        place.wake();
      }
      start = watch;
      watch = null;
    }
    if (start != null) {
      start.accept(this);
    }
  }
}
