package dev.signalbox.wire.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.core.text.Spans;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Factory methods and text formatting for the results of {@code signalbox doctor}. */
public final class Checks {
  public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);
  public static final Duration TIMEOUT_MIN = Duration.ofSeconds(1);
  public static final Duration TIMEOUT_MAX = Duration.ofMinutes(2);

  /** Prefixes the output line in which the server program passes a Base64 result to the CLI. */
  public static final String RESULT_PREFIX = "diagnosis=";

  private static final int LISTED_MAX = 5;

  private Checks() {}

  public static Check ok(String name, String summary) {
    return of(Check.Status.OK, name, summary, "");
  }

  public static Check warning(String name, String summary, String advice) {
    return of(Check.Status.WARNING, name, summary, advice);
  }

  public static Check failed(String name, String summary, String advice) {
    return of(Check.Status.FAILED, name, summary, advice);
  }

  public static Check unknown(String name, String summary, String advice) {
    return of(Check.Status.UNKNOWN, name, summary, advice);
  }

  public static Check of(Check.Status status, String name, String summary, String advice) {
    return Check.newBuilder()
        .setStatus(status)
        .setName(name)
        .setSummary(summary.strip().replaceAll("\\s*\\R\\s*", " "))
        .setAdvice(advice)
        .build();
  }

  public static Check on(String node, Check check) {
    return check.toBuilder().setNode(node).build();
  }

  /** Attributes checks to the given server or worker, unless they already name one. */
  public static List<Check> on(String node, List<Check> checks) {
    return checks.stream().map(each -> each.getNode().isEmpty() ? on(node, each) : each).toList();
  }

  /** A duration, rounded down to a unit that suits its length. */
  public static String span(long ms) {
    long unitMs;
    if (ms >= Duration.ofDays(2).toMillis()) {
      return Duration.ofMillis(ms).toDays() + " days";
    } else if (ms >= Duration.ofHours(3).toMillis()) {
      unitMs = 3_600_000;
    } else if (ms >= Duration.ofMinutes(2).toMillis()) {
      unitMs = 60_000;
    } else {
      unitMs = ms >= 1_000 ? 1_000 : 1;
    }
    return Spans.text(Math.max(1, ms / unitMs * unitMs));
  }

  public static String bytes(long count) {
    if (count >= 1L << 30) {
      return String.format(Locale.ROOT, "%.1f GiB", count / (double) (1L << 30));
    }
    if (count < 1L << 10) {
      return count + " B";
    }
    boolean small = count < 1L << 20;
    return String.format(Locale.ROOT, "%.1f", count / (double) (small ? 1L << 10 : 1L << 20))
            .replace(".0", "")
        + (small ? " KiB" : " MiB");
  }

  /** A number with its noun, such as "1 voter" or "3 voters". */
  public static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /** The first few items, and the number of the others. */
  public static String some(Collection<String> items) {
    return items.stream().limit(LISTED_MAX).collect(Collectors.joining(", "))
        + (items.size() > LISTED_MAX ? " and " + (items.size() - LISTED_MAX) + " more" : "");
  }
}
