package dev.signalbox.sql.extended;

import java.util.List;

/** The attributes of KMeans. The first three exist for compatibility with SQLFlow. */
final class ClusterAttributes {
  static final List<AttributeSpec> ALL =
      List.of(
          AttributeSpec.of("center_count", AttributeSpec.Type.INTEGER, "The number of clusters.")
              .between(2, 1000)
              .byDefault("3"),
          AttributeSpec.of(
              "excluded_columns",
              AttributeSpec.Type.TEXTS,
              "Selected columns that are not features, such as keys."),
          AttributeSpec.of(
              "idx_table_name",
              AttributeSpec.Type.TEXT,
              "A table for the selected rows and their `cluster_index`, written as by `TO PREDICT`."),
          AttributeSpec.of(
                  "standardize",
                  AttributeSpec.Type.BOOLEAN,
                  "Divides each feature by its standard deviation, unless it has only 0 and 1.")
              .byDefault("True"),
          AttributeSpec.of(
                  "n_init",
                  AttributeSpec.Type.INTEGER,
                  "The number of starts. The one with the lowest loss wins.")
              .atLeast(1)
              .byDefault("10"),
          AttributeSpec.of(
                  "max_iter",
                  AttributeSpec.Type.INTEGER,
                  "The limit on the iterations of each start.")
              .atLeast(1)
              .byDefault("300"),
          AttributeSpec.of("seed", AttributeSpec.Type.INTEGER, "The seed for the initial centers.")
              .byDefault("0"));

  private ClusterAttributes() {}

  static void check(ExtendedStatement.Train train) {
    if (train.startFrom().isPresent()) {
      throw Scanner.error(
          "KMeans cannot continue from an earlier model. Remove the USING clause.",
          train.startFrom().get().offset());
    }
  }
}
