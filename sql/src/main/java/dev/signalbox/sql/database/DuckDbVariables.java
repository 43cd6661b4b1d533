package dev.signalbox.sql.database;

import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.regex.Pattern;

/** Types the variables for a run's parameters: native types for JSON, and otherwise text. */
final class DuckDbVariables {
  private static final Pattern LONG_NUMBER =
      Pattern.compile("[\\[,:]\\s*(-?(?=[0-9.]{16})[0-9]+(?:\\.[0-9]+)?)");

  private DuckDbVariables() {}

  /** The SQL expression that converts a variable's bound text to its type. */
  static String placeholder(Connection connection, TypedValue value) throws SQLException {
    if (value.type() != ValueType.JSON) {
      return "?";
    }
    try (PreparedStatement query =
        connection.prepareStatement("SELECT json_structure(?)::VARCHAR")) {
      query.setString(1, value.text());
      try (ResultSet row = query.executeQuery()) {
        row.next();
        // Avoid UBIGINT, where subtraction can underflow, and give empty lists the type VARCHAR.
        String structure =
            row.getString(1)
                .replaceAll("\"UBIGINT\"(?!:)", "\"BIGINT\"")
                .replaceAll("\"NULL\"(?!:)", "\"VARCHAR\"");
        // Read numbers as VARCHAR if one would otherwise be rounded or become NULL.
        String text = value.text();
        boolean doubles = structure.contains("\"DOUBLE\"");
        if (LONG_NUMBER
            .matcher(text)
            .results()
            .anyMatch(found -> !fits(new BigDecimal(found.group(1)), doubles))) {
          structure = structure.replaceAll("\"(BIGINT|DOUBLE)\"(?!:)", "\"VARCHAR\"");
        }
        return "from_json(?, '" + structure.replace("'", "''") + "')";
      }
    }
  }

  private static boolean fits(BigDecimal number, boolean asDouble) {
    return number.toBigInteger().bitLength() < Long.SIZE
        && (!asDouble || BigDecimal.valueOf(number.doubleValue()).compareTo(number) == 0);
  }
}
