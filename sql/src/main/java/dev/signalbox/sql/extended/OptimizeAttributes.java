package dev.signalbox.sql.extended;

import static dev.signalbox.sql.extended.AttributeSpec.Type.IGNORED;
import static dev.signalbox.sql.extended.AttributeSpec.Type.NUMBER;
import static dev.signalbox.sql.extended.AttributeSpec.Type.TEXT;

import java.util.Arrays;
import java.util.List;

/** The attributes of TO MAXIMIZE and TO MINIMIZE. */
final class OptimizeAttributes {
  static final List<AttributeSpec> ALL =
      List.of(
          AttributeSpec.of(
              "variables",
              TEXT,
              "Required. The variable's name and the columns that identify a row, as in `\"amount(plant, market)\"`."),
          AttributeSpec.of("var_type", TEXT, "Required. The values that the variable can take.")
              .oneOf(
                  Arrays.stream(VariableType.values())
                      .map(VariableType::label)
                      .toArray(String[]::new)),
          AttributeSpec.of(
                  "solver.time_limit_secs",
                  NUMBER,
                  "The statement fails if the solver has not proven an optimum by then.")
              .positive()
              .byDefault("3600"),
          AttributeSpec.of(
                  "solver.relative_gap",
                  NUMBER,
                  "Accepts an integer solution that is proven to be within this share of the optimum.")
              .between(0, 1)
              .byDefault("0"),
          AttributeSpec.of("worker.*", IGNORED, "Sizes SQLFlow's remote solver."));

  private OptimizeAttributes() {}
}
