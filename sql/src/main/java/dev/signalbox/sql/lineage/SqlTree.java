package dev.signalbox.sql.lineage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import net.sf.jsqlparser.parser.CCJSqlParserTreeConstants;
import net.sf.jsqlparser.parser.Node;
import net.sf.jsqlparser.parser.Token;

/**
 * The tables that a parsed statement names. It walks the syntax tree, which has a node for every
 * table, because the parser's visitors can miss some.
 */
final class SqlTree {
  private final Set<TableName> reads = new HashSet<>();
  private final Set<TableName> writes = new HashSet<>();

  /** Maps aliases to tables: {@code update o set … from orders o} changes orders. */
  private final Map<String, TableName> aliases = new HashMap<>();

  /** With {@code changes}, the top-level tables are written, as is the target of an INSERT. */
  SqlTree(Node statement, boolean changes) {
    walk(statement, Set.of(), changes);
  }

  Access access() {
    return new Access(
        reads,
        writes.stream()
            .map(name -> aliases.getOrDefault(name.toString(), name))
            .collect(Collectors.toSet()));
  }

  /** {@code outer} has the names that enclosing WITH clauses define, which are not tables. */
  private void walk(Node node, Set<String> outer, boolean changes) {
    Set<String> defined = new HashSet<>(outer);
    for (int i = 0; i < node.jjtGetNumChildren(); i++) {
      Node child = node.jjtGetChild(i);
      switch (child.getId()) {
        case CCJSqlParserTreeConstants.JJTTABLENAME -> {
          TableName name = name(child);
          if (changes) {
            writes.add(name);
          } else if (name.parts().size() > 1 || !defined.contains(name.key())) {
            reads.add(name);
          }
        }
        case CCJSqlParserTreeConstants.JJTWITHITEM -> {
          Token first = child.jjtGetFirstToken();
          boolean recursive = first.image.equalsIgnoreCase("RECURSIVE");
          String own = part(recursive ? first.next : first).toLowerCase(Locale.ROOT);
          Set<String> visible = new HashSet<>(defined);
          if (recursive) {
            visible.add(own);
          }
          walk(child, visible, false);
          // A common table expression is visible to its later siblings and their descendants.
          defined.add(own);
        }
        case CCJSqlParserTreeConstants.JJTPARENTHESEDINSERT,
            CCJSqlParserTreeConstants.JJTPARENTHESEDUPDATE,
            CCJSqlParserTreeConstants.JJTPARENTHESEDDELETE,
            // In SELECT … INTO, a table outside FROM is written.
            CCJSqlParserTreeConstants.JJTPLAINSELECT ->
            walk(child, defined, true);
        case CCJSqlParserTreeConstants.JJTFROMITEM -> {
          alias(child);
          walk(child, defined, false);
        }
        default -> walk(child, defined, false);
      }
    }
  }

  private void alias(Node fromItem) {
    Node table = fromItem.jjtGetNumChildren() == 0 ? fromItem : fromItem.jjtGetChild(0);
    if (table.getId() == CCJSqlParserTreeConstants.JJTTABLENAME) {
      aliases.put(part(fromItem.jjtGetLastToken()), name(table));
    }
  }

  private static TableName name(Node table) {
    List<String> parts = new ArrayList<>();
    Token token = table.jjtGetFirstToken();
    parts.add(part(token));
    while (!token.equals(table.jjtGetLastToken())) {
      token = token.next;
      if (!token.image.equals(".")) {
        parts.add(part(token));
      }
    }
    return new TableName(parts);
  }

  private static String part(Token token) {
    String image = token.image;
    return image.startsWith("\"")
        ? image.substring(1, image.length() - 1).replace("\"\"", "\"")
        : image;
  }
}
