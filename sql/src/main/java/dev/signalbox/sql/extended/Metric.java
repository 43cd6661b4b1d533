package dev.signalbox.sql.extended;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The metrics of {@code validation.metrics}, under their names in Keras and scikit-learn. */
public enum Metric {
  LOSS(Task.ANY, "loss"),
  ACCURACY(
      Task.CLASSIFICATION,
      "Accuracy",
      "accuracy_score",
      "BinaryAccuracy",
      "CategoricalAccuracy",
      "SparseCategoricalAccuracy"),
  BALANCED_ACCURACY(Task.CLASSIFICATION, "balanced_accuracy_score"),
  ERROR_RATE(Task.CLASSIFICATION, "zero_one_loss", "hamming_loss"),
  PRECISION(Task.CLASSIFICATION, "Precision", "precision_score"),
  RECALL(Task.CLASSIFICATION, "Recall", "recall_score"),
  F1(Task.CLASSIFICATION, "f1_score"),
  KAPPA(Task.CLASSIFICATION, "cohen_kappa_score"),
  LOG_LOSS(Task.CLASSIFICATION, "log_loss"),
  AUC(Task.CLASSIFICATION, "AUC", "roc_auc_score"),
  AVERAGE_PRECISION(Task.CLASSIFICATION, "average_precision_score"),
  BRIER(Task.TWO_CLASSES, "brier_score_loss"),
  TRUE_POSITIVES(Task.TWO_CLASSES, "TruePositives"),
  TRUE_NEGATIVES(Task.TWO_CLASSES, "TrueNegatives"),
  FALSE_POSITIVES(Task.TWO_CLASSES, "FalsePositives"),
  FALSE_NEGATIVES(Task.TWO_CLASSES, "FalseNegatives"),
  MSE(Task.REGRESSION, "MeanSquaredError", "mean_squared_error"),
  RMSE(Task.REGRESSION, "RootMeanSquaredError", "root_mean_squared_error"),
  MAE(Task.REGRESSION, "MeanAbsoluteError", "mean_absolute_error"),
  MAPE(Task.REGRESSION, "MeanAbsolutePercentageError"),
  MSLE(Task.REGRESSION, "MeanSquaredLogarithmicError", "mean_squared_log_error"),
  MEDIAN_ERROR(Task.REGRESSION, "median_absolute_error"),
  R2(Task.REGRESSION, "r2_score"),
  EXPLAINED_VARIANCE(Task.REGRESSION, "explained_variance_score");

  /** The models that a metric is defined for. */
  public enum Task {
    ANY,
    CLASSIFICATION,
    TWO_CLASSES,
    REGRESSION
  }

  private final Task task;
  private final String spellings;

  Metric(Task task, String... spellings) {
    this.task = task;
    this.spellings = String.join(",", spellings);
  }

  public Task task() {
    return task;
  }

  /** 1 if a higher value is better, -1 if a lower one is, and 0 for a count. */
  public int direction() {
    return switch (this) {
      case ACCURACY,
          BALANCED_ACCURACY,
          PRECISION,
          RECALL,
          F1,
          KAPPA,
          AUC,
          AVERAGE_PRECISION,
          R2,
          EXPLAINED_VARIANCE ->
          1;
      case LOSS, ERROR_RATE, LOG_LOSS, BRIER, MSE, RMSE, MAE, MAPE, MSLE, MEDIAN_ERROR -> -1;
      case TRUE_POSITIVES, TRUE_NEGATIVES, FALSE_POSITIVES, FALSE_NEGATIVES -> 0;
    };
  }

  public List<String> spellings() {
    return List.of(spellings.split(",", -1));
  }

  /** Finds a metric by any of its names, ignoring case. */
  public static Optional<Metric> named(String name) {
    return Arrays.stream(values())
        .filter(metric -> metric.spellings().stream().anyMatch(name::equalsIgnoreCase))
        .findFirst();
  }

  /** The names of all metrics that are defined for one of the tasks. */
  static String[] names(Task... tasks) {
    return Arrays.stream(values())
        .filter(metric -> metric.task == Task.ANY || List.of(tasks).contains(metric.task))
        .flatMap(metric -> metric.spellings().stream())
        .toArray(String[]::new);
  }
}
