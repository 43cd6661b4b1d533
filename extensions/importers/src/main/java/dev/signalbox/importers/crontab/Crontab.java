package dev.signalbox.importers.crontab;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.text.Spans;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.schedule.CronSyntax;
import dev.signalbox.jobfile.schedule.GoDuration;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.TextEncoding;
import dev.signalbox.jobfile.yaml.YamlStyle;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts a crontab to job files. Each line keeps its meaning or is reported. */
public final class Crontab {
  private static final Pattern VARIABLE =
      Pattern.compile("([A-Za-z_][A-Za-z0-9_]*+)\\s*+=\\s*+(.*)", Pattern.DOTALL);

  /** robfig/cron's time zone for a single line. */
  private static final Pattern ZONE_PREFIX =
      Pattern.compile("(?:CRON_)?TZ=([^\\s\"']++)\\s++(?=[\\d*?@])");

  /** Variables that configure cron itself. A command gets one only if it mentions the name. */
  private static final Set<String> DAEMON_VARIABLES =
      Set.of("MAILTO", "MAILFROM", "CRON_TZ", "RANDOM_DELAY");

  public enum Format {
    /** Detected from the content. */
    AUTO,
    /** A user's crontab of Debian's cron or cronie. */
    USER,
    /** {@code /etc/crontab} or a file in {@code /etc/cron.d}, with a user column. */
    SYSTEM,
    SUPERCRONIC,
    /** Schedules in the syntax of robfig/cron, with optional seconds. */
    ROBFIG
  }

  /**
   * The machine that the crontab is from.
   *
   * @param home the home directory of the crontab's owner
   * @param homes the home directories of all users, by name
   * @param hasProgram whether a name is found on the {@code PATH}
   */
  public record Machine(
      String zone, String home, Map<String, String> homes, Predicate<String> hasProgram) {}

  /** A job file that is still to be written, and the line that it is from. */
  public record JobText(String name, String text, int line) {}

  /**
   * The result. Each message starts with its line number.
   *
   * @param problems lines that were not imported
   * @param warnings lines that were imported, but may behave differently
   */
  public record Imported(List<JobText> jobs, List<String> problems, List<String> warnings) {}

  private final Machine machine;
  private final Format format;
  private final CrontabUsers users;
  private final Map<String, String> variables = new LinkedHashMap<>();
  private final Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
  private final Set<Integer> latin1Lines = new TreeSet<>();
  private final List<JobText> jobs = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  private Crontab(Machine machine, Format format) {
    this.machine = machine;
    this.format = format;
    this.users = new CrontabUsers(machine, format);
  }

  /** Reads a crontab in UTF-8, UTF-16, UTF-32 or Latin-1. */
  public static Imported read(byte[] content, Format format, Machine machine) {
    Crontab crontab = new Crontab(machine, format);
    SortedMap<Integer, String> lines = crontab.activeLines(content);
    Set<Format> seen = new TreeSet<>();
    for (String line : lines.values()) {
      crontab.preview(line).ifPresent(seen::add);
    }
    if (format == Format.AUTO && seen.contains(Format.SUPERCRONIC)) {
      return read(content, Format.SUPERCRONIC, machine);
    }
    lines.forEach(crontab::line);
    return new Imported(
        List.copyOf(crontab.jobs), List.copyOf(crontab.problems), List.copyOf(crontab.warnings));
  }

