package dev.signalbox.server.service.job;

import dev.signalbox.api.v1.DiffLine;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.text.FileDifference;
import dev.signalbox.core.text.LineDifference;
import dev.signalbox.core.text.LineDifference.Kind;
import dev.signalbox.core.text.LineDifference.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

public final class Diffs {
  private static final int CONTEXT_LINES = 3;
  private static final int LINES_MAX = 5_000;
  private static final int CHARS_MAX = 1_000_000;

  public record Definition(String text, Assets assets) {}

  private Diffs() {}

  public static List<DiffLine> of(Definition before, Definition after) {
    List<Line> lines =
        new ArrayList<>(LineDifference.lines(before.text(), after.text(), CONTEXT_LINES));
    if (!before.assets().equals(after.assets())) {
      lines.addAll(assets(before.assets(), after.assets()));
    }
    List<DiffLine> diff = new ArrayList<>();
    long chars = 0;
    for (Line line : lines) {
      chars += line.text().length();
      if (diff.size() == LINES_MAX || chars > CHARS_MAX) {
        String rest = lines.size() - diff.size() + " more lines are not shown";
        diff.add(message(new Line(Kind.GAP, rest)));
        break;
      }
      diff.add(message(line));
    }
    return diff;
  }

  private static List<Line> assets(Assets before, Assets after) {
    if (!before.isWhole() || !after.isWhole()) {
      return List.of(new Line(Kind.FILE, "assets: changed; their contents have expired"));
    }
    List<Line> lines =
        new ArrayList<>(FileDifference.lines(before.files(), after.files(), CONTEXT_LINES));
    if (!before.archive().equals(after.archive())) {
      lines.add(new Line(Kind.FILE, "large assets:"));
      before
          .archive()
          .map(JobDifferences::describe)
          .ifPresent(text -> lines.add(new Line(Kind.REMOVED, text)));
      after
          .archive()
          .map(JobDifferences::describe)
          .ifPresent(text -> lines.add(new Line(Kind.ADDED, text)));
    }
    return lines;
  }

  private static DiffLine message(Line line) {
    Kind kind = line.kind() == Kind.FILE ? Kind.GAP : line.kind();
    return DiffLine.newBuilder()
        .setKind(kind.name().toLowerCase(Locale.ROOT))
        .setText(line.text())
        .build();
  }
}
