package dev.signalbox.sql.lineage;

import dev.signalbox.sql.split.SqlToken;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Normalizes a statement for parsing: removes comments, double-quotes quoted names, and replaces
 * string literals that contain special characters. String syntax differs between dialects, and
 * strings name no tables.
 */
final class SqlText {
  private static final Pattern UNREMARKABLE = Pattern.compile("'[A-Za-z0-9 _.:+-]*'");

  private SqlText() {}

  static String of(List<SqlToken> tokens) {
    StringBuilder text = new StringBuilder();
    int end = 0;
    for (SqlToken token : tokens) {
      // Keep adjacent tokens adjacent: 1.5, a.b, <=, ::.
      if (token.offset() > end) {
        text.append(' ');
      }
      text.append(one(token));
      end = token.offset() + token.text().length();
    }
    return text.toString();
  }

  private static String one(SqlToken token) {
    String text = token.text();
    if (token.type() == SqlToken.Type.STRING) {
      return UNREMARKABLE.matcher(text).matches() ? text : " 's'";
    }
    if (token.type() != SqlToken.Type.NAME) {
      return text;
    }
    String quote = text.substring(text.length() - 1);
    String inner = text.substring(1, text.length() - 1).replace(quote + quote, quote);
    return '"' + inner.replace("\"", "\"\"") + '"';
  }
}
