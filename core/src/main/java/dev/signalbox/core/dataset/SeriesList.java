package dev.signalbox.core.dataset;

import dev.signalbox.core.dataset.Coverage.Series;
import dev.signalbox.core.schedule.DataWindow;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The immutable series of a {@link Coverage}, sorted by start. They are stored in chunks that know
 * their times, so a search or a change reads only the chunks that it concerns.
 */
final class SeriesList extends AbstractList<Series> {
  private static final int CHUNK_MAX = 32;

  /** The times include the margins of {@link #near}, except for {@code endMs}. */
  private record Chunk(List<Series> series, long fromMs, long toMs, long endMs, long longestMs) {
    static Chunk of(List<Series> series) {
      long fromMs = Long.MAX_VALUE;
      long toMs = Long.MIN_VALUE;
      long endMs = Long.MIN_VALUE;
      long longestMs = 0;
      for (Series each : series) {
        fromMs = Math.min(fromMs, each.startMs() - marginMs(each));
        toMs = Math.max(toMs, each.endMs() + marginMs(each));
        endMs = Math.max(endMs, each.endMs());
        longestMs = Math.max(longestMs, each.first().lengthMs());
      }
      return new Chunk(List.copyOf(series), fromMs, toMs, endMs, longestMs);
    }
  }

  private final List<Chunk> chunks;
  private final int size;

  private SeriesList(List<Chunk> chunks) {
    this.chunks = chunks;
    int count = 0;
    for (Chunk chunk : chunks) {
      count += chunk.series().size();
    }
    this.size = count;
  }

  static SeriesList of(List<Series> sorted) {
    return sorted instanceof SeriesList own ? own : new SeriesList(chunked(sorted));
  }

  private static List<Chunk> chunked(List<Series> sorted) {
    List<Chunk> chunks = new ArrayList<>(1);
    for (int from = 0; from < sorted.size(); from += CHUNK_MAX) {
      chunks.add(Chunk.of(sorted.subList(from, Math.min(sorted.size(), from + CHUNK_MAX))));
    }
    return chunks;
  }

  private static long marginMs(Series series) {
    return series.first().lengthMs() + WindowIndex.DATE_SLACK_MS;
  }

  /** In order, the series that come within one window and the slack for dates of these times. */
  Stream<Series> near(long fromMs, long toMs) {
    return chunks.stream()
        .filter(chunk -> chunk.fromMs() <= toMs && chunk.toMs() >= fromMs)
        .flatMap(chunk -> chunk.series().stream())
        .filter(
            each ->
                each.startMs() - marginMs(each) <= toMs && each.endMs() + marginMs(each) >= fromMs);
  }

  /** How far the series reach from the window's start without a gap, in the given unit. */
  long coveredUntil(DataWindow window, long unitMs, List<OffTimes> schedules) {
    DataWindow.Range wanted = window.range(unitMs);
    long slackMs = unitMs == 1 ? 0 : WindowIndex.DATE_SLACK_MS;
    long fromMs = window.tick().fromMs() - slackMs;
    long until = wanted.from();
    for (Chunk chunk : chunks) {
      if (chunk.endMs() < fromMs) {
        continue;
      }
      // Much shorter windows have another unit, so the first of them can only end the search.
      for (Series each :
          chunk.series().subList(0, 2 * chunk.longestMs() < unitMs ? 1 : chunk.series().size())) {
        if (until >= wanted.to()
            || (each.startMs() > until * unitMs + slackMs
                && OffTimes.skip(schedules, until, unitMs) == until)) {
          return until;
        }
        if (each.endMs() >= fromMs && (unitMs == 1 || each.first().unitMs() == unitMs)) {
          DataWindow.Range range = each.range(unitMs);
          if (range.to() > until) {
            until = range.from() > until ? OffTimes.skip(schedules, until, unitMs) : until;
            until = range.from() <= until ? Math.max(until, range.to()) : until;
          }
        }
      }
    }
    return until;
  }

  long endBeforeMs(long timeMs) {
    return LongStream.concat(
            chunks.stream().mapToLong(Chunk::endMs),
            chunks.stream()
                .filter(chunk -> chunk.fromMs() < timeMs && chunk.endMs() >= timeMs)
                .flatMap(chunk -> chunk.series().stream())
                .mapToLong(Series::endMs))
        .filter(endMs -> endMs < timeMs)
        .max()
        .orElse(0);
  }

  long longestMs() {
    return chunks.stream().mapToLong(Chunk::longestMs).max().orElse(0);
  }

  /** Adds the series after all that start no later. */
  SeriesList with(Series added) {
    if (chunks.isEmpty()) {
      return of(List.of(added));
    }
    Predicate<Series> later = each -> each.startMs() > added.startMs();
    int at = chunks.size() - 1;
    while (at > 0 && later.test(chunks.get(at).series().getFirst())) {
      at--;
    }
    return changed(at, own -> own.add((int) own.stream().filter(later.negate()).count(), added));
  }

  SeriesList without(Series removed) {
    int at = chunks.size() - 1;
    while (chunks.get(at).fromMs() > removed.startMs()
        || !chunks.get(at).series().contains(removed)) {
      at--;
    }
    return changed(at, own -> own.remove(removed));
  }

  private SeriesList changed(int at, Consumer<List<Series>> change) {
    List<Series> own = new ArrayList<>(chunks.get(at).series());
    change.accept(own);
    List<Chunk> all = new ArrayList<>(chunks);
    all.remove(at);
    // Halves have room for additions, where a full chunk would split again at once.
    int half = own.size() > CHUNK_MAX ? own.size() / 2 : 0;
    all.addAll(at, chunked(own.subList(half, own.size())));
    all.addAll(at, chunked(own.subList(0, half)));
    return new SeriesList(all);
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public Series get(int index) {
    int rest = index;
    for (Chunk chunk : chunks) {
      if (rest < chunk.series().size()) {
        return chunk.series().get(rest);
      }
      rest -= chunk.series().size();
    }
    throw new IndexOutOfBoundsException(index);
  }

  @Override
  public Stream<Series> stream() {
    return chunks.stream().flatMap(chunk -> chunk.series().stream());
  }

  @Override
  public Iterator<Series> iterator() {
    return stream().iterator();
  }

  /** A changed list shares most chunks with its original, so compare those first. */
  @Override
  public boolean equals(Object other) {
    return other instanceof SeriesList list
        ? size == list.size
            && (chunks.equals(list.chunks)
                || (getLast().equals(list.getLast())
                    && stream().toList().equals(list.stream().toList())))
        : super.equals(other);
  }

  @Override
  public int hashCode() {
    return super.hashCode();
  }
}
