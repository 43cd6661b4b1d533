package dev.signalbox.copy.task;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A value and its kind, read with the database's own driver, independently of the code under test.
 *
 * @param text for a date or an instant, ISO 8601 or seconds since 1970; for bytes, hexadecimal
 */
record Datum(Meaning meaning, String text) {
  enum Meaning {
    NUMBER,
    FLOAT,
    DOUBLE,
    TEXT,
    /** Text whose spaces at the end are padding. */
    PADDED,
    BYTES,
    BITS,
    LOCAL,
    INSTANT,
    TIME,
    INTERVAL,
    UUID,
    JSON
  }

  /**
   * The documented zones in which a copy turns an instant into a local time, and back.
   *
   * @param shown UTC, or the zone of a MySQL source
   * @param target the zone of the target's server
   */
  record Zones(ZoneId shown, ZoneId target) {}

  private static final ObjectMapper JSON =
      new ObjectMapper()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  private static final Pattern PERIOD =
      Pattern.compile("P(?:(-?\\d+)Y)?(?:(-?\\d+)M)?(?:(-?\\d+)D)?(T.*)?");

  boolean isStoredAs(Datum stored, Zones zones) {
    try {
      boolean takesStored = stored.meaning == Meaning.JSON || stored.meaning == Meaning.BITS;
      Meaning common = (isText() || (isNumber() && takesStored)) ? stored.meaning : meaning;
      // Accept identical non-numeric text without parsing it, because SQLite stores even invalid
      // text in a date or JSON column.
      if (!isNumber()
          && meaning != Meaning.BYTES
          && meaning != Meaning.BITS
          && !stored.isNumber()
          && stored.meaning != Meaning.BYTES
          && !text.matches("-?\\d+(\\.\\d+)?")
          && text.equals(stored.text)) {
        return true;
      }
      return switch (common) {
        case TEXT, PADDED ->
            (meaning == Meaning.PADDED || stored.meaning == Meaning.PADDED)
                ? text.replaceFirst(" +\\z", "").equals(stored.text.replaceFirst(" +\\z", ""))
                : text.equals(stored.text);
        case NUMBER, FLOAT, DOUBLE -> !Collections.disjoint(numbers(), stored.numbers());
        case BITS -> sameBits(stored);
        case BYTES -> hex(stored).equalsIgnoreCase(stored.hex(this));
        case LOCAL, INSTANT -> sameTime(stored, zones);
        case TIME -> time(stored).equals(stored.time(this));
        case INTERVAL -> interval().equals(stored.interval());
        case UUID -> uuid().equals(stored.uuid());
        case JSON -> json().equals((a, b) -> sameLeaf(a, b) ? 0 : 1, stored.json());
      };
    } catch (RuntimeException | IOException e) {
      return false;
    }
  }

  private boolean isText() {
    return meaning == Meaning.TEXT || meaning == Meaning.PADDED;
  }

  private boolean isNumber() {
    return meaning == Meaning.NUMBER || meaning == Meaning.FLOAT || meaning == Meaning.DOUBLE;
  }

  /**
   * The numbers that this value may equal. A float matches both its shortest text and its exact
   * value.
   */
  private Set<String> numbers() {
    String word = text.strip().toLowerCase(Locale.ROOT).replace("infinity", "inf");
    if (word.matches("-?inf|nan")) {
      return Set.of(word);
    }
    if (meaning == Meaning.BITS) {
      return Set.of(new BigInteger(word, 2).toString(), word);
    }
    BigDecimal number =
        new BigDecimal(word.replaceFirst("^t(rue)?$", "1").replaceFirst("^f(alse)?$", "0"));
    List<BigDecimal> readings =
        switch (meaning) {
          case FLOAT ->
              List.of(
                  new BigDecimal(Float.toString(number.floatValue())),
                  new BigDecimal(number.floatValue()));
          case DOUBLE ->
              List.of(
                  BigDecimal.valueOf(number.doubleValue()), new BigDecimal(number.doubleValue()));
          default -> List.of(number);
        };
    return readings.stream()
        .map(each -> each.stripTrailingZeros().toPlainString())
        .collect(Collectors.toSet());
  }

  private boolean sameBits(Datum stored) {
    if (meaning == Meaning.BITS && !stored.isNumber()) {
      return text.equals(stored.text.stripTrailing());
    }
    return meaning == Meaning.BITS
        ? stored.numbers().contains(new BigInteger(text, 2).toString())
        : (text.equals(stored.text)
            || numbers().contains(new BigInteger(stored.text, 2).toString()));
  }

  private String hex(Datum other) {
    if (meaning == Meaning.BYTES) {
      return other.meaning == Meaning.PADDED ? text.replaceFirst("(20)+$", "") : text;
    }
    String own = meaning == Meaning.PADDED ? text.replaceFirst(" +\\z", "") : text;
    return HexFormat.of().formatHex(own.getBytes(StandardCharsets.UTF_8));
  }

