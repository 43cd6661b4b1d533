package dev.signalbox.sql.lineage;

import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import net.sf.jsqlparser.parser.CCJSqlParser;
import net.sf.jsqlparser.parser.CCJSqlParserUtil;
import net.sf.jsqlparser.parser.Node;
import net.sf.jsqlparser.parser.feature.Feature;
import net.sf.jsqlparser.statement.Statement;

/** Runs JSqlParser with size, depth and time limits, as it is recursive and can be slow. */
final class BoundedParser implements AutoCloseable {
  private static final int CHARS_MAX = 64 * 1024;
  private static final int PARENTHESES_MAX = 30;
  private static final long STATEMENT_MS_MAX = 10_000;
  private static final long STACK_BYTES = 16L * 1024 * 1024;

  record Parsed(Statement statement, Node root) {}

  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          task -> {
            Thread parser = new Thread(null, task, "sql-parser", STACK_BYTES);
            parser.setDaemon(true);
            return parser;
          });

  Optional<Parsed> parse(String sql) {
    if (sql.length() > CHARS_MAX || depth(sql) > PARENTHESES_MAX) {
      return Optional.empty();
    }
    try {
      CCJSqlParser parser = CCJSqlParserUtil.newParser(sql);
      parser.withFeature(Feature.timeOut, STATEMENT_MS_MAX);
      Statement statement = CCJSqlParserUtil.parseStatement(parser, thread);
      Node root = parser.getASTRoot();
      return statement == null || root == null
          ? Optional.empty()
          : Optional.of(new Parsed(statement, root));
    } catch (Exception | StackOverflowError e) {
      // Any failure means that the statement cannot be parsed, which callers handle.
      return Optional.empty();
    }
  }

  private static int depth(String sql) {
    int depth = 0;
    int deepest = 0;
    for (int i = 0; i < sql.length(); i++) {
      char c = sql.charAt(i);
      depth += c == '(' ? 1 : c == ')' ? -1 : 0;
      deepest = Math.max(deepest, depth);
    }
    return deepest;
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
