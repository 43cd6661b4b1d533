package dev.signalbox.cli.command.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.cli.terminal.Style;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.wire.doctor.Checks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Formats the doctor's report: a line per check, grouped by node, with advice for problems. */
final class Report {
  private static final int STATUS_WIDTH = 7;

  private Report() {}

  static long count(List<Check> checks, Check.Status status) {
    return checks.stream().filter(check -> check.getStatus() == status).count();
  }

  static String text(List<Check> checks, Style style) {
    List<String> nodes = checks.stream().map(Check::getNode).distinct().toList();
    int nodeWidth = nodes.stream().mapToInt(String::length).max().orElse(0);
    int nameWidth = checks.stream().mapToInt(check -> check.getName().length()).max().orElse(0);
    List<Check> sorted = new ArrayList<>(checks);
    sorted.sort(
        Comparator.comparing(
                (Check check) -> !List.of("client", "cluster").contains(check.getNode()))
            .thenComparing(Check::getNode));
    StringBuilder text = new StringBuilder();
    for (Check check : sorted) {
      String rest =
          pad(check.getNode(), nodeWidth) + pad(check.getName(), nameWidth) + check.getSummary();
      text.append(status(check.getStatus(), style)).append(Cells.printable(rest)).append('\n');
      if (!check.getAdvice().isEmpty()) {
        text.append(pad("", STATUS_WIDTH) + "-> " + Cells.printable(check.getAdvice()) + "\n");
      }
    }
    return text
        + "\n%d ok, %s, %d failed, %d not checked\n"
            .formatted(
                count(checks, Check.Status.OK),
                Checks.count(count(checks, Check.Status.WARNING), "warning"),
                count(checks, Check.Status.FAILED),
                count(checks, Check.Status.UNKNOWN));
  }

  private static String status(Check.Status status, Style style) {
    return switch (status) {
      case OK -> style.green(pad("ok", STATUS_WIDTH));
      case WARNING -> style.yellow(pad("WARNING", STATUS_WIDTH));
      case FAILED -> style.red(pad("FAILED", STATUS_WIDTH));
      case UNKNOWN, STATUS_UNSPECIFIED, UNRECOGNIZED -> style.cyan(pad("UNKNOWN", STATUS_WIDTH));
    };
  }

  private static String pad(String text, int width) {
    return text + " ".repeat(width - text.length() + 2);
  }
}
