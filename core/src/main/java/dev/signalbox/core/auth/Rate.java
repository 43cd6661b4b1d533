package dev.signalbox.core.auth;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A limit of calls per period, which may all come in one burst. A count of 0 is unlimited. */
public record Rate(int count, Period period) {
  public static final Rate UNLIMITED = new Rate(0, Period.SECOND);
  public static final String FORM = "a rate such as 100/s, 600/m or 50/h, or unlimited";

  private static final Pattern TEXT = Pattern.compile("([1-9][0-9]{0,7})/([smh])");

  /** The unit of a rate. Ordinals are persisted. */
  public enum Period {
    SECOND("s", 1),
    MINUTE("m", 60),
    HOUR("h", 3_600);

    private final String unit;
    private final long seconds;

    Period(String unit, long seconds) {
      this.unit = unit;
      this.seconds = seconds;
    }
  }

  public static Optional<Rate> parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      return text.equals("unlimited") ? Optional.of(UNLIMITED) : Optional.empty();
    }
    return Arrays.stream(Period.values())
        .filter(period -> period.unit.equals(parts.group(2)))
        .findFirst()
        .map(period -> new Rate(Integer.parseInt(parts.group(1)), period));
  }

  public boolean isUnlimited() {
    return count == 0;
  }

  /** The time in which the rate limiter's token bucket gains one token. */
  long intervalNs() {
    return period.seconds * 1_000_000_000 / count;
  }

  public String text() {
    return isUnlimited() ? "unlimited" : count + "/" + period.unit;
  }
}
