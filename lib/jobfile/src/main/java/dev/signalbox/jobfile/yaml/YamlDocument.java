package dev.signalbox.jobfile.yaml;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One document of a YAML file, valid on its own, and the number of lines before it. */
public record YamlDocument(String text, int linesBefore) {
  private static final Pattern LINE = Pattern.compile("([^\r\n]*+)(?:\r\n|\r|\n|\\z)");

  /** YAML forbids this line inside any value, so a file can be split without parsing it. */
  private static final Pattern START = Pattern.compile("---(?:[ \t]|$)");

  private static final Pattern END = Pattern.compile("\\.\\.\\.(?:[ \t]|$)");

  private static final Pattern NO_CONTENT =
      Pattern.compile("\ufeff?(?:%.*|(?:---|\\.\\.\\.)?[ \t]*+(?:#.*)?)", Pattern.DOTALL);

  /** Splits a file. The parts add up to the whole text; empty documents join a neighbor. */
  public static List<YamlDocument> split(String file) {
    List<YamlDocument> documents = new ArrayList<>();
    int start = 0;
    int linesBefore = 0;
    // Where the next document starts, once the current one is complete.
    int end = -1;
    int linesBeforeEnd = 0;
    boolean hasContent = false;
    Matcher line = LINE.matcher(file);
    for (int number = 0; line.find(); number++) {
      String text = line.group(1);
      if (hasContent && end < 0 && START.matcher(text).lookingAt()) {
        end = line.start();
        linesBeforeEnd = number;
      } else if (hasContent && end < 0 && END.matcher(text).lookingAt()) {
        end = line.end();
        linesBeforeEnd = number + 1;
        continue;
      }
      if (!NO_CONTENT.matcher(text).matches()) {
        hasContent = true;
        if (end >= 0) {
          documents.add(new YamlDocument(file.substring(start, end), linesBefore));
          start = end;
          linesBefore = linesBeforeEnd;
          end = -1;
        }
      }
    }
    documents.add(new YamlDocument(file.substring(start), linesBefore));
    return documents;
  }
}
