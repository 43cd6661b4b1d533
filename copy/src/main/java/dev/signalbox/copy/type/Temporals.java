package dev.signalbox.copy.type;

import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The conversions to dates, times, timestamps and intervals. */
final class Temporals {
  private static final Pattern TIME =
      Pattern.compile(
          "(?:[01]\\d|2[0-3]|24(?=:00:00(?!\\.0*[1-9]))):[0-5]\\d(?::[0-5]\\d(?:\\.\\d+)?)?(Z|[-+]\\d\\d(?::?\\d\\d){0,2})?");
  private static final Pattern DURATION = Pattern.compile("(-?)(\\d+):(\\d\\d)(?::([\\d.]+))?");
  private static final Pattern INTERVAL =
      Pattern.compile(
          "P(?:(-?\\d+)Y)?(?:(-?\\d+)M)?(?:(-?\\d+)D)?(?:T(?:(-?\\d+)H)?(?:(-?\\d+)M)?(?:(-?[\\d.]+)S)?)?");
  private static final List<String> UNITS =
      List.of("year", "month", "day", "hour", "minute", "second");

  /** MySQL's dates with an unknown month or day. */
  private static final Pattern ZERO_DATE =
      Pattern.compile("\\d{4}-(00-\\d\\d|\\d\\d-00)( \\d\\d:\\d\\d:\\d\\d(\\.\\d+)?)?");

  /** The largest whole years that DuckDB's DATE and TIMESTAMP can hold. */
  private static final int DATE_YEARS = 5_877_000;

  private static final int TIMESTAMP_YEARS = 290_307;
  private static final LocalDateTime NANOS_MIN = LocalDateTime.of(1677, 9, 22, 0, 0);
  private static final LocalDateTime NANOS_MAX =
      LocalDateTime.of(2262, 4, 11, 23, 47, 16, 854_775_806);

  private Temporals() {}

  /** Whether the text is a time of day. MySQL's TIME can also be a duration. */
  static boolean isTime(String text) {
    return TIME.matcher(text).matches();
  }

  static Object time(Value value, TargetType to) {
    String text = Texts.of(value);
    text = (text.indexOf(':') == 1 && Character.isDigit(text.charAt(0))) ? "0" + text : text;
    Matcher time = TIME.matcher(text);
    if (time.matches()) {
      boolean zoned = to.type.id() == TypeId.TIMETZ;
      Unfit.unless(zoned || time.group(1) == null, "would lose its offset");
    } else {
      Unfit.unless(
          to.product == Product.MYSQL && text.matches("-?\\d+:\\d\\d:[\\d.]+"),
          "is not a time such as 14:30:00");
    }
    requireDigits(text, to.scale);
    return text.replace("Z", "+00:00");
  }

  /** Whether the text is a special value, such as infinity, that only some databases accept. */
  private static boolean isSpecial(String text, TargetType to) {
    if (text.endsWith("infinity") && text.matches("-?infinity")) {
      Unfit.unless(
          to.product != Product.MYSQL && to.product != Product.OTHER,
          "cannot be stored in this database");
      return true;
    }
    boolean zero =
        (to.product == Product.MYSQL || to.product == Product.SQLITE)
            && text.contains("-00")
            && ZERO_DATE.matcher(text).matches();
    if (zero) {
      requireDigits(text, to.scale);
      Unfit.unless(
          to.kind != TargetKind.DATE || text.matches(".{10}[ 0:.]*"), "would lose its time");
    }
    return zero;
  }

  static Object date(Value value, TargetType to) {
    String text = Texts.of(value);
    return isSpecial(text, to) ? text : day(withoutOffset(value), to);
  }

  static Object shownDate(Value value, TargetType to) {
    return day(Moment.parse(Texts.of(value)).local(), to);
  }

  private static LocalDate day(LocalDateTime time, TargetType to) {
    Unfit.unless(time.toLocalTime().equals(LocalTime.MIDNIGHT), "would lose its time");
    return checked(time, to).toLocalDate();
  }

  static Object local(Value value, TargetType to) {
    String text = Texts.of(value);
    return isSpecial(text, to) ? text : checked(withoutOffset(value), to);
  }

  private static LocalDateTime withoutOffset(Value value) {
    Moment moment = Moment.parse(Texts.of(value));
    Unfit.unless(
        moment.offset() == null || moment.offset().getTotalSeconds() == 0, "would lose its offset");
    return moment.local();
  }

  static Object utc(Value value, TargetType to) {
    String text = Texts.of(value);
    return isSpecial(text, to) ? text : checked(Moment.parse(text).utc(), to);
  }

  static Object shown(Value value, TargetType to) {
    return checked(Moment.parse(Texts.of(value)).local(), to);
  }

  static Object utcText(Value value, TargetType to) {
    String text =
        DateTimeFormatter.ISO_INSTANT.format(
            Moment.parse(Texts.of(value)).utc().toInstant(ZoneOffset.UTC));
    return Texts.limited(Value.Text.of(text), to);
  }

