package dev.signalbox.jobfile.keys;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.registry.CalendarSpan;
import dev.signalbox.core.registry.Window;
import dev.signalbox.core.registry.Window.Model;
import dev.signalbox.core.registry.Window.Unit;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.List;
import java.util.Optional;

/** The keys of {@code window}. */
final class WindowKeys {
  private static final String SIZE_FORM = "a calendar interval, such as 1d, 1w or 3M";
  private static final String SPAN_PATTERN = "^-?([0-9]{1,5}[yMwdhms])+$";

  private static final KeyTable<Void> TABLE = new KeyTable<>("window");
  private static final Key<Void, String> SIZE =
      TABLE
          .key(
              "size",
              Type.text("text", WindowKeys::isSize, SIZE_FORM).with("pattern", SPAN_PATTERN),
              "The length of the window, such as `1d`, `1w` or `3M`.")
          .required();
  private static final Key<Void, CalendarSpan> SHIFT =
      TABLE.key(
          "shift",
          SIZE.type()
              .parsed(
                  CalendarSpan.NONE,
                  CalendarSpan::parse,
                  "an offset, such as -1d",
                  String::valueOf),
          "An offset that moves the window, such as `-1d`.");
  private static final Key<Void, Unit> TRUNCATE =
      TABLE.key(
          "truncate",
          Type.oneOf(List.of(Unit.values())),
          "The unit to which the window's end is rounded down. Default: the last unit in `size`.");
  private static final Key<Void, Model> MODEL =
      TABLE
          .key(
              "model",
              Type.oneOf(List.of(Model.CALENDAR, Model.OPTIMUS_1, Model.OPTIMUS_2)),
              "How the window is calculated.")
          .byDefault(Model.CALENDAR);

  static final Type<Window> TYPE =
      Type.anyOf(Type.STRING, TABLE.type()).as(Window.OF_TICKS, WindowKeys::read);

  private WindowKeys() {}

  /** A bare size such as {@code 1d} means the last complete interval before the scheduled time. */
  private static Optional<Window> read(Fields job, String key) {
    if (job.node(key).orElseThrow() instanceof YamlNode.Scalar size) {
      if (!isSize(size.text())) {
        job.report(key, size, ErrorCode.JOB_INVALID_VALUE, "must be " + SIZE_FORM);
        return Optional.empty();
      }
      return CalendarSpan.parse(size.text())
          .map(span -> new Window(Model.CALENDAR, span, CalendarSpan.NONE, lastUnit(size.text())));
    }
    Fields map = job.nested(key, TABLE.names());
    String size = SIZE.get(map);
    CalendarSpan shift = SHIFT.get(map);
    Optional<Unit> truncate = TRUNCATE.find(map);
    Model model = MODEL.get(map);
    return size.isEmpty()
        ? Optional.empty()
        : CalendarSpan.parse(size)
            .map(span -> new Window(model, span, shift, truncate.orElse(lastUnit(size))));
  }

  private static boolean isSize(String text) {
    return !text.startsWith("-")
        && CalendarSpan.parse(text).filter(span -> !span.equals(CalendarSpan.NONE)).isPresent();
  }

  private static Unit lastUnit(String size) {
    return switch (size.charAt(size.length() - 1)) {
      case 'y' -> Unit.YEAR;
      case 'M' -> Unit.MONTH;
      case 'w' -> Unit.WEEK;
      case 'd' -> Unit.DAY;
      case 'h' -> Unit.HOUR;
      default -> Unit.NONE;
    };
  }
}
