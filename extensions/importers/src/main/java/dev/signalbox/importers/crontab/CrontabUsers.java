package dev.signalbox.importers.crontab;

import dev.signalbox.importers.crontab.Crontab.Format;
import dev.signalbox.importers.crontab.Crontab.Machine;
import dev.signalbox.jobfile.yaml.Problems;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides whether the first word after a schedule is a user or a program. */
final class CrontabUsers {
  private static final Pattern USER = Pattern.compile("([A-Za-z_][\\w.-]*+)\\s++(\\S)");

  /** The column headings in the /etc/crontab of Debian and Red Hat. */
  private static final Pattern HEADING =
      Pattern.compile("(?i)#.*(\\bdow|\\*)\\s++user(-?name)?\\s++command");

  private static final Set<String> COMMON_USERS = Set.of("root", "www-data", "nobody");
  private static final Set<String> SHELL_WORDS =
      Set.of(
          "case", "cd", "command", "echo", "eval", "exec", "export", "for", "if", "printf", "set",
          "source", "test", "time", "trap", "ulimit", "umask", "unset", "until", "while");

  private final Machine machine;
  private final Format format;
  private boolean hasHeading;
  private boolean hasLineWithUser;
  private boolean hasLineWithoutUser;

  CrontabUsers(Machine machine, Format format) {
    this.machine = machine;
    this.format = format;
  }

  void observeComment(String comment) {
    hasHeading |= HEADING.matcher(comment).lookingAt();
  }

  void observe(CrontabEntry entry) {
    Matcher first = USER.matcher(entry.rest());
    boolean mayHaveUser = first.lookingAt();
    hasLineWithoutUser |= !mayHaveUser;
    hasLineWithUser |= mayHaveUser && isUser(first.group(1)) && !isProgram(first.group(1));
  }

  /** The user of a line. Call it after all lines were observed. */
  Optional<String> user(CrontabEntry entry, List<String> warnings) {
    Matcher first = USER.matcher(entry.rest());
    if (!first.lookingAt()) {
      if (format == Format.SYSTEM) {
        throw new IllegalArgumentException("expected a user and a command after the schedule");
      }
      return Optional.empty();
    }
    String word = first.group(1);
    if (format != Format.AUTO || !entry.isVixie()) {
      return format == Format.SYSTEM ? Optional.of(word) : Optional.empty();
    }
    if (first.group(2).matches("[<>|&;]|-") && !isUser(word)) {
      return Optional.empty();
    }
    if (isProgram(word) && !isUser(word)) {
      return Optional.empty();
    }
    // Names such as backup and mail are both users and programs, so consult the other lines.
    if (hasHeading || COMMON_USERS.contains(word) || (hasLineWithUser && !hasLineWithoutUser)) {
      return Optional.of(word);
    }
    if (!first.group(2).equals("-")) {
      warnings.add(
          Problems.quote(word)
              + " was read as a program; if it is a user, import again with --format system");
    }
    return Optional.empty();
  }

  private boolean isUser(String word) {
    return COMMON_USERS.contains(word) || machine.homes().containsKey(word);
  }

  private boolean isProgram(String word) {
    return SHELL_WORDS.contains(word) || machine.hasProgram().test(word);
  }
}
