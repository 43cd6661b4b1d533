package dev.signalbox.sql.child;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.Items;
import dev.signalbox.core.value.Numbers;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.database.LimitExceeded;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Turns one column into a task output, and records its type where its text would be misread. */
final class OutputColumn {
  private static final Pattern JOINS =
      Pattern.compile("(?i)\\b(string_agg|group_concat|listagg|array_to_string|concat_ws)\\s*\\(");
  private static final Pattern PLAIN_LIST = Pattern.compile("\\S*,\\S*");
  private static final Pattern READS_ROWS = Pattern.compile("(?i)\\b(from|unnest)\\b");
  private static final Pattern AGGREGATES =
      Pattern.compile("(?i)\\b(list|\\w*agg|\\w*group_?array|collect_\\w+)\\s*\\(");
  private static final Pattern GROUPS = Pattern.compile("(?i)\\bgroup\\s+by\\b");
  private static final Pattern BUILDS_ARRAY =
      Pattern.compile("(?i)(?<![\\w\\])\"])\\[|\\b(\\w*array|list_value)\\s*[(\\[]");
  private static final Pattern FIRST_ROW = Pattern.compile("(?i)\\b(limit|top|first)\\s+1\\b");

  /** A column name with this suffix becomes a typed JSON output. */
  private static final String JSON = ":json";

  private final int index;
  private final String name;
  private final String statement;
  private final List<String> items = new ArrayList<>();
  private int chars;
  private boolean array;
  private boolean numeric;
  private boolean typed;

  OutputColumn(int index, String name, String statement) {
    this.index = index;
    this.name = name;
    this.statement = statement;
  }

  /** Makes the output keep its column's type. Several rows are a list. */
  OutputColumn typed() {
    typed = true;
    return this;
  }

  int index() {
    return index;
  }

  String name() {
    return name;
  }

  /** Throws {@link LimitExceeded} if the row's value is binary or exceeds the outputs' limit. */
  void add(List<Value> row) {
    if (typed || name.endsWith(JSON)) {
      add(json(row.get(index)), false);
    } else {
      add(row.get(index));
    }
  }

  private void add(Value value) {
    switch (value) {
      case Value.Null nothing -> add("", false);
      case Value.Bool bool -> add(Boolean.toString(bool.value()), false);
      case Value.Int number -> add(Long.toString(number.value()), true);
      case Value.Real real -> add(plain(real.value()), true);
      case Value.Text text -> add(text.value(), text.kind() == Value.Kind.DECIMAL);
      case Value.Array all -> {
        array = true;
        for (Value element : all.values()) {
          if (element instanceof Value.Array) {
            add(json(element), false);
          } else {
            add(element);
          }
        }
      }
      case Value.Bytes bytes ->
          throw LimitExceeded.ofTaskOutput(name, "is binary; cast it to text");
    }
  }

  private String json(Value value) {
    return switch (value) {
      case Value.Null nothing -> "null";
      case Value.Bool bool -> Boolean.toString(bool.value());
      case Value.Int number -> Long.toString(number.value());
      case Value.Real real ->
          Double.isFinite(real.value())
              ? plain(real.value())
              : JsonArray.quoted(plain(real.value()));
      case Value.Text text ->
          (typed || name.endsWith(JSON))
                  && (text.kind() == Value.Kind.JSON || text.kind() == Value.Kind.DECIMAL)
                  && JsonArray.isJson(text.value())
              ? text.value().replace('\n', ' ').replace('\r', ' ')
              : JsonArray.quoted(text.value());
      case Value.Array all ->
          all.values().stream().map(this::json).collect(Collectors.joining(",", "[", "]"));
      case Value.Bytes bytes ->
          throw LimitExceeded.ofTaskOutput(name, "is binary; cast it to text");
    };
  }

  private void add(String item, boolean isNumeric) {
    numeric = isNumeric;
    chars += item.length() + (items.isEmpty() ? 0 : 1);
    items.add(item);
    if (chars > Outcome.VALUES_BYTES_MAX) {
      throw LimitExceeded.ofTaskOutput(
          name,
          "exceeds the limit of "
              + Outcome.VALUES_BYTES_MAX
              + " bytes for a task's outputs; put large data into a table or a file");
    }
  }

  /** Shells and most programs that read a number do not accept {@code 2.5E7}. */
  private static String plain(double number) {
    String text = Double.toString(number);
    return text.contains("E") ? new BigDecimal(text).stripTrailingZeros().toPlainString() : text;
  }

