package dev.signalbox.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BatchedOutputTest {
  @Test
  void numbersAreFormattedLikeTheJdk() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BatchedOutput out = new BatchedOutput(bytes);
    double[] edges = {
      0,
      -0.0,
      0.001,
      0.0005,
      1e7,
      9_999_999.999,
      Double.NaN,
      Double.NEGATIVE_INFINITY,
      Integer.MIN_VALUE,
      Integer.MAX_VALUE
    };
    Random random = new Random(Long.getLong("signalbox.seed", 1));
    for (int i = 0; i < 50_000; i++) {
      double real =
          i < edges.length
              ? edges[i]
              : (double) (random.nextLong() >> random.nextInt(64))
                  / Math.pow(10, random.nextInt(6));
      for (double each : new double[] {real, Math.nextUp(real)}) {
        bytes.reset();
        out.real(each);
        out.put(' ');
        out.number((long) each);
        out.flush();
        assertThat(bytes.toString(StandardCharsets.UTF_8)).isEqualTo(each + " " + (long) each);
      }
    }
  }
}
