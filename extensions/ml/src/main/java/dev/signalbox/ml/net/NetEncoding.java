package dev.signalbox.ml.net;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.ExtendedException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The stored form of a network. Every field is a big-endian 32-bit integer or float.
 *
 * <pre>
 * "SBNN", version
 * feature count, means, deviations
 * count and numbers of the features whose missing values are marked
 * label mean, label deviation
 * layer count; for each layer its output count, the weights of each input, and the biases
 * CRC-32C of all earlier bytes
 * </pre>
 */
final class NetEncoding {
  private static final int MAGIC = 0x53424E4E;
  private static final int VERSION = 1;

  private NetEncoding() {}

  static byte[] encode(Net net) {
    Scaling scaling = net.scaling;
    int fields = 8 + 2 * net.features() + scaling.marked().length;
    for (float[][] layer : net.weights) {
      fields += 1 + layer.length * layer[0].length;
    }
    ByteBuffer out = ByteBuffer.allocate(4 * fields).putInt(MAGIC).putInt(VERSION);
    out.putInt(net.features());
    put(out, scaling.means());
    put(out, scaling.deviations());
    out.putInt(scaling.marked().length);
    Arrays.stream(scaling.marked()).forEach(out::putInt);
    out.putFloat(scaling.labelMean()).putFloat(scaling.labelDeviation());
    out.putInt(net.weights.length);
    for (float[][] layer : net.weights) {
      out.putInt(layer[0].length);
      Arrays.stream(layer).forEach(row -> put(out, row));
    }
    return out.putInt(checksum(out.array())).array();
  }

  private static void put(ByteBuffer out, float[] values) {
    for (float value : values) {
      out.putFloat(value);
    }
  }

  static Net decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    require(bytes.length >= 12 && in.getInt() == MAGIC);
    require(in.getInt(bytes.length - 4) == checksum(bytes));
    int version = in.getInt();
    if (version != VERSION) {
      throw new ExtendedException(
          ErrorCode.MODEL_WEIGHTS_DAMAGED,
          "the model's weights have format %d, and this release reads format %d. Upgrade Signalbox, or train the model again."
              .formatted(version, VERSION));
    }
    in.limit(bytes.length - 4);
    Scaling scaling = scaling(in);
    float[][][] weights = new float[count(in, 1)][][];
    int inputs = scaling.inputs();
    for (int layer = 0; layer < weights.length; layer++) {
      int outputs = count(in, 1);
      weights[layer] = new float[inputs + 1][];
      Arrays.setAll(weights[layer], _ -> floats(in, outputs));
      inputs = outputs;
    }
    require(!in.hasRemaining());
    return new Net(scaling, weights);
  }

  private static Scaling scaling(ByteBuffer in) {
    int features = count(in, 0);
    float[] means = floats(in, features);
    float[] deviations = floats(in, features);
    for (float deviation : deviations) {
      require(deviation > 0);
    }
    int[] marked = new int[count(in, 0)];
    Arrays.setAll(marked, _ -> in.getInt());
    require(Arrays.stream(marked).allMatch(column -> column >= 0 && column < features));
    float[] label = floats(in, 2);
    require(label[1] > 0);
    return new Scaling(means, deviations, marked, label[0], label[1]);
  }

  /** Reads a count bounded by the remaining fields, so corrupt data cannot exhaust memory. */
  private static int count(ByteBuffer in, int min) {
    require(in.remaining() >= 4);
    int count = in.getInt();
    require(count >= min && count <= in.remaining() / 4);
    return count;
  }

  private static float[] floats(ByteBuffer in, int count) {
    require(count <= in.remaining() / 4);
    float[] values = new float[count];
    for (int i = 0; i < count; i++) {
      values[i] = in.getFloat();
      require(Float.isFinite(values[i]));
    }
    return values;
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, bytes.length - 4);
    return (int) crc.getValue();
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new ExtendedException(
          ErrorCode.MODEL_WEIGHTS_DAMAGED, "the model's weights are damaged. Train it again.");
    }
  }
}
