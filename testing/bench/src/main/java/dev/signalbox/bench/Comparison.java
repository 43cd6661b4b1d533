package dev.signalbox.bench;

import java.util.ArrayList;
import java.util.List;

/** One measurement of this build compared with that of a release. */
record Comparison(String name, String unit, Better better, double current, double release) {
  private static final int TOLERANCE_PERCENT = 10;

  enum Better {
    HIGHER,
    LOWER
  }

  boolean regressed() {
    double loss = better == Better.HIGHER ? release - current : current - release;
    return 100 * loss > TOLERANCE_PERCENT * release;
  }

  /** A figure for each comparison, and a last one that counts and names the regressions. */
  static List<Figure> figures(List<Comparison> comparisons) {
    List<Figure> figures = new ArrayList<>(comparisons.stream().map(Comparison::figure).toList());
    List<String> worse =
        comparisons.stream().filter(Comparison::regressed).map(Comparison::name).toList();
    String names = worse.isEmpty() ? "none" : String.join(", ", worse);
    figures.add(
        new Figure("release_regressions", worse.size(), "figures", 0, names, "0", worse.isEmpty()));
    return figures;
  }

  private Figure figure() {
    String aim = "at most " + TOLERANCE_PERCENT + " % worse";
    return new Figure(name, current, unit, release, "the release", aim, !regressed());
  }
}
