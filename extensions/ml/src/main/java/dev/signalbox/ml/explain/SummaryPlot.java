package dev.signalbox.ml.explain;

import dev.signalbox.ml.explain.Explanation.Dot;
import dev.signalbox.ml.explain.Explanation.Entry;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/** Draws an explanation as SVG. The viewer renders the text, so this process needs no fonts. */
final class SummaryPlot {
  /** The most dots in one plot, which keeps the SVG below 500 KB. */
  private static final int DOTS_MAX = 6_000;

  private static final int NAME_CHARS_MAX = 32;
  private static final int TITLE_CHARS_MAX = 70;
  private static final int PLOT_WIDTH = 520;
  private static final int RIGHT_MARGIN = 90;
  private static final int TOP = 48;
  private static final int BOTTOM_MARGIN = 58;
  private static final String LOW = "#1f77d0";
  private static final String HIGH = "#e0334c";
  private static final String NO_VALUE = "#808893";

  /** The plot settings, from the statement's {@code summary.*} attributes. */
  record Options(
      String title, boolean dots, int featuresMax, boolean sorted, double alpha, boolean legend) {}

  private final Options options;
  private final List<Entry> shown;
  private final Axis axis;
  private final int left;
  private final int rowHeight;
  private final int bottom;
  private final StringBuilder svg = new StringBuilder();

  private SummaryPlot(Explanation explanation, Options options) {
    this.options = options;
    List<Entry> all = options.sorted() ? explanation.ranked() : explanation.features();
    this.shown = all.stream().limit(options.featuresMax()).toList();
    this.axis = Axis.covering(shown.stream().flatMapToDouble(this::positions).summaryStatistics());
    this.left = 28 + shown.stream().mapToInt(entry -> width(name(entry))).max().orElse(0);
    this.rowHeight = options.dots() ? 40 : 28;
    this.bottom = TOP + rowHeight * shown.size();
  }

  static String draw(Explanation explanation, Options options) {
    String measure = options.dots() ? explanation.dotMeasure() : explanation.measure();
    int all = explanation.features().size();
    String part =
        all > options.featuresMax()
            ? " (" + options.featuresMax() + " of " + all + " features)"
            : "";
    return new SummaryPlot(explanation, options).draw(measure + part);
  }

  private String draw(String measure) {
    int width = left + PLOT_WIDTH + RIGHT_MARGIN;
    int height = bottom + BOTTOM_MARGIN;
    add(
        "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' viewBox='0 0 %d %d'"
            + " font-family='sans-serif' font-size='13' fill='#1f2933'>",
        width, height, width, height);
    add("<rect width='100%%' height='100%%' fill='#fff'/>");
    add(
        "<text x='%d' y='28' text-anchor='middle' font-size='15' font-weight='bold'>%s</text>",
        width / 2, escape(shorten(options.title(), TITLE_CHARS_MAX)));
    drawAxis(measure);
    for (int row = 0; row < shown.size(); row++) {
      double middle = TOP + rowHeight * (row + 0.5);
      text(left - 12, middle + 4, "end", name(shown.get(row)));
      if (options.dots()) {
        drawDots(shown.get(row), middle);
      } else {
        drawBar(shown.get(row), middle);
      }
    }
    boolean colored =
        shown.stream()
            .flatMap(entry -> entry.dots().stream())
            .anyMatch(dot -> !Double.isNaN(dot.value()));
    if (options.dots() && options.legend() && colored) {
      drawLegend();
    }
    add("</svg>");
    return svg.toString();
  }

  private void drawAxis(String measure) {
    for (long tick = axis.firstTick(); tick <= axis.lastTick(); tick++) {
      double value = tick * axis.step();
      add(
          "<path d='M%.1f %dV%d' stroke='%s'/>",
          x(value), TOP, bottom + 4, tick == 0 ? "#616e7c" : "#e4e7eb");
      text(x(value), bottom + 20, "middle", Axis.label(value));
    }
    text(left + PLOT_WIDTH / 2.0, bottom + 43, "middle", measure);
  }

  private void drawBar(Entry entry, double middle) {
    boolean finite = Double.isFinite(entry.importance());
    double zero = x(0);
    double end = finite ? x(entry.importance()) : zero;
    add(
        "<rect x='%.1f' y='%.1f' width='%.1f' height='18' fill='%s' fill-opacity='%.2f'/>",
        Math.min(zero, end), middle - 9, Math.abs(end - zero), LOW, options.alpha());
    String label = finite ? Axis.label(entry.importance()) : Double.toString(entry.importance());
    text(Math.max(zero, end) + 6, middle + 4, "start", label);
  }

