package dev.signalbox.sql.extended;

import static dev.signalbox.sql.extended.AttributeSpec.Type.TEXT;

import java.util.List;

/** The attributes of TO EXPLAIN. */
final class ExplainAttributes {
  static final List<AttributeSpec> ALL =
      List.of(
          AttributeSpec.of("summary.plot_type", TEXT, "The kind of picture.").oneOf("bar", "dot"));

  private ExplainAttributes() {}
}
