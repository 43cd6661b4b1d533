package dev.signalbox.core.text;

import dev.signalbox.core.text.LineDifference.Kind;
import dev.signalbox.core.text.LineDifference.Line;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** A line diff of two sets of files, with a heading for each file. */
public final class FileDifference {
  private static final byte[] NOTHING = {};

  private FileDifference() {}

  /** The diff as text; no lines if the files are the same. */
  public static List<String> of(Map<String, byte[]> before, Map<String, byte[]> after) {
    return lines(before, after, LineDifference.AROUND).stream().map(Line::prefixed).toList();
  }

  /** The diff with {@code around} lines of context; empty if the files are equal. */
  public static List<Line> lines(
      Map<String, byte[]> before, Map<String, byte[]> after, int around) {
    TreeSet<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    List<Line> lines = new ArrayList<>();
    for (String name : names) {
      byte[] one = before.getOrDefault(name, NOTHING);
      byte[] other = after.getOrDefault(name, NOTHING);
      if (!before.containsKey(name) || !after.containsKey(name) || !Arrays.equals(one, other)) {
        String heading = name + ":" + (before.containsKey(name) ? "" : " new") + gone(name, after);
        lines.add(new Line(Kind.FILE, heading));
        List<Line> differing = LineDifference.lines(text(one), text(other), around);
        boolean binary = differing.isEmpty() || isBinary(one) || isBinary(other);
        Line sizes = new Line(Kind.SAME, one.length + " and " + other.length + " bytes");
        lines.addAll(binary ? List.of(sizes) : differing);
      }
    }
    return lines;
  }

  private static String gone(String name, Map<String, byte[]> after) {
    return after.containsKey(name) ? "" : " gone";
  }

  private static boolean isBinary(byte[] bytes) {
    return text(bytes).indexOf('\0') >= 0;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
