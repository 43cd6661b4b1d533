package dev.signalbox.core.expression;

import dev.signalbox.core.expression.Parameters.UnknownParameterException;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Quoting;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.time.temporal.TemporalField;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One step of an {@link Expression}, such as {@code add -1d}. Times keep their offset, so no time
 * zone rules apply.
 */
public record Filter(String name, String argument) {
  private static final Pattern FORM =
      Pattern.compile("(length|min|max|json|join|add|format)(?: +(?:'(.*)'|\"(.*)\"|(.+)))?");
  private static final Pattern AMOUNT = Pattern.compile("([+-]?[0-9]{1,6})([smhdwMy])");
  private static final Pattern DIRECTIVE = Pattern.compile("%([YymdHMSjuVGszFT%])");
  private static final Pattern TIME =
      Pattern.compile("([0-9]{4}-[0-9]{2}-[0-9]{2})(?:[T ]([0-9:.]{5,18}) ?(Z|[+-][0-9:]{2,8})?)?");
  private static final int CHARS_MAX = 4 * 1024 * 1024;

  static Optional<Filter> parse(String text) {
    Matcher form = FORM.matcher(text.strip());
    if (!form.matches()) {
      return Optional.empty();
    }
    Optional<String> given =
        Stream.of(form.group(2), form.group(3), form.group(4)).filter(Objects::nonNull).findFirst();
    String argument = given.orElse("");
    boolean valid =
        switch (form.group(1)) {
          case "add" -> AMOUNT.matcher(argument).matches();
          case "format" ->
              argument.contains("%") && !DIRECTIVE.matcher(argument).replaceAll("").contains("%");
          case "join" -> given.isPresent() && argument.length() <= 16;
          default -> given.isEmpty();
        };
    return valid ? Optional.of(new Filter(form.group(1), argument)) : Optional.empty();
  }

  TypedValue apply(TypedValue value) throws UnknownParameterException {
    if (value.text().length() > CHARS_MAX) {
      throw unfit(value, "a value of at most 4 MiB");
    }
    return switch (name) {
      case "json" -> new TypedValue(value.json(), ValueType.UNKNOWN);
      case "length" -> new TypedValue(Integer.toString(items(value).size()), ValueType.NUMBER);
      case "min", "max" -> extreme(value);
      case "join" -> new TypedValue(String.join(argument, items(value)), ValueType.TEXT);
      default -> new TypedValue(applyToTime(value), ValueType.TEXT);
    };
  }

  private List<String> items(TypedValue value) throws UnknownParameterException {
    return JsonArray.items(value.json()).orElseThrow(() -> unfit(value, "a JSON array"));
  }

  private TypedValue extreme(TypedValue value) throws UnknownParameterException {
    List<String> items = items(value);
    if (items.isEmpty() || !items.stream().allMatch(Operand::isNumber)) {
      throw unfit(value, "a list of at least one number");
    }
    Comparator<String> order = Comparator.comparing(item -> Operand.number(item).orElseThrow());
    return new TypedValue(
        Collections.min(items, name.equals("min") ? order : order.reversed()), ValueType.NUMBER);
  }

  private String applyToTime(TypedValue value) throws UnknownParameterException {
    Matcher parts = TIME.matcher(value.text());
    if (!parts.matches()) {
      throw unfit(value, "an ISO date or time");
    }
    try {
      boolean isDate = parts.group(2) == null;
      OffsetDateTime time =
          OffsetDateTime.of(
              LocalDate.parse(parts.group(1)),
              isDate ? LocalTime.MIDNIGHT : LocalTime.parse(parts.group(2)),
              parts.group(3) == null ? ZoneOffset.UTC : ZoneOffset.of(parts.group(3)));
      if (name.equals("format")) {
        return format(time, argument);
      }
      int last = argument.length() - 1;
      ChronoUnit unit = unit(argument.charAt(last));
      return time.plus(Long.parseLong(argument.substring(0, last)), unit)
          .format(
              isDate && unit.isDateBased()
                  ? DateTimeFormatter.ISO_LOCAL_DATE
                  : parts.group(3) == null
                      ? DateTimeFormatter.ISO_LOCAL_DATE_TIME
                      : DateTimeFormatter.ISO_OFFSET_DATE_TIME);
    } catch (DateTimeException e) {
      throw unfit(value, "a valid date or time");
    }
  }

  private static ChronoUnit unit(char letter) {
    return switch (letter) {
      case 's' -> ChronoUnit.SECONDS;
      case 'm' -> ChronoUnit.MINUTES;
      case 'h' -> ChronoUnit.HOURS;
      case 'd' -> ChronoUnit.DAYS;
      case 'w' -> ChronoUnit.WEEKS;
      case 'M' -> ChronoUnit.MONTHS;
      default -> ChronoUnit.YEARS;
    };
  }

  private static String format(OffsetDateTime time, String pattern) {
    return DIRECTIVE
        .matcher(pattern)
        .replaceAll(
            found ->
                switch (found.group(1)) {
                  case "Y" -> digits(time, ChronoField.YEAR, 4);
                  case "y" -> digits(time, ChronoField.YEAR, 4).substring(2);
                  case "m" -> digits(time, ChronoField.MONTH_OF_YEAR, 2);
                  case "d" -> digits(time, ChronoField.DAY_OF_MONTH, 2);
                  case "H" -> digits(time, ChronoField.HOUR_OF_DAY, 2);
                  case "M" -> digits(time, ChronoField.MINUTE_OF_HOUR, 2);
                  case "S" -> digits(time, ChronoField.SECOND_OF_MINUTE, 2);
                  case "j" -> digits(time, ChronoField.DAY_OF_YEAR, 3);
                  case "u" -> digits(time, ChronoField.DAY_OF_WEEK, 1);
                  case "V" -> digits(time, IsoFields.WEEK_OF_WEEK_BASED_YEAR, 2);
                  case "G" -> digits(time, IsoFields.WEEK_BASED_YEAR, 4);
                  case "s" -> digits(time, ChronoField.INSTANT_SECONDS, 1);
                  case "z" -> time.getOffset().getId();
                  case "F" -> format(time, "%Y-%m-%d");
                  case "T" -> format(time, "%H:%M:%S");
                  default -> "%";
                });
  }

  private static String digits(OffsetDateTime time, TemporalField field, int width) {
    String number = Long.toString(time.getLong(field));
    return "0".repeat(Math.max(0, width - number.length())) + number;
  }

  private UnknownParameterException unfit(TypedValue value, String needed) {
    return new UnknownParameterException(
        "the filter " + name + " needs " + needed + ", but got " + Quoting.quote(value.text()));
  }
}
