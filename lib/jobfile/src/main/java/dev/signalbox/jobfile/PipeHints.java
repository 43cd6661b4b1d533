package dev.signalbox.jobfile;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Shells;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Warns of a condition whose pipe has a reader that exits early. SIGPIPE then ends the writer, and
 * with pipefail the condition is false. Outside a condition, the task fails with advice instead.
 */
final class PipeHints {
  private static final Pattern PIPEFAIL =
      Pattern.compile("(?m)^[^#\n]*?\\s([-+])\\w*o +pipefail\\b");
  private static final Pattern IGNORED =
      Pattern.compile("(?sm)\\\\\n|(?<!<)<<-? *['\"\\\\]?([A-Za-z_]\\w*+).*?(?:^\\s*\\1$|\\z)");

  /** A comment, an operator, or a word with its quotes and command substitutions. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "#.*|&&|\\|\\||\\|&?\\s*|[;\n()]|(?:'[^']*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|\\$\\((?:[^()]++|\\([^()]*+\\))*+\\)|\\\\.|&(?!&)|[^\\s;|()&'\"])++");

  private static final Set<String> OPENS = Set.of("if", "elif", "while", "until");
  private static final Set<String> CLOSES = Set.of("then", "do");
  private static final Pattern PREFIX = Pattern.compile("(?s)[!{]|else|sudo|\\w+=.*");
  private static final Pattern ALLOWS_FAILURE = Pattern.compile("\\s*(true\\b|:|.*\\b141\\b)");
  private static final Pattern QUOTED = Pattern.compile("'[^']*+'|\"[^\"]*+\"| -e \\S+");
  private static final Pattern GREP =
      Pattern.compile(
          "(?s)(\\S*/)?([efz]?grep|rg)( .*)? (-[a-zA-Z&&[^ef]]*[qlm]|--(quiet|silent|max-count|files-with-matches))");
  private static final Pattern OTHER_READER =
      Pattern.compile(
          "(?s)(\\S*/)?(head\\b|sed .*[\\d/;{] ?q['\";} ]|[gm]?awk (?!.*END).*\\bexit\\b)");

  /** Commands whose output fits into a pipe, and groups, which may allow the failure. */
  private static final Pattern SAFE_WRITER =
      Pattern.compile("(echo|printf|head|tail|wc|date|uname|hostname|id|whoami|pwd)\\b|}|$");

  private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)");

  private PipeHints() {}

  static Optional<String> of(TaskSpec task) {
    if (!(task.action() instanceof Action.Script(String text)) || !Shells.isShellScript(text)) {
      return Optional.empty();
    }
    List<String> signs = PIPEFAIL.matcher(text).results().map(each -> each.group(1)).toList();
    return (signs.contains("+") || (signs.isEmpty() && !task.get(TaskOption.STOP_ON_ERROR)))
        ? Optional.empty()
        : inConditions(IGNORED.matcher(text).replaceAll(" ") + "\n");
  }

  private static Optional<String> inConditions(String script) {
    List<String> words = new ArrayList<>();
    String writer = "";
    Optional<String> hint = Optional.empty();
    boolean inCondition = false;
    for (Matcher token = TOKEN.matcher(script); token.find(); ) {
      String text = token.group();
      if (text.equals("&&") || "|;\n()".indexOf(text.charAt(0)) >= 0) {
        String command = String.join(" ", words);
        words.clear();
        if (hint.isEmpty() && mayWriteMuch(writer, script)) {
          hint = ofReader(command);
        }
        boolean isPipe = text.startsWith("|") && !text.equals("||");
        writer = isPipe ? command : "";
        if (hint.isPresent() && !isPipe) {
          Matcher next = ALLOWS_FAILURE.matcher(script).region(token.end(), script.length());
          if (inCondition || text.equals("&&") || (text.equals("||") && !next.lookingAt())) {
            return hint;
          }
          hint = Optional.empty();
        }
      } else if (words.isEmpty() && (OPENS.contains(text) || CLOSES.contains(text))) {
        inCondition = OPENS.contains(text);
      } else if (!text.startsWith("#") && !(words.isEmpty() && PREFIX.matcher(text).matches())) {
        words.add(text);
      }
    }
    return Optional.empty();
  }

  /** Even {@code echo} does, if it repeats the output of a command. */
  private static boolean mayWriteMuch(String command, String script) {
    return !SAFE_WRITER.matcher(command).lookingAt()
        || command.contains("$(")
        || VARIABLE
            .matcher(command)
            .results()
            .map(name -> name.group(1) + "=")
            .anyMatch(set -> script.contains(set + "$(") || script.contains(set + "\"$("));
  }

  private static Optional<String> ofReader(String command) {
    boolean isGrep = GREP.matcher(QUOTED.matcher(command).replaceAll("")).lookingAt();
    if (!isGrep && !OTHER_READER.matcher(command + " ").lookingAt()) {
      return Optional.empty();
    }
    return Optional.of(
        "%s closes its pipe early, so with pipefail the condition can be false after a match; write %s"
            .formatted(
                command.split(" ", 2)[0],
                isGrep
                    ? "COMMAND | grep WORD >/dev/null, without -q, -l or -m"
                    : "{ COMMAND || [ $? = 141 ]; } before the pipe"));
  }
}
