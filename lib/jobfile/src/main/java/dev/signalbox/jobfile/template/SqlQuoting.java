package dev.signalbox.jobfile.template;

import com.hubspot.jinjava.interpret.JinjavaInterpreter;
import com.hubspot.jinjava.lib.filter.AdvancedFilter;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The template filters {@code sql_string} and {@code sql_identifier}. Their quoting is correct
 * under any session setting. Where databases differ, the filters require the database type as an
 * argument.
 */
final class SqlQuoting implements AdvancedFilter {
  static final SqlQuoting STRING = new SqlQuoting("sql_string");
  static final SqlQuoting IDENTIFIER = new SqlQuoting("sql_identifier");

  private static final List<String> DATABASES =
      List.of("duckdb", "sqlite", "postgresql", "mysql", "mariadb");

  private final String name;

  private SqlQuoting(String name) {
    this.name = name;
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public Object filter(
      @Nullable Object value,
      JinjavaInterpreter interpreter,
      Object[] arguments,
      Map<String, Object> named) {
    if (interpreter.getConfig().isValidationMode()
        && (arguments.length != 1 || arguments[0] == null || arguments[0].equals(""))) {
      // The database argument may be a job parameter, which has no value until run time.
      return "";
    }
    String database = arguments.length == 0 ? "" : String.valueOf(arguments[0]);
    if (arguments.length > 1
        || !named.isEmpty()
        || (arguments.length == 1 && !DATABASES.contains(database))) {
      throw needsDatabase("got an invalid argument");
    }
    if (interpreter.getConfig().isValidationMode()) {
      return "";
    }
    if (value == null) {
      throw new IllegalArgumentException(name + " got no value");
    }
    if (value instanceof Iterable<?> || value instanceof Map<?, ?> || value instanceof Object[]) {
      throw new IllegalArgumentException(
          name + " takes one value; for a list, write | map('" + name + "') | join(', ')");
    }
    String text = value.toString();
    if (text.indexOf('\0') >= 0) {
      throw new IllegalArgumentException(name + " got a NUL character, which SQL cannot contain");
    }
    return equals(STRING) ? string(text, database) : identifier(text, database);
  }

  private String string(String text, String database) {
    if (text.indexOf('\\') < 0) {
      return quote(text, "'");
    }
    return switch (database) {
      case "duckdb", "sqlite" -> quote(text, "'");
      // An E'' literal means the same whatever standard_conforming_strings is set to.
      case "postgresql" -> "E" + quote(text.replace("\\", "\\\\"), "'");
      // Uses hex, because the meaning of a quoted backslash depends on NO_BACKSLASH_ESCAPES.
      case "mysql", "mariadb" ->
          "_utf8mb4 X'" + HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)) + "'";
      default -> throw needsDatabase("got a backslash, which databases read differently");
    };
  }

  private String identifier(String text, String database) {
    if (text.isEmpty()) {
      throw new IllegalArgumentException(name + " got an empty name");
    }
    return switch (database) {
      case "duckdb", "postgresql" -> quote(text, "\"");
      // SQLite silently reads a double-quoted name as a string if there is no such column.
      case "sqlite", "mysql", "mariadb" -> quote(text, "`");
      default -> throw needsDatabase("depends on the database");
    };
  }

  private static String quote(String text, String quote) {
    return quote + text.replace(quote, quote + quote) + quote;
  }

  private IllegalArgumentException needsDatabase(String why) {
    return new IllegalArgumentException(
        name + " " + why + "; write " + name + "('NAME') with one of " + DATABASES);
  }
}
