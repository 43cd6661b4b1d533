package dev.signalbox.sql.database;

import dev.signalbox.core.expression.ValueType;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.regex.Pattern;

/** Gives lists and objects their DuckDB types. All other variables are text. */
final class DuckDbVariables {
  private static final Pattern LONG_INTEGER =
      Pattern.compile("[\\[,:]\\s*-?(9[0-9]{18}|[0-9]{20})");

  private DuckDbVariables() {}

  /** The expression that makes a variable's value of its bound text. */
  static String placeholder(Connection connection, Map<String, String> params, String name)
      throws SQLException {
    if (ValueType.of(params, name) != ValueType.JSON) {
      return "?";
    }
    try (PreparedStatement query =
        connection.prepareStatement("SELECT json_structure(?)::VARCHAR")) {
      query.setString(1, params.get(name));
      try (ResultSet row = query.executeQuery()) {
        row.next();
        // Subtracting from an unsigned number can fail, and an empty list still needs a type.
        String structure =
            row.getString(1)
                .replaceAll("\"UBIGINT\"(?!:)", "\"BIGINT\"")
                .replaceAll("\"NULL\"(?!:)", "\"VARCHAR\"");
        // A number that does not fit must not become NULL.
        String text = params.getOrDefault(name, "");
        if (LONG_INTEGER.matcher(text).find()) {
          structure = structure.replaceAll("\"(BIGINT|DOUBLE)\"(?!:)", "\"VARCHAR\"");
        }
        return "from_json(?, '" + structure.replace("'", "''") + "')";
      }
    }
  }
}
