package dev.signalbox.importers.crontab;

import dev.signalbox.importers.crontab.Crontab.Format;
import dev.signalbox.jobfile.schedule.CronSyntax;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A job line of a crontab, split into its schedule and the rest.
 *
 * @param rule five fields, six with seconds first, or a name that starts with {@code @}
 * @param rest the command, preceded by the user in a system crontab
 * @param format the implementation whose syntax the line has; {@code AUTO} if it is plain cron's
 */
record CrontabEntry(String rule, String rest, Format format) {
  private static final Pattern WORD = Pattern.compile("\\S+");
  private static final Pattern YEAR = Pattern.compile("[*?]|(\\*/|(19|20)\\d\\d)[\\d,/-]*");

  /** A word that is a schedule field and cannot be the start of a command. */
  private static final Pattern FIELD =
      Pattern.compile("[\\d*?][\\d*?,/#L-]*|(SUN|MON|TUE|WED|THU|FRI|SAT)([-,#][A-Z\\d,#-]+|L)?");

  private static final int FIELDS_MAX = 7;

  /** Throws {@link IllegalArgumentException} with the reason if this is not a job line. */
  static CrontabEntry parse(String line, Format format) {
    List<String> words = new ArrayList<>();
    List<Integer> starts = new ArrayList<>();
    Matcher word = WORD.matcher(line);
    while (words.size() <= FIELDS_MAX && word.find()) {
      words.add(word.group());
      starts.add(word.start());
    }
    int count = fieldCount(words, format);
    if (words.size() <= count) {
      throw new IllegalArgumentException("expected NAME=VALUE, or a schedule and a command");
    }
    List<String> fields = words.subList(0, count);
    String rest = line.substring(starts.get(count));
    if (count <= 5) {
      boolean isRobfig = fields.getFirst().equals("@every");
      return new CrontabEntry(String.join(" ", fields), rest, isRobfig ? Format.ROBFIG : format);
    }
    if (format == Format.USER || format == Format.SYSTEM) {
      throw new IllegalArgumentException("the schedule has " + count + " fields, but cron has 5");
    }
    if (count == 6 && startsWithSeconds(fields, format)) {
      return new CrontabEntry(String.join(" ", fields), rest, Format.ROBFIG);
    }
    if (!fields.getLast().matches("[*?]")) {
      throw new IllegalArgumentException(
          "a year field is not supported; replace it with *, then add \"start\" and \"end\" to the"
              + " job's schedule");
    }
    return new CrontabEntry(
        String.join(" ", fields.subList(0, count - 1)), rest, Format.SUPERCRONIC);
  }

  private static int fieldCount(List<String> words, Format format) {
    if (!words.isEmpty() && words.getFirst().startsWith("@")) {
      return words.getFirst().equals("@every") ? 2 : 1;
    }
    if (words.size() > 6 && YEAR.matcher(words.get(6)).matches() && isWeekday(words.get(5))) {
      return 7;
    }
    boolean hasSixth =
        words.size() > 5
            && (FIELD.matcher(words.get(5)).matches()
                || (format == Format.ROBFIG && isWeekday(words.get(5))));
    return hasSixth ? 6 : 5;
  }

  private static boolean isWeekday(String word) {
    return isRule("* * * * " + word);
  }

  /** Of six fields, robfig/cron takes the first for seconds and supercronic the last for years. */
  private static boolean startsWithSeconds(List<String> fields, Format format) {
    if (format != Format.AUTO) {
      return format == Format.ROBFIG;
    }
    boolean years =
        YEAR.matcher(fields.getLast()).matches() && isRule(String.join(" ", fields.subList(0, 5)));
    if (years && isRule(String.join(" ", fields))) {
      throw new IllegalArgumentException(
          "six fields are ambiguous; pass --format robfig if the first is seconds, or --format"
              + " supercronic if the last is the year");
    }
    return !years;
  }

  private static boolean isRule(String rule) {
    try {
      CronSyntax.normalize(rule, "");
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Whether a daemon of the Vixie family, such as Debian's cron or cronie, runs the line. */
  boolean isVixie() {
    return format != Format.SUPERCRONIC && format != Format.ROBFIG;
  }
}
