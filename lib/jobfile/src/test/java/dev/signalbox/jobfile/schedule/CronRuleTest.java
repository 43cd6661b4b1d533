package dev.signalbox.jobfile.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CronRuleTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  private static List<String> after(String rule, String from, ZoneId zone, int count) {
    List<String> times = new ArrayList<>();
    Optional<Instant> time = CronRule.parse(rule).after(Instant.parse(from), zone);
    while (time.isPresent() && times.size() < count) {
      times.add(time.get().toString());
      time = CronRule.parse(rule).after(time.get(), zone);
    }
    return times;
  }

  /** Compares with another cron library, in a zone without clock changes. */
  @Test
  void agreesWithAnotherCronLibrary() {
    CronParser parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(7);
    for (int n = 0; n < 300; n++) {
      String rule =
          String.join(
              " ",
              field(random, 0, 59),
              field(random, 0, 23),
              random.nextInt(3) == 0 ? Integer.toString(1 + random.nextInt(28)) : "*",
              field(random, 1, 12),
              random.nextInt(3) == 0 ? Integer.toString(random.nextInt(7)) : "*");
      ExecutionTime other = ExecutionTime.forCron(parser.parse(rule));
      ZonedDateTime time =
          Instant.parse("2026-01-01T00:00:00Z")
              .plusSeconds(random.nextInt(60 * 24 * 3_600))
              .atZone(ZoneOffset.UTC);
      CronRule ours = CronRule.parse(rule);
      for (int tick = 0; tick < 5; tick++) {
        ZonedDateTime next = other.nextExecution(time).orElseThrow();
        assertThat(ours.after(time.toInstant(), ZoneOffset.UTC))
            .as("%s after %s", rule, time)
            .contains(next.toInstant());
        assertThat(ours.before(next.toInstant().plusMillis(1), ZoneOffset.UTC))
            .contains(next.toInstant());
        time = next;
      }
    }
  }

  private static String field(RandomGenerator random, int first, int last) {
    int from = first + random.nextInt(last - first);
    int to = from + random.nextInt(last - from + 1);
    return switch (random.nextInt(5)) {
      case 0 -> Integer.toString(from);
      case 1 -> from + "-" + to;
      case 2 -> from + "-" + to + "/" + (1 + random.nextInt(5));
      case 3 -> from + "," + last;
      default -> "*";
    };
  }

  @ParameterizedTest
  @CsvSource({
    "0 0 * * MON#2, 2026-01-12T00:00:00Z, 2026-02-09T00:00:00Z",
    "0 0 * * 5L, 2026-01-30T00:00:00Z, 2026-02-27T00:00:00Z",
    "0 0 * * fri-sun, 2026-01-02T00:00:00Z, 2026-01-03T00:00:00Z",
    "0 0 */2 * MON, 2026-01-05T00:00:00Z, 2026-01-19T00:00:00Z",
    "0 0 29 2 MON#5, 2027-02-01T00:00:00Z, ''",
    "30 12 31 * *, 2026-01-31T12:30:00Z, 2026-03-31T12:30:00Z",
  })
  void daysCountByMonthAndWeek(String rule, String first, String second) {
    if (second.isEmpty()) {
      assertThat(after(rule, "2026-01-01T00:00:00Z", ZoneOffset.UTC, 1))
          .containsExactly("2028-02-29T00:00:00Z");
    } else {
      assertThat(after(rule, "2026-01-01T00:00:00Z", ZoneOffset.UTC, 2))
          .containsExactly(first, second);
    }
  }

  /** A schedule evaluated during the repeated DST hour must not appear to have ended. */
  @Test
  void duringARepeatedHourTheNextRunIsTomorrow() {
    assertThat(after("* 2 * * *", "2026-10-25T01:10:00Z", BERLIN, 1))
        .containsExactly("2026-10-26T01:00:00Z");
    assertThat(CronRule.parse("40 2 * * *").before(Instant.parse("2026-10-25T01:10:00Z"), BERLIN))
        .contains(Instant.parse("2026-10-25T00:40:00Z"));
  }

  @Test
  void aRuleForEveryHourFollowsClocksThatAreSetByHalfAnHour() {
    // On 4 October 2026 Lord Howe Island goes from 02:00 to 02:30.
    assertThat(after("0 * * * *", "2026-10-03T14:00:00Z", ZoneId.of("Australia/Lord_Howe"), 3))
        .containsExactly("2026-10-03T14:30:00Z", "2026-10-03T16:00:00Z", "2026-10-03T17:00:00Z");
  }

  /** Searching backward from the next time must give the starting time, or a match in between. */
  @Test
  void lookingBackFindsWhatLookingAheadHasFound() {
    for (String rule : List.of("30 2 * * *", "*/20 * * * *", "*/20 1-3 * * *", "0 0 * * SUN")) {
      CronRule read = CronRule.parse(rule);
      Instant time = Instant.parse("2026-01-01T00:00:00Z");
      while (time.isBefore(Instant.parse("2026-12-31T00:00:00Z"))) {
        Instant next = read.after(time, BERLIN).orElseThrow();
        Instant after = read.after(next, BERLIN).orElseThrow();
        assertThat(read.before(after, BERLIN)).as("%s before %s", rule, after).contains(next);
        assertThat(Duration.between(next, after)).isPositive();
        time = next;
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          61 * * * *   | minute "61" is not a number from 0 to 59
          0 24 * * *   | hour "24" is not a number from 0 to 23
          0 0 0 * *    | day of the month "0" is not a number from 1 to 31
          0 0 * XYZ *  | month "XYZ" is not a number from 1 to 12
          5-1 * * * *  | minute 5-1 ends before it begins
          */0 * * * *  | minute "0" is not a number from 1 to 59
          0 0 * * 1#6  | "#6" is invalid: the weekday's occurrence in the month must be 1 to 5
          @dayly       | unknown macro @dayly
          0 3 * *      | it has 4 fields, not 5 or 6
          """)
  void reportsInvalidRules(String rule, String why) {
    assertThatThrownBy(() -> CronRule.parse(rule)).hasMessage(why);
  }
}