  /** A beeswarm: dots with nearly the same position spread out vertically. */
  private void drawDots(Entry entry, double middle) {
    List<Dot> dots =
        entry.dots().stream()
            .filter(dot -> Double.isFinite(dot.position()))
            .limit(DOTS_MAX / shown.size())
            .toList();
    double[] values =
        dots.stream().mapToDouble(Dot::value).filter(Double::isFinite).sorted().toArray();
    int[] bins = new int[PLOT_WIDTH / 4 + 1];
    int[] levels = new int[dots.size()];
    for (int i = 0; i < levels.length; i++) {
      int before =
          bins[Math.clamp((long) (x(dots.get(i).position()) - left) / 4, 0, bins.length - 1)]++;
      levels[i] = (before + 1) / 2 * (before % 2 == 0 ? 1 : -1);
    }
    int widest = Arrays.stream(levels).map(Math::abs).max().orElse(0);
    double spacing = Math.min(3, (rowHeight / 2.0 - 5) / Math.max(1, widest));
    add("<g fill-opacity='%.2f'>", options.alpha());
    for (int i = 0; i < levels.length; i++) {
      Dot dot = dots.get(i);
      add(
          "<circle cx='%.1f' cy='%.1f' r='2.5' fill='%s'/>",
          x(dot.position()), middle + levels[i] * spacing, color(dot.value(), values));
    }
    add("</g>");
  }

  /** The scale runs from the 5th to the 95th percentile, so that outliers do not compress it. */
  private static String color(double value, double[] sorted) {
    if (!Double.isFinite(value)) {
      return NO_VALUE;
    }
    int cut = sorted.length / 20;
    cut = sorted[cut] < sorted[sorted.length - 1 - cut] ? cut : 0;
    double range = sorted[sorted.length - 1 - cut] - sorted[cut];
    double share = range > 0 ? Math.clamp((value - sorted[cut]) / range, 0, 1) : 0.5;
    StringBuilder color = new StringBuilder("#");
    for (int i = 1; i < LOW.length(); i += 2) {
      int low = HexFormat.fromHexDigits(LOW, i, i + 2);
      int high = HexFormat.fromHexDigits(HIGH, i, i + 2);
      color.append(HexFormat.of().toHexDigits((byte) Math.round(low + share * (high - low))));
    }
    return color.toString();
  }

  private void drawLegend() {
    int x = left + PLOT_WIDTH + 22;
    add(
        "<linearGradient id='scale' x2='0' y2='1'><stop stop-color='%s'/>"
            + "<stop offset='1' stop-color='%s'/></linearGradient>",
        HIGH, LOW);
    add("<rect x='%d' y='%d' width='8' height='%d' fill='url(#scale)'/>", x, TOP, bottom - TOP);
    text(x + 14, TOP + 10, "start", "high");
    text(x + 14, bottom, "start", "low");
    text(x + 4, TOP - 6, "middle", "value");
  }

  private DoubleStream positions(Entry entry) {
    DoubleStream positions =
        options.dots()
            ? entry.dots().stream().mapToDouble(Dot::position)
            : DoubleStream.of(entry.importance());
    return positions.filter(Double::isFinite);
  }

  private double x(double value) {
    return left + PLOT_WIDTH * axis.fraction(value);
  }

  private void text(double x, double y, String anchor, String text) {
    add("<text x='%.1f' y='%.1f' text-anchor='%s'>%s</text>", x, y, anchor, escape(text));
  }

  // Error Prone's FormatMethod annotation is not on the class path.
  @SuppressWarnings("AnnotateFormatMethod")
  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }

  private static String name(Entry entry) {
    return shorten(entry.name(), NAME_CHARS_MAX);
  }

  /** An estimate in pixels, because only the viewer knows the font. */
  private static int width(String text) {
    return text.codePoints().map(c -> c >= 0x1100 ? 14 : Character.isUpperCase(c) ? 10 : 8).sum();
  }

  private static String shorten(String text, int charsMax) {
    return text.codePointCount(0, text.length()) <= charsMax
        ? text
        : text.substring(0, text.offsetByCodePoints(0, charsMax - 1)) + "…";
  }

  /** Characters that XML forbids become the replacement character. */
  private static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replaceAll("[\\p{Cc}\\p{Cs}\\x{FFFE}\\x{FFFF}]", "\uFFFD");
  }
}
