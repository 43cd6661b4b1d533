package dev.signalbox.ml.feature;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.Batches;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.sql.extended.ExtendedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** Turns rows into the feature matrix of a model. */
public final class FeatureMapping {
  static final int WIDTH_MAX = 100_000;

  /** A batch's matrix has at most about this many cells. */
  private static final int BATCH_CELLS = 4 << 20;

  @JsonProperty private final List<Feature> features;
  @JsonProperty private final String clause;
  private final int width;

  /** Converts the row batches of one query result to feature matrices. */
  public final class Encoder {
    private final Map<String, Integer> positions;
    private final UnseenValues unseen = new UnseenValues();

    private Encoder(Map<String, Integer> positions) {
      this.positions = positions;
    }

    /** Throws {@link ExtendedException} if a value's type differs from that in training. */
    public Matrix encode(Batch batch) {
      Input input = new Input(batch, positions, unseen);
      Matrix matrix = new Matrix(batch.rows(), width, new float[batch.rows() * width]);
      int offset = 0;
      for (Feature feature : features) {
        feature.write(input, matrix, offset);
        offset += feature.width();
      }
      return matrix;
    }

    /** Warnings about values in the batches so far that were not seen in training. */
    public List<String> notices() {
      return unseen.notices();
    }
  }

  @JsonCreator
  FeatureMapping(
      @JsonProperty("features") List<Feature> features, @JsonProperty("clause") String clause) {
    this.features = List.copyOf(features);
    this.clause = clause;
    long columns = features.stream().mapToLong(Feature::width).sum();
    if (columns > WIDTH_MAX) {
      throw new ExtendedException(
          ErrorCode.MODEL_DATA_TOO_LARGE,
          String.format(
              Locale.ROOT,
              "the columns expand to %,d features, and the limit is %,d. Use smaller"
                  + " sizes in the COLUMN clause, for example with CATEGORY_HASH.",
              columns,
              WIDTH_MAX));
    }
    this.width = (int) columns;
  }

  public int width() {
    return width;
  }

  /** The COLUMN clause of the training statement in a normal form; empty if it had none. */
  public String clause() {
    return clause;
  }

  /** The columns that a query must have. */
  public List<String> columns() {
    return features.stream().flatMap(feature -> feature.sources().stream()).distinct().toList();
  }

  /** The columns whose values are categories, and so must not be rounded. */
  public List<String> categoryColumns() {
    return features.stream()
        .filter(feature -> feature instanceof Feature.Indicator)
        .flatMap(feature -> feature.sources().stream())
        .toList();
  }

  /** For each matrix column, the query's column that it comes from: {@code a*b} for a CROSS. */
  public List<String> sources() {
    List<String> sources = new ArrayList<>(width);
    for (Feature feature : features) {
      sources.addAll(Collections.nCopies(feature.width(), String.join("*", feature.sources())));
    }
    return sources;
  }

  /** The name of each matrix column, such as {@code wind} or {@code weather=rain}. */
  public List<String> names() {
    List<String> names = new ArrayList<>(width);
    for (Feature feature : features) {
      IntStream.range(0, feature.width()).mapToObj(feature::name).forEach(names::add);
    }
    return names;
  }

  /** One log line for each feature, which says how it is encoded. */
  public List<String> describe() {
    return features.stream()
        .map(
            feature ->
                "Feature \"%s\": %s."
                    .formatted(String.join("\" × \"", feature.sources()), feature.describe()))
        .toList();
  }

  public int batchRows() {
    return Math.max(1, BATCH_CELLS / Math.max(1, width));
  }

  /** As {@link #bind(List)}, and makes the batches small enough for their matrices. */
  public Encoder bind(Batches batches) {
    batches.limitRows(batchRows());
    return bind(batches.columns());
  }

  /** Matches the model's columns by name. Throws if one is missing or ambiguous. */
  public Encoder bind(List<Column> columns) {
    Map<String, Integer> positions = new HashMap<>();
    for (String name : columns()) {
      positions.put(name, ColumnNames.require(columns, name, "which the model needs"));
    }
    return new Encoder(positions);
  }
}
