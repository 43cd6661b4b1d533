package dev.signalbox.server.platform.runtime;

import java.util.ArrayDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes resources once, in reverse order. If one fails to close, the others are still closed. */
public final class Closing implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Closing.class);

  private record Open(String name, AutoCloseable what) {}

  private final ArrayDeque<Open> open = new ArrayDeque<>();

  public synchronized void add(String name, AutoCloseable what) {
    open.push(new Open(name, what));
  }

  public synchronized void remove(String name) {
    open.removeIf(each -> each.name.equals(name));
  }

  @Override
  public synchronized void close() {
    while (!open.isEmpty()) {
      Open next = open.pop();
      try {
        next.what.close();
      } catch (Exception e) {
        LOG.warn("event=close-failed what=\"{}\"", next.name, e);
      }
    }
  }
}
