package dev.signalbox.ml.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.cluster.Centers;
import dev.signalbox.ml.feature.FeatureMapping;
import dev.signalbox.ml.feature.Label;
import dev.signalbox.ml.learn.Predictor;
import dev.signalbox.ml.learn.Scoring;
import dev.signalbox.ml.net.Net;
import dev.signalbox.ml.tree.Booster;
import dev.signalbox.sql.extended.Estimator;
import dev.signalbox.sql.extended.ExtendedException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A trained model. It is stored as two parts of plain data: {@link #metadata} and the parameters.
 *
 * @param estimator such as {@code xgboost.gbtree} or {@code DNNClassifier}
 * @param objective XGBoost's objective; empty for other estimators
 * @param statement the TRAIN statement, as it was written
 * @param rows the number of training rows
 * @param metrics the final ones, with names such as {@code train-rmse} and {@code validation-rmse}
 * @param parameters what {@link Predictor#toBytes} returned
 */
public record Model(
    String estimator,
    String objective,
    String statement,
    FeatureMapping features,
    Label label,
    long rows,
    Map<String, Double> metrics,
    byte[] parameters,
    Scoring scoring) {
  /**
   * The newest metadata format. A model is written as format 2 only if a release that knows just
   * format 1 would apply it wrongly; such a release then rejects the model.
   */
  private static final int FORMAT = 2;

  private record Metadata(
      int format,
      String estimator,
      String objective,
      String statement,
      FeatureMapping mapping,
      Label label,
      long rows,
      Map<String, Double> metrics) {}

  public Model {
    metrics = Collections.unmodifiableMap(new LinkedHashMap<>(metrics));
  }

  public Model(
      String estimator,
      String objective,
      String statement,
      FeatureMapping features,
      Label label,
      long rows,
      Map<String, Double> metrics,
      byte[] parameters) {
    this(
        estimator,
        objective,
        statement,
        features,
        label,
        rows,
        metrics,
        parameters,
        Scoring.DEFAULT);
  }

  /**
   * Returns a copy with other scoring settings. They are stored outside the JSON metadata, because
   * Signalbox 0.3 rejects unknown fields there.
   */
  public Model withScoring(Scoring value) {
    return new Model(
        estimator, objective, statement, features, label, rows, metrics, parameters, value);
  }

  public boolean isXgboost() {
    return estimator.startsWith("xgboost.") || isBoostedTrees();
  }

  private boolean isBoostedTrees() {
    return estimator.startsWith("BoostedTrees");
  }

  public boolean isClustering() {
    return estimator.equals(Estimator.KMEANS.label());
  }

  /** Loads the parameters. For XGBoost, the result is a {@link Booster}. The caller closes it. */
  public Predictor predictor() {
    if (isClustering()) {
      return Centers.fromBytes(parameters, label.outputs());
    }
    return isXgboost()
        ? Booster.load(parameters, objective, label.outputs())
        : Net.fromBytes(parameters);
  }

  /** Everything but the parameters and the scoring, as JSON. */
  public String metadata() {
    try {
      return new ObjectMapper()
          .writeValueAsString(
              new Metadata(
                  (scoring.hasThreshold() || isBoostedTrees() || isClustering()) ? FORMAT : 1,
                  estimator,
                  objective,
                  statement,
                  features,
                  label,
                  rows,
                  metrics));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Reads a stored model.
   *
   * @throws ExtendedException if the metadata is damaged, or has a newer format
   */
  public static Model decode(String metadata, byte[] parameters) {
    ObjectMapper json =
        new ObjectMapper().enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
    try {
      JsonNode tree = json.readTree(metadata);
      if (tree.path("format").asInt() > FORMAT) {
        throw new ExtendedException(
            ErrorCode.MODEL_INVALID_ROWS,
            "the model was stored by a newer version of Signalbox. Upgrade this node,"
                + " or train the model again.");
      }
      Metadata read = json.readValue(metadata, Metadata.class);
      return new Model(
          read.estimator(),
          read.objective(),
          read.statement(),
          read.mapping(),
          read.label(),
          read.rows(),
          read.metrics(),
          parameters);
    } catch (JsonProcessingException e) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          "the model's metadata is damaged (%s). Train the model again."
              .formatted(e.getOriginalMessage()));
    }
  }
}
