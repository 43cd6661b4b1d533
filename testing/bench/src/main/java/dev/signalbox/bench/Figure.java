package dev.signalbox.bench;

import java.util.Locale;

/**
 * One benchmark result.
 *
 * @param limit the baseline: the best possible on this machine, measured in the same run; 0 if none
 * @param limitIs a description of the baseline
 */
record Figure(
    String name, double value, String unit, double limit, String limitIs, String aim, boolean met) {
  double ratio() {
    return limit == 0 ? 0 : value / limit;
  }

  Figure withAim(String other, boolean otherMet) {
    return new Figure(name, value, unit, limit, limitIs, other, otherMet);
  }

  String json() {
    return String.format(
        Locale.ROOT,
        "{\"name\":\"%s\",\"value\":%.3f,\"unit\":\"%s\",\"limit\":%.3f,\"limit_is\":\"%s\","
            + "\"ratio\":%.4f,\"aim\":\"%s\",\"met\":%b}",
        name,
        value,
        unit,
        limit,
        limitIs,
        ratio(),
        aim,
        met);
  }

  /** A row of the table, without the parts that this figure lacks. */
  String line() {
    String line = String.format(Locale.ROOT, "%-34s %12.2f %-10s", name, value, unit);
    if (limit != 0) {
      line += String.format(Locale.ROOT, " baseline %10.2f  ratio %6.3f ", limit, ratio());
    }
    if (!limitIs.equals("none")) {
      line += " (" + limitIs + ")";
    }
    return aim.equals("none")
        ? line.stripTrailing()
        : line + "  aim " + aim + (met ? ": met" : ": MISSED");
  }
}