  static Object instant(Value value, TargetType to) {
    String text = Texts.of(value);
    if (isSpecial(text, to)) {
      return text;
    }
    Moment moment = Moment.parse(text);
    LocalDateTime time = checked(moment.utc(), to);
    if (moment.offset() == null && (to.product == Product.OTHER || to.product == Product.SQLITE)) {
      return time;
    }
    if (moment.offset() != null || to.zone.isEmpty()) {
      return time.atOffset(ZoneOffset.UTC);
    }
    return to.product == Product.MYSQL ? inMySqlZone(time, to) : inZone(time, to);
  }

  private static Object inZone(LocalDateTime time, TargetType to) {
    if (!to.zone.contains("/") && to.product == Product.POSTGRES) {
      return time; // Let PostgreSQL apply POSIX zones like UTC+3. Java would invert the sign.
    }
    ZoneId zone = ZoneId.of(to.zone, ZoneId.SHORT_IDS);
    int readings = zone.getRules().getValidOffsets(time).size();
    Unfit.unless(readings > 0, "does not exist in the time zone " + to.zone);
    to.repeated = readings > 1 ? time : to.repeated;
    // An ambiguous DST hour is read as standard time, as the databases do.
    return to.product == Product.POSTGRES
        ? time
        : time.atZone(zone).withLaterOffsetAtOverlap().toInstant().atOffset(ZoneOffset.UTC);
  }

  /**
   * Converts a local time to UTC in SQL, because only MySQL knows its system zone. The session is
   * in UTC during the insert.
   */
  private static Cells.Expression inMySqlZone(LocalDateTime time, TargetType to) {
    String local = "'" + Cells.text(time, to.product) + "'";
    String zone = "'" + to.zone.replaceAll("[^\\w/:+-]", "") + "'";
    String utc = "convert_tz(" + local + ", " + zone + ", '+00:00')";
    return new Cells.Expression(
        "if(convert_tz(%s, '+00:00', %s) = %s, concat(%1$s), 'a skipped local time')"
            .formatted(utc, zone, local));
  }

  private static LocalDateTime checked(LocalDateTime time, TargetType to) {
    int unit = 1;
    for (int digits = to.kind == TargetKind.DATE ? 9 : to.scale; digits < 9; digits++) {
      unit *= 10;
    }
    Unfit.unless(time.get(ChronoField.NANO_OF_SECOND) % unit == 0, Unfit.ROUNDED);
    int year = time.getYear();
    boolean inRange =
        switch (to.product) {
          case MYSQL, OTHER -> year >= 0 && year <= 9999;
          case DUCKDB ->
              (to.scale == 9 && to.kind != TargetKind.DATE)
                  ? (!time.isBefore(NANOS_MIN) && !time.isAfter(NANOS_MAX))
                  : Math.abs(year) <= (to.kind == TargetKind.DATE ? DATE_YEARS : TIMESTAMP_YEARS);
          case POSTGRES, SQLITE -> true;
        };
    Unfit.unless(inRange, Unfit.OUT_OF_RANGE);
    return time;
  }

  static Object interval(Value value, TargetType to) {
    String text = Texts.of(value);
    requireDigits(text, to.scale);
    Matcher duration = DURATION.matcher(text);
    String iso =
        duration.matches()
            ? "PT%1$s%2$sH%1$s%3$sM%1$s%4$sS"
                .formatted(
                    duration.group(1),
                    duration.group(2),
                    duration.group(3),
                    Objects.requireNonNullElse(duration.group(4), "0"))
            : text;
    Matcher parts = INTERVAL.matcher(iso);
    int last = lastField(to);
    if (!parts.matches() || iso.length() < 3) {
      Unfit.unless(last == UNITS.size() - 1, "is not in ISO 8601, such as P1DT2H30M");
      // Pass other text to the database only if it has a word such as "days", or starts with P.
      // PostgreSQL would silently read a bare number as seconds, and drop a time's zone offset.
      Unfit.unless(text.matches("(?s).*[a-zA-Z]{3}.*|P.+"), "is not an interval such as P1DT2H30M");
      return text;
    }
    StringJoiner words = new StringJoiner(" ");
    for (int unit = 0; unit < UNITS.size(); unit++) {
      BigDecimal count = new BigDecimal(Objects.requireNonNullElse(parts.group(unit + 1), "0"));
      Unfit.unless(unit <= last || count.signum() == 0, Unfit.ROUNDED);
      words.add(
          unit < UNITS.size() - 1
              ? count + " " + UNITS.get(unit) + "s"
              : count.movePointRight(6).toBigInteger() + " microseconds");
    }
    // DuckDB cannot parse ISO 8601 intervals, so it gets words such as "1 days 2 hours".
    return to.product == Product.DUCKDB ? words.toString() : iso;
  }

  /** The index of the column's smallest unit, as in {@code interval hour to minute}. */
  private static int lastField(TargetType to) {
    return IntStream.range(0, UNITS.size())
        .filter(unit -> to.product == Product.POSTGRES && to.declared.endsWith(UNITS.get(unit)))
        .findFirst()
        .orElse(UNITS.size() - 1);
  }

  private static void requireDigits(String text, int digits) {
    int point = text.indexOf('.');
    for (int at = point + 1;
        point >= 0 && at < text.length() && Character.isDigit(text.charAt(at));
        at++) {
      Unfit.unless(at - point <= digits || text.charAt(at) == '0', Unfit.ROUNDED);
    }
  }
}
