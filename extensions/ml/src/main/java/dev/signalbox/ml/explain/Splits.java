package dev.signalbox.ml.explain;

import dev.signalbox.ml.explain.Explanation.Dot;
import dev.signalbox.ml.tree.Booster;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** XGBoost's own importance: the number of splits on each query column, and their mean gain. */
final class Splits {
  private static final Pattern SPLIT = Pattern.compile("\\[f(\\d+)[^\\]]*\\].*,gain=([-+.\\de]+)");

  private final Sources sources;
  private final long[] counts;
  private final double[] gains;

  Splits(Booster booster, Sources sources) {
    this.sources = sources;
    this.counts = new long[sources.size()];
    this.gains = new double[sources.size()];
    for (String tree : booster.dump()) {
      Matcher split = SPLIT.matcher(tree);
      while (split.find()) {
        int source = sources.ofColumn()[Integer.parseInt(split.group(1))];
        counts[source]++;
        gains[source] += Double.parseDouble(split.group(2));
      }
    }
  }

  long count(String name) {
    return counts[sources.names().indexOf(name)];
  }

  Explanation explanation() {
    List<Explanation.Entry> entries = new ArrayList<>();
    for (int source = 0; source < sources.size(); source++) {
      double gain = gains[source] / Math.max(1, counts[source]);
      entries.add(
          new Explanation.Entry(
              sources.names().get(source), gain, List.of(new Dot(gain, Double.NaN))));
    }
    return new Explanation("mean gain of a split", "mean gain of a split", entries);
  }
}
