package dev.signalbox.worker.posix;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.Map;

/** Waits for descriptors with epoll and runs their callbacks. Confined to the event loop thread. */
public final class Poller {
  public static final int IN = 1;
  public static final int OUT = 4;

  private static final int ADD = 1;
  private static final int REMOVE = 2;
  private static final int MODIFY = 3;
  private static final int EVENTS_MAX = 256;

  public record Watch(int fd, long token) {}

  private final Libc libc;
  private final int epoll;
  private final MemorySegment events;
  private final MemorySegment one;
  private final int eventBytes;
  private final int dataOffset;
  private final Map<Long, Runnable> ready = new HashMap<>();
  private long tokens;

  public Poller(Arena arena) {
    libc = new Libc(arena);
    epoll = libc.epollCreate();
    // struct epoll_event is packed only on x86.
    boolean packed = System.getProperty("os.arch", "").matches("amd64|x86_64");
    eventBytes = packed ? 12 : 16;
    dataOffset = packed ? 4 : 8;
    events = arena.allocate((long) EVENTS_MAX * eventBytes, 16);
    one = arena.allocate(16, 16);
  }

  /** Calls {@code action} whenever the descriptor is ready, until it is removed. */
  public Watch add(int fd, int interest, Runnable action) {
    // Tokens are never reused, so a stale event matches no callback.
    Watch watch = new Watch(fd, tokens++);
    ready.put(watch.token(), action);
    control(ADD, watch, interest);
    return watch;
  }

  /** With an {@code interest} of 0, only errors and hang-ups count. */
  public void change(Watch watch, int interest) {
    control(MODIFY, watch, interest);
  }

  /** To be called before the descriptor is closed. */
  public void remove(Watch watch) {
    if (ready.remove(watch.token()) != null) {
      control(REMOVE, watch, 0);
    }
  }

  /** Waits up to the timeout, and runs the callbacks of ready descriptors. */
  public void poll(int timeoutMs) {
    int count = libc.epollWait(epoll, events, EVENTS_MAX, timeoutMs);
    for (int i = 0; i < count; i++) {
      long token = events.get(JAVA_LONG_UNALIGNED, (long) i * eventBytes + dataOffset);
      Runnable action = ready.get(token);
      if (action != null) {
        action.run();
      }
    }
  }

  private void control(int operation, Watch watch, int interest) {
    one.set(JAVA_INT, 0, interest);
    one.set(JAVA_LONG_UNALIGNED, dataOffset, watch.token());
    int answer = libc.epollControl(epoll, operation, watch.fd(), one);
    if (answer < 0 && operation != REMOVE) {
      throw new IllegalStateException("epoll_ctl answers " + answer);
    }
  }
}
