package dev.signalbox.sql.extended;

import static dev.signalbox.sql.extended.AttributeSpec.Type.TEXT;

import java.util.List;

/** The attributes of TO MAXIMIZE and TO MINIMIZE. */
final class OptimizeAttributes {
  static final List<AttributeSpec> ALL =
      List.of(
          AttributeSpec.of(
              "variables", TEXT, "The result column, and the columns that identify a variable."),
          AttributeSpec.of("var_type", TEXT, "The domain of the variables."));

  private OptimizeAttributes() {}
}
