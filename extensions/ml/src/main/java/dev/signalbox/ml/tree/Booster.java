package dev.signalbox.ml.tree;

import static dev.signalbox.ml.tree.NativeLibrary.check;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.learn.Predictor;
import dev.signalbox.sql.extended.ExtendedException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import ml.dmlc.xgboost4j.java.XGBoostJNI;

/**
 * An XGBoost model in native memory. It calls XGBoost4J's JNI layer, because the classes above that
 * layer copy every prediction into an array per row.
 */
public final class Booster implements Predictor {
  private static final int MARGINS = 1;
  private static final int CONTRIBUTIONS = 4;

  private final String objective;
  private final int outputs;
  private long handle;

  private Booster(String objective, int outputs, List<TreeData> cached) {
    NativeLibrary.load();
    long[] created = new long[1];
    check(
        XGBoostJNI.XGBoosterCreate(cached.stream().mapToLong(TreeData::handle).toArray(), created));
    this.handle = created[0];
    this.objective = objective;
    this.outputs = outputs;
  }

  /** A model without trees, to be trained and evaluated on the given data. */
  public static Booster create(String objective, int outputs, List<TreeData> data) {
    return new Booster(objective, outputs, data);
  }

  /** Loads what {@link #toBytes} returned. */
  public static Booster load(byte[] bytes, String objective, int outputs) {
    Booster booster = new Booster(objective, outputs, List.of());
    try {
      booster.restore(bytes);
      booster.set("nthread", Integer.toString(Runtime.getRuntime().availableProcessors()));
      return booster;
    } catch (ExtendedException e) {
      booster.close();
      throw e;
    }
  }

  /** Replaces the model with what {@link #toBytes} returned. */
  public void restore(byte[] bytes) {
    check(XGBoostJNI.XGBoosterLoadModelFromBuffer(handle, bytes));
  }

  public void set(String parameter, String value) {
    check(XGBoostJNI.XGBoosterSetParam(handle, parameter, value));
  }

  public int rounds() {
    int[] rounds = new int[1];
    check(XGBoostJNI.XGBoosterGetNumBoostedRound(handle, rounds));
    return rounds[0];
  }

  /** Trains one round. Rounds are counted from 0. */
  public void update(int round, TreeData data) {
    check(XGBoostJNI.XGBoosterUpdateOneIter(handle, round, data.handle()));
  }

  /** The value of each {@code eval_metric}, by its name. */
  public Map<String, Double> evaluate(TreeData data) {
    String[] line = new String[1];
    check(
        XGBoostJNI.XGBoosterEvalOneIter(
            handle, 0, new long[] {data.handle()}, new String[] {"data"}, line));
    Map<String, Double> metrics = new LinkedHashMap<>();
    // The line is "[0]\tdata-rmse:0.5\tdata-mae:0.4".
    Matcher metric = Pattern.compile("\tdata-([^\t]+):([^\t:]+)").matcher(line[0]);
    while (metric.find()) {
      String value = metric.group(2).replace("inf", "Infinity").replaceFirst("-?nan", "NaN");
      metrics.put(metric.group(1), Double.parseDouble(value));
    }
    return metrics;
  }

  @Override
  public int outputs() {
    return outputs;
  }

  @Override
  public float[] predict(Matrix features) {
    if (objective.equals("multi:softmax")) {
      return softmax(run(features, MARGINS));
    }
    float[] scores = run(features, 0);
    if (!objective.startsWith("binary:")) {
      return scores;
    }
    boolean margins = objective.equals("binary:logitraw");
    float[] both = new float[2 * scores.length];
    for (int row = 0; row < scores.length; row++) {
      float positive = margins ? (float) (1 / (1 + Math.exp(-scores[row]))) : scores[row];
      both[2 * row] = 1 - positive;
      both[2 * row + 1] = positive;
    }
    return both;
  }

  /** The number of raw scores per row: one per class for {@code multi:*}, otherwise 1. */
  public int groups() {
    return objective.startsWith("multi:") ? outputs : 1;
  }

  /**
   * SHAP values, as rows × {@link #groups} × (columns + 1). The last of each group is the bias, and
   * a group's sum is its margin.
   */
  public float[] contributions(Matrix features) {
    return run(features, CONTRIBUTIONS);
  }

  /** Each tree as text, with the gain of each split. */
  public List<String> dump() {
    String[][] trees = new String[1][];
    check(XGBoostJNI.XGBoosterDumpModelEx(handle, "", 1, "text", trees));
    return List.of(trees[0]);
  }

  private float[] run(Matrix features, int options) {
    if (features.rows() == 0) {
      return new float[0];
    }
    try (TreeData data = TreeData.of(features)) {
      float[][] result = new float[1][];
      check(XGBoostJNI.XGBoosterPredict(handle, data.handle(), options, 0, result));
      return result[0];
    }
  }

  private float[] softmax(float[] scores) {
    for (int start = 0; start < scores.length; start += outputs) {
      float largest = scores[start];
      for (int i = start; i < start + outputs; i++) {
        largest = Math.max(largest, scores[i]);
      }
      float sum = 0;
      for (int i = start; i < start + outputs; i++) {
        scores[i] = (float) Math.exp(scores[i] - largest);
        sum += scores[i];
      }
      for (int i = start; i < start + outputs; i++) {
        scores[i] /= sum;
      }
    }
    return scores;
  }

  /** Serializes the model as UBJSON, which Python's {@code Booster.load_model} reads. */
  @Override
  public byte[] toBytes() {
    byte[][] bytes = new byte[1][];
    check(XGBoostJNI.XGBoosterSaveModelToBuffer(handle, "ubj", bytes));
    return bytes[0];
  }

  /**
   * Multiplies the leaves of a dart model by their trees' weights, which leaves its predictions
   * unchanged. XGBoost before 3.4 loads such a model without an error, but ignores the weights.
   */
  public void applyTreeWeights() {
    byte[][] bytes = new byte[1][];
    check(XGBoostJNI.XGBoosterSaveModelToBuffer(handle, "json", bytes));
    ObjectMapper json = new ObjectMapper();
    try {
      JsonNode model = json.readTree(bytes[0]);
      if (!(model.findValue("weight_drop") instanceof ArrayNode weights)) {
        return;
      }
      JsonNode trees = model.findPath("trees");
      for (int i = 0; i < weights.size(); i++) {
        // XGBoost stores a leaf's value in split_conditions.
        ArrayNode values = (ArrayNode) trees.get(i).get("split_conditions");
        for (int node = 0; node < values.size(); node++) {
          if (trees.get(i).get("left_children").get(node).intValue() < 0) {
            values.set(node, values.get(node).floatValue() * weights.get(i).floatValue());
          }
        }
        weights.set(i, 1f);
      }
      restore(json.writeValueAsBytes(model));
    } catch (IOException e) {
      throw new IllegalStateException("XGBoost wrote invalid JSON", e);
    }
  }

  @Override
  public void close() {
    if (handle != 0) {
      XGBoostJNI.XGBoosterFree(handle);
      handle = 0;
    }
  }
}
