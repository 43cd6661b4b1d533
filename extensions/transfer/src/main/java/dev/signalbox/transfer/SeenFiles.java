package dev.signalbox.transfer;

import dev.signalbox.spi.connection.FileStore.Item;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a watcher remembers: a hash of each version of a file. A watermark would be smaller, but
 * would miss a file that arrives late with an old name or time.
 *
 * <p>The stored form is {@code 1}, and then {@code ,HASH} for each reported file, {@code
 * ,HASH:TIME} for one that is not yet reported, and {@code ,HASH!TIME} for one that has
 * disappeared. Notes have that last form too, so they expire alike, and older workers keep them.
 */
final class SeenFiles {
  /** So that a mount which is empty for a while does not make all its files new. */
  private static final long GONE_MS_MAX = Duration.ofDays(7).toMillis();

  /** Keeps the text within the limit of a task's outputs. */
  private static final int ENTRIES_MAX = 130_000;

  private static final String PENDING = ":";
  private static final String GONE = "!";

  private final SortedMap<String, String> marks = new TreeMap<>();
  private final List<Item> returned = new ArrayList<>();

  /** The mark for what the last listing has missed or reported. It is later than all others. */
  private String gone = "";

  /** Whether the notes of {@link #lastReport} are needed, and displace no file. */
  private boolean notesReports;

  SeenFiles(String stored) throws IOException {
    String[] entries = stored.split(",", -1);
    if (!entries[0].matches("1?")) {
      throw new IOException("\"seen\" is not a list of seen files; clear the task's state");
    }
    Stream.of(entries)
        .skip(1)
        .forEach(
            entry -> marks.put(entry.substring(0, Item.ID_CHARS), entry.substring(Item.ID_CHARS)));
  }

  /**
   * A file's hash has its path below the connection's root. If the root has moved up or down since
   * the last check, this carries the files' marks over, so that they are not new.
   *
   * @param before what that check's call has returned; empty if unknown
   */
  String useRoot(String address, String before, List<Item> listing) {
    String root = address.replaceFirst("/?$", "/");
    if (!before.isEmpty() && !before.equals(hash(root))) {
      for (Item file : listing) {
        String whole = root + file.path();
        for (int end = whole.indexOf('/') + 1; end > 0; end = whole.indexOf('/', end) + 1) {
          String old = new Item(whole.substring(end), file.size(), file.version()).id();
          if (hash(whole.substring(0, end)).equals(before) && marks.containsKey(old)) {
            marks.put(file.id(), marks.remove(old));
          }
        }
      }
    }
    return hash(root);
  }

  private static String hash(String address) {
    return new Item(address, 0, "").id();
  }

  /** Records a listing. Returns the unreported files that have been unchanged for long enough. */
  List<Item> update(List<Item> listing, long nowMs, long settleMs) {
    Map<String, String> before = new TreeMap<>(marks);
    String now = Long.toString(nowMs, Character.MAX_RADIX);
    List<Item> ready = new ArrayList<>();
    marks.clear();
    long lastMs =
        before.values().stream()
            .filter(mark -> mark.startsWith(GONE))
            .mapToLong(SeenFiles::timeMs)
            .max()
            .orElse(0);
    gone = GONE + Long.toString(Math.max(nowMs, lastMs + 1), Character.MAX_RADIX);
    for (Item file : listing) {
      String id = file.id();
      String mark = Objects.requireNonNullElse(before.remove(id), PENDING + now);
      String other = mark.startsWith(GONE) ? before.get(lastReport(file)) : null;
      if (other != null && timeMs(other) >= timeMs(mark)) {
        // Another version has had a run since this one left, so the file has changed back.
        before.put(restored(file), other);
        mark = PENDING + now;
      } else if (mark.startsWith(GONE)) {
        returned.add(file);
      }
      marks.put(id, mark.startsWith(GONE) ? "" : mark);
      if (mark.startsWith(PENDING) && Math.max(0, nowMs - timeMs(mark)) >= settleMs) {
        ready.add(file);
      }
    }
    before.forEach(
        (id, old) -> {
          String mark = old.isEmpty() ? gone : old;
          if (mark.startsWith(GONE)
              && nowMs - timeMs(mark) < GONE_MS_MAX
              && marks.size() < ENTRIES_MAX) {
            marks.put(id, mark);
          }
        });
    notesReports = !before.isEmpty() && marks.size() + ready.size() < ENTRIES_MAX / 2;
    return ready;
  }

  /** The key of the note with the time at which a version of the file was last reported. */
  private static String lastReport(Item file) {
    return hash("reported " + file.path());
  }

  /** The key of the note for a version that has come back after another. */
  private static String restored(Item file) {
    return hash("restored " + file.id());
  }

  /** A restored version needs a new id, because the cluster drops an event that it has had. */
  String eventId(Item file) {
    return file.id() + marks.getOrDefault(restored(file), "");
  }

  /** The files that the last listing has found again, unchanged. */
  List<Item> returned() {
    return returned;
  }

  /**
   * Sorts unreported files by the check that found them. Within one check, as after a pause, their
   * times decide. At the same time, {@code a.csv} precedes {@code a-corrected.csv}.
   */
  List<Item> inOrderOfArrival(List<Item> files) {
    record Arrival(Item file, long foundMs, String stem) {}
    return files.stream()
        .map(
            file ->
                new Arrival(
                    file,
                    timeMs(Objects.requireNonNull(marks.get(file.id()))),
                    file.path().replaceFirst("(\\.[A-Za-z]\\w*)+$", "")))
        .sorted(
            Comparator.comparingLong(Arrival::foundMs)
                .thenComparingLong(each -> each.file().modifiedMs())
                .thenComparing(Arrival::stem))
        .map(Arrival::file)
        .toList();
  }

  private static long timeMs(String mark) {
    return Long.parseLong(mark.substring(1), Character.MAX_RADIX);
  }

  void reported(Item file) {
    marks.put(file.id(), "");
    if (notesReports) {
      marks.put(lastReport(file), gone);
    }
  }

  String stored() {
    return marks.entrySet().stream()
        .map(each -> "," + each.getKey() + each.getValue())
        .collect(Collectors.joining("", "1", ""));
  }
}