  /** Decodes each line separately, because one crontab may mix UTF-8 and Latin-1 lines. */
  private SortedMap<Integer, String> activeLines(byte[] content) {
    SortedMap<Integer, String> lines = new TreeMap<>();
    int number = 0;
    for (String latin1 :
        new String(TextEncoding.toUtf8(content), StandardCharsets.ISO_8859_1).lines().toList()) {
      number++;
      Optional<String> utf8 =
          TextEncoding.decode(latin1.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
      if (utf8.isEmpty()) {
        latin1Lines.add(number);
      }
      String line = utf8.orElse(latin1).strip();
      if (line.startsWith("#")) {
        users.observeComment(line);
      } else if (!line.isEmpty()) {
        lines.put(number, line);
      }
    }
    return lines;
  }

  /** First pass: collects a line's file-wide settings, and returns the line's format. */
  private Optional<Format> preview(String line) {
    Matcher variable = VARIABLE.matcher(line);
    if (variable.matches()) {
      // supercronic gives all jobs the last value of each variable.
      if (format == Format.SUPERCRONIC && !ZONE_PREFIX.matcher(line).lookingAt()) {
        variables.put(variable.group(1), unquoted(variable.group(2)));
      }
      return Optional.empty();
    }
    try {
      CrontabEntry entry = CrontabEntry.parse(line, format);
      users.observe(entry);
      return Optional.of(entry.format());
    } catch (IllegalArgumentException reportedLater) {
      return Optional.empty();
    }
  }

  private void line(int number, String line) {
    List<String> notes = new ArrayList<>();
    if (latin1Lines.contains(number)) {
      notes.add("the line was converted from Latin-1 to UTF-8; check its file names");
    }
    Matcher zone = ZONE_PREFIX.matcher(line);
    Matcher variable = VARIABLE.matcher(line);
    try {
      if (zone.lookingAt()) {
        job(
            number,
            CrontabEntry.parse(line.substring(zone.end()), Format.ROBFIG),
            zone.group(1),
            notes);
      } else if (variable.matches()) {
        variable(variable.group(1), unquoted(variable.group(2)), notes);
      } else {
        // Drop a leading dash, which in cronie only turns off the line's syslog message.
        CrontabEntry entry = CrontabEntry.parse(line.replaceFirst("^-", ""), format);
        job(number, entry, variables.getOrDefault("CRON_TZ", ""), notes);
      }
      notes.forEach(note -> warnings.add("line " + number + ": " + Problems.printable(note)));
    } catch (IllegalArgumentException e) {
      String reason = Problems.printable(String.valueOf(e.getMessage()));
      problems.add("line " + number + " was not imported: " + reason + Problems.noBreakSpace(line));
    }
  }

  private void variable(String name, String value, List<String> notes) {
    if (format != Format.SUPERCRONIC) {
      variables.put(name, value);
    }
    if (name.equals("CRON_TZ") && !value.isEmpty()) {
      checkZone(value);
    }
    if (name.equals("MAILTO") && !value.isEmpty()) {
      notes.add("output is not mailed; read it with \"signalbox logs\", or add \"alerts\"");
    }
  }

  /** Rejects offsets: cron reads UTC+3 as west of UTC (POSIX style), and Signalbox as east. */
  private static void checkZone(String zone) {
    if (!ZoneId.getAvailableZoneIds().contains(zone)) {
      throw new IllegalArgumentException(
          "unknown time zone " + Problems.quote(zone) + "; use a name such as Europe/Berlin");
    }
  }

  private static String unquoted(String value) {
    boolean quoted =
        value.length() > 1
            && (value.startsWith("\"") || value.startsWith("'"))
            && value.charAt(0) == value.charAt(value.length() - 1);
    return quoted ? value.substring(1, value.length() - 1) : value;
  }

  private void job(int number, CrontabEntry entry, String zone, List<String> notes) {
    Optional<String> user = users.user(entry, notes);
    String written = entry.rest().substring(user.orElse("").length()).strip();
    String command = entry.isVixie() ? CrontabCommand.unescape(written, notes) : written;
    String name = freeName(CrontabCommand.name(command));
    Map<String, Object> job = new LinkedHashMap<>();
    job.put("name", name);
    job.put("schedule", schedule(entry, zone, notes));
    String home = user.map(each -> machine.homes().getOrDefault(each, "/")).orElse(machine.home());
    job.put("workdir", variables.getOrDefault("HOME", home));
    if (user.isPresent()) {
      job.put("runs-on", "user=" + user.get());
      notes.add(
          "the job waits for a worker with the label user=%1$s; start one as %1$s, or remove \"runs-on\""
              .formatted(user.get()));
    }
    Map<String, String> env = new LinkedHashMap<>(variables);
    env.keySet().removeIf(key -> DAEMON_VARIABLES.contains(key) && !command.contains(key));
    if (!env.isEmpty()) {
      job.put("env", env);
    }
    job.put(
        "script",
        CrontabCommand.script(command, variables.getOrDefault("SHELL", "/bin/sh"), notes));
    String text = YamlStyle.dump(job);
    if (JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults(name, "/"))
        instanceof JobFile.Result.Bad bad) {
      throw new IllegalArgumentException(bad.problems().getFirst().message());
    }
    names.add(name);
    StringBuilder comments = new StringBuilder();
    notes.forEach(
        note -> comments.append("# Check: ").append(Problems.printable(note)).append('\n'));
    jobs.add(new JobText(name, comments + text, number));
  }

