package dev.signalbox.server.platform.metrics;

import com.google.common.base.Suppliers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The sources of one server's metrics. Thread-safe. */
public final class Metrics {
  private final int seriesMax;
  private final List<Consumer<Scrape>> sources = new CopyOnWriteArrayList<>();
  private final Supplier<JvmMetrics> jvm = Suppliers.memoize(() -> new JvmMetrics());
  private final ReentrantLock scraping = new ReentrantLock();

  public Metrics(int seriesMax) {
    this.seriesMax = seriesMax;
  }

  /** Adds a source that bounds its own number of series. */
  public void add(Consumer<Scrape> source) {
    sources.addFirst(source);
  }

  /** Adds a source that is collected last, and must stay within {@link Scrape#room}. */
  public void addLast(Consumer<Scrape> source) {
    sources.addLast(source);
  }

  public String text() {
    return text(() -> {});
  }

  /**
   * Collects all metrics. Scrapes run one at a time, so that they use one core at most. The
   * checkpoint runs before each source, and may throw to end the scrape.
   */
  public String text(Runnable checkpoint) {
    scraping.lock();
    try {
      Scrape scrape = new Scrape(seriesMax);
      jvm.get().collect(scrape);
      for (Consumer<Scrape> source : sources) {
        checkpoint.run();
        source.accept(scrape);
      }
      scrape.addTotals();
      return scrape.text();
    } finally {
      scraping.unlock();
    }
  }
}
