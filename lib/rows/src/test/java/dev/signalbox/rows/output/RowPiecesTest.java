package dev.signalbox.rows.output;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Value.Kind;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RowPiecesTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);

  private static Value value(Random random, int depth) {
    int length = random.nextInt(random.nextInt(8) == 0 ? 300_000 : 20);
    return switch (random.nextInt(depth < 3 ? 7 : 6)) {
      case 0 -> Value.Null.NULL;
      case 1 -> new Value.Bool(random.nextBoolean());
      case 2 -> new Value.Int(random.nextLong() >> random.nextInt(64));
      case 3 -> new Value.Real(random.nextDouble());
      case 4 -> {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        yield new Value.Bytes(bytes);
      }
      case 5 -> {
        // Includes unpaired surrogates, which cannot be encoded.
        int[] alphabets = {0x80, 0x800, 0x10000, 0x20000};
        int alphabet = alphabets[random.nextInt(4)];
        StringBuilder text = new StringBuilder();
        random.ints(length, 0, alphabet).forEach(text::appendCodePoint);
        yield new Value.Text(Kind.values()[random.nextInt(9)], text.toString());
      }
      default -> {
        List<Value> values = new ArrayList<>();
        for (int i = random.nextInt(5); i > 0; i--) {
          values.add(value(random, depth + 1));
        }
        yield new Value.Array(values);
      }
    };
  }

  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void piecesOfAnyRowJoinToItsPackedForm() {
    checkPieces(300);
  }

  @Test
  void piecesOfAnyRowJoinToItsPackedFormInASample() {
    checkPieces(30);
  }

  private void checkPieces(int seeds) {
    for (long seed = SEED; seed < SEED + seeds; seed++) {
      Random random = new Random(seed);
      List<Value> row = new ArrayList<>();
      for (int i = random.nextInt(12); i >= 0; i--) {
        row.add(value(random, 0));
      }
      byte[] packed = FrameCodec.packRows(List.of(row));
      assertThat(RowPieces.bytes(row)).as("SEED=%s", seed).isEqualTo(packed.length);

      ByteArrayOutputStream joined = new ByteArrayOutputStream();
      RowPieces.of(
          row,
          piece -> {
            assertThat(piece.at()).isEqualTo(joined.size());
            assertThat(piece.total()).isEqualTo(packed.length);
            assertThat(FrameCodec.toBytes(piece)).hasSizeLessThan(FrameCodec.FRAME_BYTES_MAX);
            joined.writeBytes(piece.bytes());
          });
      assertThat(joined.toByteArray()).as("SEED=%s", seed).isEqualTo(packed);
    }
  }
}