  /** Replaces the output of this name. Throws {@link LimitExceeded} for a multi-line value. */
  void putInto(Map<String, String> outputs) {
    if (name.endsWith(JSON)) {
      if (items.size() > 1) {
        throw LimitExceeded.ofTaskOutput(name, "has several rows; aggregate them, as with list()");
      }
      // The trailing colon writes the output as NAME:=JSON, which marks it as typed.
      outputs.put(
          name.substring(0, name.length() - JSON.length()) + ":",
          items.isEmpty() ? "null" : items.getFirst());
      return;
    }
    if (typed) {
      putTyped(outputs);
      return;
    }
    boolean list = array || items.size() != 1;
    if (!list && hasLineBreak(items.getFirst())) {
      throw LimitExceeded.ofTaskOutput(name, "has a line break; an output must be a single line");
    }
    boolean json = list && items.stream().anyMatch(i -> i.contains(",") || hasLineBreak(i));
    String text = json ? JsonArray.of(items) : String.join(",", items);
    ValueType type = json ? ValueType.UNKNOWN : list ? listType(text) : scalarType(text);
    // The type is stored as a second output with a longer name. Omit the type if that name would
    // not be a valid variable name.
    Map<String, String> lines = Values.NONE.with(name, new TypedValue(text, type)).encoded();
    Values all =
        Values.of(outputs)
            .with(
                name,
                new TypedValue(
                    text,
                    lines.keySet().stream().allMatch(Bounds::isVariable)
                        ? type
                        : ValueType.UNKNOWN));
    outputs.clear();
    outputs.putAll(all.encoded());
  }

  private void putTyped(Map<String, String> outputs) {
    Map<String, String> nothing =
        Values.NONE.with(name, new TypedValue("", ValueType.NULL)).encoded();
    outputs.keySet().removeAll(nothing.keySet());
    outputs.remove(name + ":");
    if (items.isEmpty() || items.equals(List.of("null"))) {
      outputs.putAll(nothing);
    } else {
      outputs.put(
          name + ":", items.size() == 1 ? items.getFirst() : "[" + String.join(",", items) + "]");
    }
  }

  /**
   * One row's array cannot be told from several rows. That is meant if the query aggregates all
   * rows, or reads a stored array.
   */
  Optional<String> warning() {
    if (!typed || name.endsWith(JSON) || items.size() != 1 || !items.getFirst().startsWith("[")) {
      return Optional.empty();
    }
    String whole = statement.replaceAll("(?s)'[^']*+'|--[^\\n]*+|/\\*.*?\\*/", " ");
    String outer = withoutSubqueries(whole);
    boolean perRow =
        AGGREGATES.matcher(outer).find()
            ? GROUPS.matcher(outer).find()
            : (GROUPS.matcher(whole).find()
                || BUILDS_ARRAY.matcher(READS_ROWS.split(outer, 2)[0]).find());
    return Optional.of(
            WarningCode.SQL_ONE_ARRAY.prefix()
                + "the query has one row, so the elements of its array in values.%s count as rows; aggregate the arrays into one list, or add LIMIT 1 if that is meant."
                    .formatted(name))
        .filter(
            _ -> perRow && READS_ROWS.matcher(outer).find() && !FIRST_ROW.matcher(outer).find());
  }

  private static String withoutSubqueries(String sql) {
    StringBuilder outer = new StringBuilder();
    Matcher start = Pattern.compile("(?i)\\(\\s*(select|with|from)\\b").matcher(sql);
    int depth = 0;
    for (int at = 0; at < sql.length(); at++) {
      char c = sql.charAt(at);
      if (depth > 0 || (c == '(' && start.region(at, sql.length()).lookingAt())) {
        depth += c == '(' ? 1 : c == ')' ? -1 : 0;
      } else {
        outer.append(c);
      }
    }
    return outer.toString();
  }

  private static boolean hasLineBreak(String text) {
    return text.indexOf('\n') >= 0 || text.indexOf('\r') >= 0;
  }

  private ValueType listType(String text) {
    return split(text).equals(Optional.of(items)) ? ValueType.UNKNOWN : ValueType.LIST;
  }

  private ValueType scalarType(String text) {
    if (numeric) {
      return text.contains(".") && text.endsWith("0") ? ValueType.NUMBER : ValueType.UNKNOWN;
    }
    if (Numbers.isNumber(text)) {
      return ValueType.TEXT;
    }
    boolean oneItem = text.isEmpty() || split(text).equals(Optional.of(items));
    return oneItem || JsonArray.items(text).isPresent() || isWrittenAsList(text)
        ? ValueType.UNKNOWN
        : ValueType.TEXT;
  }

  /** Whether a single text value is meant as a list, such as {@code north,south}. */
  private boolean isWrittenAsList(String text) {
    return PLAIN_LIST.matcher(text).matches()
        || JOINS.matcher(expression()).find()
        || !READS_ROWS.matcher(statement).find();
  }

  /** This column's expression in the SELECT list. Ignores commas and brackets in strings. */
  private String expression() {
    String before = statement.substring(0, Math.max(0, statement.lastIndexOf("values." + name)));
    int depth = 0;
    boolean quoted = false;
    for (int at = before.length() - 1; at >= 0; at--) {
      char c = before.charAt(at);
      quoted ^= c == '\'' && at < before.length() - 1;
      depth += quoted ? 0 : c == ')' ? 1 : c == '(' ? -1 : 0;
      if (!quoted && (depth < 0 || (depth == 0 && (c == ',' || startsSelect(before, at))))) {
        return before.substring(at);
      }
    }
    return before;
  }

  private static boolean startsSelect(String text, int at) {
    return text.regionMatches(true, at, "select", 0, "select".length());
  }

  /** The items that a {@code for-each} would find in a text of no known type. */
  private static Optional<List<String>> split(String text) {
    try {
      return Optional.of(Items.of(text, ValueType.UNKNOWN));
    } catch (Items.InvalidListException e) {
      return Optional.empty();
    }
  }
}
