package dev.signalbox.core.text;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** The lines in which two texts differ, as in a unified diff, with a few lines of context. */
public final class LineDifference {
  /** The default number of unchanged lines shown around a change. */
  static final int AROUND = 2;

  /** The size limit of the comparison table. Larger texts are shown as entirely replaced. */
  private static final long CELLS_MAX = 4_000_000;

  private static final Line GAP = new Line(Kind.GAP, "");

  public enum Kind {
    SAME,
    REMOVED,
    ADDED,
    /** Equal lines are omitted here. */
    GAP,
    /** The heading of a file. */
    FILE
  }

  /** A line of a diff, without a prefix. */
  public record Line(Kind kind, String text) {
    public String prefixed() {
      return switch (kind) {
        case SAME -> "  " + text;
        case REMOVED -> "- " + text;
        case ADDED -> "+ " + text;
        case GAP -> "  …";
        case FILE -> text;
      };
    }
  }

  private final List<String> before;
  private final List<String> after;
  private final int around;
  private final List<Line> lines = new ArrayList<>();

  private LineDifference(String before, String after, int around) {
    this.before = before.lines().toList();
    this.after = after.lines().toList();
    this.around = around;
  }

  /** The diff as text; empty if the texts have the same lines. */
  public static List<String> of(String before, String after) {
    return lines(before, after, AROUND).stream().map(Line::prefixed).toList();
  }

  /** The diff with {@code around} lines of context; empty if the texts have the same lines. */
  public static List<Line> lines(String before, String after, int around) {
    return new LineDifference(before, after, around).compare();
  }

  /** The hunks of a unified diff, without the two lines that name the files. */
  public static String unified(String before, String after) {
    List<Line> all = lines(before, after, before.length() + after.length());
    BitSet shown = new BitSet();
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).kind() != Kind.SAME) {
        shown.set(Math.max(0, i - AROUND), Math.min(all.size(), i + AROUND + 1));
      }
    }
    StringBuilder text = new StringBuilder();
    int from = shown.nextSetBit(0);
    while (from >= 0) {
      int to = shown.nextClearBit(from);
      text.append(
          "@@ -%s +%s @@\n"
              .formatted(range(all, from, to, Kind.ADDED), range(all, from, to, Kind.REMOVED)));
      all.subList(from, to)
          .forEach(line -> text.append(line.prefixed().charAt(0)).append(line.text()).append('\n'));
      from = shown.nextSetBit(to);
    }
    return text.toString();
  }

  /** A hunk's "start,length": in the old text if {@code absent} is ADDED, or else in the new. */
  private static String range(List<Line> all, int from, int to, Kind absent) {
    long earlier = all.subList(0, from).stream().filter(line -> line.kind() != absent).count();
    long length = all.subList(from, to).stream().filter(line -> line.kind() != absent).count();
    return (length == 0 ? earlier : earlier + 1) + "," + length;
  }

  private List<Line> compare() {
    if (before.equals(after)) {
      return List.of();
    }
    int start = 0;
    int shorter = Math.min(before.size(), after.size());
    while (start < shorter && before.get(start).equals(after.get(start))) {
      start++;
    }
    int end = 0;
    while (end < shorter - start
        && before.get(before.size() - 1 - end).equals(after.get(after.size() - 1 - end))) {
      end++;
    }
    same(before.subList(Math.max(0, start - around), start));
    middle(before.subList(start, before.size() - end), after.subList(start, after.size() - end));
    same(
        before.subList(before.size() - end, Math.min(before.size(), before.size() - end + around)));
    return lines;
  }

  private void same(List<String> some) {
    some.forEach(line -> lines.add(new Line(Kind.SAME, line)));
  }

  private void middle(List<String> old, List<String> now) {
    boolean comparable = (long) old.size() * now.size() <= CELLS_MAX;
    int[][] common = comparable ? common(old, now) : new int[0][0];
    int i = 0;
    int j = 0;
    List<String> unchanged = new ArrayList<>();
    while (i < old.size() || j < now.size()) {
      if (comparable && i < old.size() && j < now.size() && old.get(i).equals(now.get(j))) {
        unchanged.add(old.get(i));
        i++;
        j++;
        continue;
      }
      between(unchanged);
      boolean gone =
          j == now.size()
              || (i < old.size() && (!comparable || common[i + 1][j] >= common[i][j + 1]));
      lines.add(gone ? new Line(Kind.REMOVED, old.get(i++)) : new Line(Kind.ADDED, now.get(j++)));
    }
    between(unchanged);
  }

  /** Shows only the start and end of a long unchanged section. */
  private void between(List<String> unchanged) {
    int count = unchanged.size();
    if (count <= 2 * around + 1) {
      same(unchanged);
    } else {
      same(unchanged.subList(0, around));
      lines.add(GAP);
      same(unchanged.subList(count - around, count));
    }
    unchanged.clear();
  }

  /** The length of the longest common subsequence for each pair of suffixes. */
  private static int[][] common(List<String> old, List<String> now) {
    int[][] common = new int[old.size() + 1][now.size() + 1];
    for (int i = old.size() - 1; i >= 0; i--) {
      for (int j = now.size() - 1; j >= 0; j--) {
        common[i][j] =
            old.get(i).equals(now.get(j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    return common;
  }
}