  private boolean sameTime(Datum stored, Zones zones) {
    if (text.toLowerCase(Locale.ROOT).endsWith("infinity") || text.startsWith("0000-00")) {
      return stored
          .text
          .toLowerCase(Locale.ROOT)
          .startsWith(text.toLowerCase(Locale.ROOT).substring(0, 8));
    }
    Object from = moment();
    Object to = stored.moment();
    if (from instanceof Instant instant && to instanceof LocalDateTime local) {
      ZoneId zone = meaning == Meaning.INSTANT ? zones.shown : ZoneOffset.UTC;
      return LocalDateTime.ofInstant(instant, zone).equals(local);
    }
    if (from instanceof LocalDateTime local && to instanceof Instant instant) {
      return LocalDateTime.ofInstant(instant, zones.target).equals(local);
    }
    return from.equals(to);
  }

  private Object moment() {
    if (!isText() && text.matches("-?[\\d.]+")) {
      BigDecimal seconds = new BigDecimal(text);
      Instant instant =
          Instant.ofEpochSecond(
              seconds.longValue(),
              seconds.remainder(BigDecimal.ONE).movePointRight(9).longValueExact());
      return meaning == Meaning.INSTANT
          ? instant
          : LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
    }
    String iso = text.strip().replace(' ', 'T').replaceFirst("^(\\d{5})", "+$1");
    if (!iso.contains("T")) {
      return LocalDate.parse(iso).atStartOfDay();
    }
    return iso.matches(".*T.*[-+Z].*")
        ? OffsetDateTime.parse(iso).toInstant()
        : LocalDateTime.parse(iso);
  }

  /** Normalizes a time to seconds, plus the offset if both values have one. */
  private String time(Datum other) {
    if (meaning == Meaning.INTERVAL || other.meaning == Meaning.INTERVAL) {
      return interval();
    }
    Matcher parts = Pattern.compile("(-?[\\d:.]+)(.*)").matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(text);
    }
    boolean zoned =
        !parts.group(2).isEmpty() && (meaning == Meaning.TIME && other.text.matches(".+[-+Z].*"));
    boolean given = !parts.group(2).isEmpty() && isText();
    return seconds(parts.group(1)) + ((zoned || given) ? " " + ZoneOffset.of(parts.group(2)) : "");
  }

  private static String seconds(String time) {
    String[] fields = (time.replace("-", "") + ":0").split(":", -1);
    BigDecimal seconds =
        new BigDecimal(fields[2])
            .add(
                BigDecimal.valueOf(
                    3600 * Long.parseLong(fields[0]) + 60 * Long.parseLong(fields[1])));
    return (time.startsWith("-") ? seconds.negate() : seconds).stripTrailingZeros().toPlainString();
  }

  /** Normalizes an interval to months, days and seconds. */
  private String interval() {
    if (meaning == Meaning.INTERVAL) {
      String[] fields = text.split(" ", -1);
      return fields[0]
          + " "
          + fields[1]
          + " "
          + new BigDecimal(fields[2]).stripTrailingZeros().toPlainString();
    }
    Matcher iso = PERIOD.matcher(text.strip());
    if (!iso.matches()) {
      return "0 0 " + seconds(text.strip());
    }
    int[] date =
        IntStream.rangeClosed(1, 3)
            .map(i -> iso.group(i) == null ? 0 : Integer.parseInt(iso.group(i)))
            .toArray();
    Duration time = iso.group(4) == null ? Duration.ZERO : Duration.parse("P" + iso.group(4));
    BigDecimal seconds = BigDecimal.valueOf(time.toNanos(), 9);
    return (12 * date[0] + date[1])
        + " "
        + date[2]
        + " "
        + seconds.stripTrailingZeros().toPlainString();
  }

  private String uuid() {
    return text.strip().replace("-", "").toLowerCase(Locale.ROOT);
  }

  private JsonNode json() throws IOException {
    return JSON.readTree(
        text.replaceFirst("(?i)^(-?)inf(inity)?$", "\"$1Infinity\"")
            .replaceFirst("(?i)^nan$", "\"NaN\""));
  }

  /**
   * Compares two JSON scalars. A number equals its text, because a copy may convert list elements
   * between the two.
   */
  private static boolean sameLeaf(JsonNode a, JsonNode b) {
    if (a.isNumber() && b.isNumber()) {
      return a.decimalValue().compareTo(b.decimalValue()) == 0;
    }
    return a.isNull() == b.isNull()
        && a.asText()
            .replace("true", "1")
            .replace("false", "0")
            .equals(b.asText().replace("true", "1").replace("false", "0"));
  }
}