  private String freeName(String stem) {
    String name = stem;
    for (int n = 2; names.contains(name); n++) {
      name = stem.substring(0, Math.min(stem.length(), Bounds.NAME_CHARS_MAX - 8)) + "-" + n;
    }
    return name;
  }

  private Map<String, String> schedule(CrontabEntry entry, String cronZone, List<String> notes) {
    if (!cronZone.isEmpty()) {
      checkZone(cronZone);
    }
    String zone = cronZone.isEmpty() ? machine.zone() : cronZone;
    Map<String, String> schedule = new LinkedHashMap<>();
    List<String> fields = CronSyntax.fields(entry.rule());
    if (fields.getFirst().equals("@every")) {
      schedule.put("every", Spans.text(GoDuration.everyMs(fields.getLast())));
    } else {
      schedule.put("cron", rule(entry, notes));
    }
    schedule.put("timezone", zone);
    // At a daylight saving change, Vixie cron compensates only for jobs with a fixed minute and
    // hour. Other cron rules just follow the local clock, which "dst: exact" reproduces.
    boolean followsClock =
        entry.isVixie()
            ? fields.stream().limit(2).anyMatch(field -> field.startsWith("*"))
            : schedule.containsKey("cron");
    if (followsClock && !ZoneId.of(zone).getRules().isFixedOffset()) {
      schedule.put("dst", "exact");
    }
    schedule.put("catchup", "none");
    schedule.put("overlap", entry.format() == Format.SUPERCRONIC ? "skip" : "allow");
    String delay = variables.getOrDefault("RANDOM_DELAY", "");
    if (entry.isVixie() && delay.matches("0*[1-9][0-9]{0,3}")) {
      schedule.put("jitter", Integer.parseInt(delay) + "m");
    }
    return schedule;
  }

  private static String rule(CrontabEntry entry, List<String> notes) {
    if (entry.rule().equals("@reboot")) {
      throw new IllegalArgumentException("@reboot has no equivalent; use a systemd service");
    }
    String eitherDay = CronSyntax.withEitherDay(entry.rule(), entry.format() != Format.ROBFIG);
    String rule = entry.isVixie() ? entry.rule() : eitherDay;
    CronSyntax.normalize(rule, "");
    CronSyntax.oversizedStep(rule).ifPresent(notes::add);
    if (entry.format() == Format.SUPERCRONIC
        && CronSyntax.fields(rule).getLast().matches(".*(7/|-7).*")) {
      notes.add(
          "supercronic reads weekday 7 as 0 in ranges and steps, so check the days of this job");
    }
    if (entry.format() == Format.AUTO && !eitherDay.equals(rule.replace('?', '*'))) {
      notes.add(
          "both day fields must match, as in cron; pass --format supercronic or robfig if either"
              + " one is enough");
    }
    return rule;
  }
}
