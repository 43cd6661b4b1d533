package dev.signalbox.server.store.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.run.RunId;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.RowPieces;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.rows.output.Value;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.store.output.OutputSource.Located;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputStoreTest {
  @TempDir private Path dir;

  private static Frame log(String text) {
    return new Frame.Log(StreamKind.STDOUT, text.getBytes(UTF_8));
  }

  private static byte[] bytes(Frame... frames) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Frame frame : frames) {
      out.writeBytes(FrameCodec.toBytes(frame));
    }
    return out.toByteArray();
  }

  private static List<Frame> frames(List<Located> page) {
    return page.stream().map(Located::frame).toList();
  }

  @Test
  void missingFileIsAnEmptyOutput() throws Exception {
    OutputStore store = new OutputStore(dir.resolve("output"));
    Path file = store.file(new RunId(12_345), 2, 1);
    assertThat(file).isEqualTo(dir.resolve("output/12/12345-2-1.frames"));
    assertThat(file.getParent()).isDirectory();
    assertThat(OutputStore.page(file, 0, 100)).isEmpty();
    assertThat(store.read(new RunId(77_777), 0, 1, 0, 100)).isEmpty();
  }

  @Test
  void pagesOfAnySizeGiveEveryFrameOnce() throws Exception {
    Random random = new Random(Long.getLong("signalbox.seed", 4));
    List<Frame> written = new ArrayList<>();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int i = 0; i < 300; i++) {
      Frame frame = log("x".repeat(random.nextInt(random.nextInt(10) == 0 ? 9_000 : 60)));
      written.add(frame);
      out.writeBytes(FrameCodec.toBytes(frame));
    }
    Path file = dir.resolve("f");
    Files.write(file, out.toByteArray());
    for (int bytesMax : new int[] {1, 7, 64, 1_000, 20_000, Integer.MAX_VALUE}) {
      List<Frame> read = new ArrayList<>();
      long at = 0;
      List<Located> page;
      do {
        page = OutputStore.page(file, at, bytesMax);
        assertThat(page).isNotEmpty();
        read.addAll(frames(page));
        at = page.getLast().next();
      } while (at < out.size());
      assertThat(read).isEqualTo(written);
      assertThat(OutputStore.page(file, at, bytesMax)).isEmpty();
    }
  }

  @Test
  void incompleteFrameIsNotReturned() throws Exception {
    byte[] bytes = bytes(log("one\n"), log("two\n"));
    Path file = dir.resolve("f");
    int first = bytes(log("one\n")).length;
    for (int cut = first; cut < bytes.length; cut++) {
      Files.write(file, Arrays.copyOf(bytes, cut));
      List<Located> page = OutputStore.page(file, 0, 1_000);
      assertThat(frames(page)).as("cut at %s", cut).containsExactly(log("one\n"));
      assertThat(page.getLast().next()).isEqualTo(first);
    }
    Files.write(file, bytes);
    assertThat(frames(OutputStore.page(file, first, 1_000))).containsExactly(log("two\n"));
  }

  @Test
  void damagedBytesEndTheOutputWithOneNotice() throws Exception {
    OutputStore store = new OutputStore(dir);
    Path file = store.file(new RunId(1), 0, 1);
    byte[] good = bytes(log("one\n"));
    for (String bad : List.of("\0\0\0\3cxx", "\177\177\177\177xx", "\0\0\0\0xx", "\0\0\0\2\3x")) {
      byte[] bytes = Arrays.copyOf(good, good.length + bad.length());
      System.arraycopy(bad.getBytes(UTF_8), 0, bytes, good.length, bad.length());
      Files.write(file, bytes);

      List<Located> read = store.read(new RunId(1), 0, 1, 0, 1_000);
      assertThat(read).hasSize(2);
      assertThat(read.getFirst().frame()).isEqualTo(log("one\n"));
      assertThat(read.get(1).frame())
          .isInstanceOfSatisfying(
              Frame.Notice.class,
              notice -> assertThat(notice.droppedBytes()).isEqualTo(bad.length()));
      assertThat(read.get(1).next()).isEqualTo(bytes.length);
      assertThat(store.read(new RunId(1), 0, 1, read.get(1).next(), 1_000)).isEmpty();
    }
  }

  private static List<Frame> pieces(String text) {
    List<Frame> pieces = new ArrayList<>();
    RowPieces.of(List.of(Value.Text.of(text)), pieces::add);
    return pieces;
  }

  @Test
  void longRowIsReturnedOnceAllPiecesAreWritten() throws Exception {
    OutputStore store = new OutputStore(dir);
    RunId run = new RunId(1);
    Path file = store.file(run, 0, 1);
    String text = "long".repeat(500_000);
    List<Frame> frames = new ArrayList<>(pieces(text));
    assertThat(frames).hasSizeGreaterThan(3);
    frames.add(2, log("between\n"));
    frames.add(log("after\n"));
    byte[] bytes = bytes(frames.toArray(Frame[]::new));
    int lastPieceEnd = bytes.length - bytes(log("after\n")).length;
    for (int cut : new int[] {1, 700_000, lastPieceEnd - 1}) {
      Files.write(file, Arrays.copyOf(bytes, cut));
      assertThat(store.joinedRow(run, 0, 1, 0)).as("cut at %s", cut).isEmpty();
    }
    Files.write(file, bytes);
    Located row = store.joinedRow(run, 0, 1, 0).orElseThrow();
    assertThat(row.frame()).isEqualTo(new Frame.Rows(List.of(List.of(Value.Text.of(text)))));
    // Output written between the row's pieces is read after the row.
    assertThat(store.read(run, 0, 1, row.next(), 1).getFirst().frame()).isEqualTo(log("between\n"));
  }

  @Test
  void damagedLongRowIsReported() throws Exception {
    OutputStore store = new OutputStore(dir);
    RunId run = new RunId(1);
    List<Frame> frames = new ArrayList<>(pieces("x".repeat(2_000_000)));
    frames.remove(1);
    frames.addAll(pieces("y".repeat(2_000_000)));
    Files.write(store.file(run, 0, 1), bytes(frames.toArray(Frame[]::new)));
    Located told = store.joinedRow(run, 0, 1, 0).orElseThrow();
    assertThat(told.frame())
        .isInstanceOfSatisfying(
            Frame.Notice.class, notice -> assertThat(notice.text()).startsWith("SB-OUTPUT-002"));
    assertThat(told.next()).isEqualTo(bytes(frames.getFirst()).length);
  }

  @Test
  void deleteRemovesRunFilesAndOldEmptyDirectories() throws Exception {
    OutputStore store = new OutputStore(dir);
    for (long run : new long[] {999, 1_000, 1_001, 2_500}) {
      for (int task = 0; task < 3; task++) {
        write(store, run, task);
      }
    }
    store.delete(new long[] {1_000, 999, 4_000}, 1_001);
    assertThat(dir.resolve("0")).doesNotExist();
    assertThat(dir.resolve("1")).isDirectoryNotContaining("glob:**/1000-*");
    assertThat(dir.resolve("1/1001-2-1.frames")).exists();
    assertThat(Disk.tree(dir)).filteredOn(Files::isRegularFile).hasSize(6);

    store.delete(new long[] {1_001, 2_500}, 2_600);
    assertThat(dir.resolve("1")).doesNotExist();
    assertThat(dir.resolve("2")).as("a live run may be about to write there").isDirectory();
    write(store, 1_001, 0);
    assertThat(dir.resolve("1/1001-0-1.frames")).exists();
  }

  private static void write(OutputStore store, long run, int task) throws IOException {
    Files.write(store.file(new RunId(run), task, 1), bytes(log("x\n")));
  }
}
