package dev.signalbox.importers.crontab;

import dev.signalbox.core.job.Bounds;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Turns the command of a crontab line into a script. */
final class CrontabCommand {
  private static final String DEFAULT_SHELL = "/bin/sh";

  private static final String QUOTED =
      "\\\\.|'[^']*+'|\"(?:\\\\.|[^\"\\\\])*+\"|`[^`]*+`|\\$\\([^)]*+\\)";
  private static final Pattern QUOTED_TEXT = Pattern.compile(QUOTED);
  private static final Pattern WORD = Pattern.compile("(?:" + QUOTED + "|[^\\s;&|()])++");
  private static final Pattern COMMENT = Pattern.compile("\\s#.*");
  private static final Pattern BACKGROUND = Pattern.compile("(?<![&|<>])&(?![&>])");
  private static final Pattern DETACHES =
      Pattern.compile(
          "\\b(setsid|disown|daemonize|start-stop-daemon|screen\\s+-\\w*d|tmux\\s+new)"
              + "|/etc/init\\.d/|(?<![&>])&\\s*+\\)|\\s&\\s*+['\"]");

  private CrontabCommand() {}

  /** Removes what a daemon of the Vixie family interprets itself: options and escapes of %. */
  static String unescape(String written, List<String> warnings) {
    // Drop cronie's option -n, which only decides when the output is mailed.
    String text = written.replaceFirst("^-n\\s+", "");
    if (text.startsWith("-")) {
      throw new IllegalArgumentException("the command starts with an unknown cron option");
    }
    StringBuilder command = new StringBuilder();
    boolean escaped = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '%' && !escaped) {
        throw new IllegalArgumentException(
            "cron ends the command at '%' and sends the rest as standard input; write '\\%' for a"
                + " percent sign, pipe the input in, or pass --format supercronic");
      }
      if (c == '%') {
        command.setLength(command.length() - 1);
      }
      command.append(c);
      escaped = c == '\\' && !escaped;
    }
    if (text.contains("\\\\")) {
      warnings.add("\\\\ stays two backslashes, as in cronie; Debian's cron passes only one");
    }
    return command.toString();
  }

  static String script(String command, String shell, List<String> warnings) {
    String interpreter = shell.startsWith("/") ? shell : "/usr/bin/env " + shell;
    String script = (shell.equals(DEFAULT_SHELL) ? "" : "#!" + interpreter + "\n") + command + "\n";
    String unquoted = COMMENT.matcher(QUOTED_TEXT.matcher(command).replaceAll("_")).replaceAll("");
    boolean background = BACKGROUND.matcher(unquoted).find();
    if (DETACHES.matcher(command).find()) {
      warnings.add(
          "the command may leave a process running, which is killed when the task ends; run it in"
              + " the foreground, or as a service");
    } else if (background) {
      warnings.add(
          "the script waits for the background process but ignores its exit code; remove the &"
              + " to have failures reported");
    }
    // In dash, the /bin/sh of Debian, "command &>file" also starts a background process.
    boolean redirects = unquoted.contains("&>") && !shell.matches(".*(bash|zsh)");
    return background || redirects ? script + "code=$?\nwait\nexit \"$code\"\n" : script;
  }

  /** Derives a job name from the program's. Skips assignments, which may hold passwords. */
  static String name(String command) {
    String program =
        WORD.matcher(command)
            .results()
            .map(MatchResult::group)
            .filter(word -> !word.contains("=") && !word.matches("export|(/usr/bin/)?env"))
            .findFirst()
            .orElse("");
    String base = program.substring(program.lastIndexOf('/') + 1);
    String plain = base.replaceAll("[^A-Za-z0-9_.-]", "").replaceAll("\\.[a-z]{1,4}$", "");
    return Bounds.isName(plain) ? plain : "job";
  }
}
