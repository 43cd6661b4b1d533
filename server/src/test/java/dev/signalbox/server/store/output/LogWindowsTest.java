package dev.signalbox.server.store.output;

import static dev.signalbox.server.store.output.OutputFixture.out;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.LogWindow;
import dev.signalbox.api.v1.LogWindow.Line;
import dev.signalbox.api.v1.ReadLogRequest;
import dev.signalbox.api.v1.Stream;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.rows.output.Value;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogWindowsTest {
  private static final List<String> WORDS =
      List.of(
          "ok", " ", "é", "日本", "😀", "\r\n", "\n", "\n", "\n\n", "\r", "\u001b[31m", "0123456789");

  @TempDir Path dir;
  private OutputFixture output;
  private boolean numbersAreOptional;

  @BeforeEach
  void open() {
    output = new OutputFixture(dir);
  }

  private static ReadLogRequest.Builder log() {
    return ReadLogRequest.newBuilder();
  }

  private static byte[] text(Random random) {
    int kind = random.nextInt(200);
    if (kind < 3) {
      return "x日😀".repeat(random.nextInt(20_000)).getBytes(StandardCharsets.UTF_8);
    }
    if (kind < 6) {
      byte[] binary = new byte[random.nextInt(30_000)];
      random.nextBytes(binary);
      return binary;
    }
    if (kind < 10) {
      return FrameCodec.toBytes(new Frame.Notice("not a notice", 0));
    }
    if (kind < 13) {
      return ("\n" + "y".repeat(16 * 1024 + kind - 11) + "\n").getBytes(StandardCharsets.UTF_8);
    }
    StringBuilder text = new StringBuilder(kind < 30 ? "NeeDle" : kind < 40 ? "needle" : "");
    for (int i = random.nextInt(40); i > 0; i--) {
      text.append(WORDS.get(random.nextInt(WORDS.size())));
    }
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Generates output chunks that split the text anywhere, even within a character. */
  private static List<Frame> frames(Random random, int texts) {
    List<Frame> frames = new ArrayList<>();
    int stderrOneIn = 2 << random.nextInt(7);
    for (int i = 0; i < texts; i++) {
      byte[] text = text(random);
      StreamKind stream = random.nextInt(stderrOneIn) == 0 ? StreamKind.STDERR : StreamKind.STDOUT;
      for (int at = 0; at < text.length; ) {
        int end = Math.min(text.length, at + 1 + random.nextInt(1 << random.nextInt(17)));
        long timeMs = i % 3 == 0 ? 0 : 1_700_000_000_000L + frames.size();
        frames.add(new Frame.Log(stream, Arrays.copyOfRange(text, at, end), timeMs));
        at = end;
        switch (random.nextInt(300)) {
          case 0 -> frames.add(new Frame.Notice("dropped " + i, i));
          case 1 ->
              frames.add(
                  new Frame.Rows(List.of(List.of(Value.Text.of("needle\n".repeat(20_000))))));
          case 2 -> frames.add(new Frame.StatementEnd(1, 10, 10, "\n", ""));
          case 3, 4, 5 -> frames.add(new Frame.Log(StreamKind.STDERR, new byte[] {'e'}));
          default -> {}
        }
      }
    }
    return frames;
  }

  private List<Line> forwards(ReadLogRequest.Builder filter, String from, boolean ended)
      throws IOException {
    List<Line> lines = new ArrayList<>();
    LogWindow window = LogWindow.newBuilder().setNext(from).build();
    while (!window.getAtEnd()) {
      window = checked(filter.clone().setFrom(window.getNext()), ended);
      lines.addAll(window.getLinesList());
    }
    return lines;
  }

  private List<Line> backwards(ReadLogRequest.Builder filter, String before) throws IOException {
    List<Line> lines = new ArrayList<>();
    String previous = before;
    do {
      LogWindow window = checked(filter.clone().setBefore(previous), true);
      lines.addAll(0, window.getLinesList());
      previous = window.getPrevious();
    } while (!previous.isEmpty());
    return lines;
  }

  private LogWindow checked(ReadLogRequest.Builder request, boolean ended) throws IOException {
    LogWindow window = output.read(request, ended);
    assertThat(window.getLinesCount())
        .isLessThanOrEqualTo(request.getLimit() == 0 ? 200 : request.getLimit());
    assertThat(window.getSerializedSize()).isLessThan(1_100_000);
    return window;
  }

  /** Reports only the first difference, because the lists have megabytes. */
  private void assertLines(List<Line> actual, List<Line> expected) {
    for (int i = 0; i < Math.min(actual.size(), expected.size()); i++) {
      boolean uncounted = numbersAreOptional && actual.get(i).getNumber() == 0;
      long number = (uncounted ? expected : actual).get(i).getNumber();
      Line line = actual.get(i).toBuilder().clearPosition().setNumber(number).build();
      if (line.getUnterminated()) {
        // Index checkpoints omit timestamps, so a line that spans one may have no time.
        line = line.toBuilder().clearTime().build();
      }
      if (!line.equals(expected.get(i))) {
        assertThat(line).as("line %d", i).isEqualTo(expected.get(i));
      }
    }
    assertThat(actual.size()).isEqualTo(expected.size());
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void windowsGiveEveryLineOnceInBothDirectionsFromAnyPosition(int seed) throws IOException {
    Random random = new Random(Long.getLong("signalbox.seed", 0) + seed);
    output.append(frames(random, seed == 1 ? 40 : 500));
    if (seed % 2 == 0) {
      output.buildIndex();
    }
    if (seed > 3) {
      // With this much unindexed output, queries omit line numbers.
      output.append(
          Collections.nCopies(
              3, new Frame.Rows(List.of(List.of(Value.Text.of("x".repeat(800_000)))))));
      output.append(frames(random, 200));
      numbersAreOptional = true;
    }
    List<Line> model = LogModel.lines(output.frames, true);
    List<Line> all = forwards(log().setLimit(5000), "start", true);
    assertLines(all, model);

    Map<ReadLogRequest.Builder, Predicate<Line>> filters = new LinkedHashMap<>();
    filters.put(log(), _ -> true);
    filters.put(log().setStream(Stream.STDERR), line -> line.getStream() != Stream.STDOUT);
    filters.put(log().setSearch("needle"), line -> visible(line).contains("needle"));
    filters.put(log().setSearch("é日"), line -> visible(line).contains("é日"));
    filters.put(
        log().setSearch("nEEdle").setIgnoreCase(true).setStream(Stream.STDOUT),
        line ->
            line.getStream() == Stream.STDOUT
                && visible(line).toLowerCase(Locale.ROOT).contains("needle"));
    filters.put(
        log().setSearch("^(ok|é)").setRegex(true),
        line -> visible(line).startsWith("ok") || visible(line).startsWith("é"));
    for (var filter : filters.entrySet()) {
      ReadLogRequest.Builder request = filter.getKey().setLimit(20 + random.nextInt(200));
      List<Line> expected = model.stream().filter(filter.getValue()).toList();
      assertLines(backwards(request, ""), expected);
      int split = random.nextInt(all.size());
      String position = all.get(split).getPosition();
      assertLines(
          backwards(request, position),
          model.subList(0, split).stream().filter(filter.getValue()).toList());
      assertLines(
          forwards(request, position, true),
          model.subList(split, model.size()).stream().filter(filter.getValue()).toList());
    }
  }

  @Tag("slow")
  @Test
  void followerOfAGrowingFileGetsEveryLineOnce() throws IOException {
    Random random = new Random(Long.getLong("signalbox.seed", 9));
    List<Frame> frames = frames(random, 1_000);
    ByteWriter file = new ByteWriter(1024);
    frames.forEach(frame -> FrameCodec.write(frame, file));
    List<Line> lines = new ArrayList<>();
    LogWindow window = output.read(log(), false);
    for (int at = 0; at < file.size(); ) {
      int end = Math.min(file.size(), at + random.nextInt(60_000));
      output.appendBytes(Arrays.copyOfRange(file.array(), at, end));
      at = end;
      output.buildIndex();
      do {
        window = output.read(log().setFrom(window.getNext()), false);
        lines.addAll(window.getLinesList());
      } while (!window.getAtEnd());
    }
    assertLines(lines, LogModel.lines(frames, false));

    lines.addAll(forwards(log(), window.getNext(), true));
    assertLines(lines, LogModel.lines(frames, true));
  }

  @Test
  void lineOfMegabytesComesInPiecesThatCutNoCharacter() throws IOException {
    String part = "a😀日".repeat(8_000);
    output.append(Collections.nCopies(60, out(part)));

    List<Line> pieces = backwards(log(), "");

    assertThat(String.join("", pieces.stream().map(Line::getText).toList()).equals(part.repeat(60)))
        .isTrue();
    assertThat(pieces.stream().map(Line::getNumber)).containsOnly(1L);
    assertThat(pieces.stream().map(line -> line.getTextBytes().size())).allMatch(n -> n <= 16_384);
    assertThat(pieces.getLast().getUnterminated()).isTrue();
  }

  @Test
  void unfinishedLineIsPendingUntilItsLineFeedComes() throws IOException {
    output.append(List.of(out("one\n50%")));
    LogWindow first = output.read(log(), false);
    assertThat(first.getLinesList()).extracting(Line::getText).containsExactly("one");
    assertThat(first.getPendingList()).extracting(Line::getText).containsExactly("50%");
    assertThat(first.getPrevious()).isEmpty();
    assertThat(output.read(log().setFrom(first.getNext()), false).getNext())
        .isEqualTo(first.getNext());
    assertThat(output.read(log().setFrom(first.getLines(0).getPosition()), false).getPrevious())
        .isEmpty();

    output.append(List.of(out("\r100%\r\n")));
    LogWindow second = output.read(log().setFrom(first.getNext()), false);
    assertThat(second.getLinesList()).extracting(Line::getText).containsExactly("50%\r100%\r");
    assertThat(second.getPendingList()).isEmpty();
    assertThat(output.read(log().setSearch("0%$").setRegex(true), false).getLinesCount()).isOne();
  }

  @Test
  void searchIgnoresColourCodes() throws IOException {
    String coloured = "\033[1;31m\033[KERROR\033[m café is closed";
    output.append(List.of(out("no ERROR\n" + coloured + "\n\033[\n\033")));

    for (var search :
        List.of(
            log().setSearch("ERROR café"),
            log().setSearch("error CAF").setIgnoreCase(true),
            log().setSearch("^ERROR .*d$").setRegex(true))) {
      assertThat(output.read(search, true).getLinesList())
          .extracting(Line::getText)
          .containsExactly(coloured);
    }
    assertThat(output.read(log().setSearch("31m"), true).getLinesList()).isEmpty();
  }

  private static String visible(Line line) {
    return line.getText().replace("\033[31m", "");
  }

  private void appendMegabytes(int count, String line) throws IOException {
    output.append(Collections.nCopies(count * 20, out(line.repeat(50_000 / line.length()))));
  }

  private void overwrite(Path file, long offset, int count) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(count), offset);
    }
  }

  @Test
  void searchStopsWhenItsTimeIsUpAndSaysWhere() throws IOException {
    appendMegabytes(4, "123456789\n");

    LogWindow window = output.read(log().setSearch("needle").setFrom("start"), true);

    assertThat(window.getLinesList()).isEmpty();
    assertThat(window.getAtEnd()).isFalse();
    assertThat(window.getProgress()).isStrictlyBetween(0.0, 1.0);
  }

  @Test
  void tailReadsOnlyTheEndOfAnOutputThatWasIndexedAsItGrew() throws Exception {
    appendMegabytes(2, "123456789\n");
    output.buildIndex();
    // Corrupt the start, so that a reader that scans the whole file would fail.
    overwrite(output.file(), 0, 100_000);

    LogWindow tail = output.read(log().setLimit(1), true);

    assertThat(tail.getLines(0).getNumber()).isEqualTo(200_000);
  }

  private Line lastLine() throws IOException {
    return output.read(log().setLimit(1), true).getLines(0);
  }

  @Test
  void largeOutputWithoutAnIndexIsReadAtOnceAndGetsLineNumbersLater() throws IOException {
    appendMegabytes(3, "123456789\n");

    Line uncounted = lastLine();
    output.runBackgroundWork();

    assertThat(uncounted.getNumber()).isZero();
    assertThat(lastLine()).isEqualTo(uncounted.toBuilder().setNumber(300_000).build());
  }

  @Test
  void damagedOrStaleIndexIsRebuilt() throws IOException {
    appendMegabytes(1, "123456789\n");
    output.buildIndex();
    byte[] index = Files.readAllBytes(output.index());

    overwrite(output.index(), 0, 400);
    assertThat(lastLine().getNumber()).isEqualTo(100_000);
    output.runBackgroundWork();
    assertThat(output.index()).hasBinaryContent(index);

    Files.delete(output.file());
    appendMegabytes(2, "1234\n");
    assertThat(lastLine().getNumber()).isEqualTo(400_000);
  }

  @Test
  void indexThatCannotBeWrittenIsNotNeeded() throws IOException {
    appendMegabytes(1, "123456789\n");
    Files.createSymbolicLink(output.index(), dir.resolve("missing/index"));

    output.buildIndex();

    assertThat(lastLine().getNumber()).isEqualTo(100_000);
  }

  @Test
  void retentionDeletesTheIndex() throws IOException {
    appendMegabytes(1, "no line feed");
    output.buildIndex();
    assertThat(output.index()).isNotEmptyFile();

    output.store.delete(new long[] {OutputFixture.RUN.value()}, 5_000);

    assertThat(dir.resolve("own")).isEmptyDirectory();
  }

  @Test
  void damageAndLossAreReportedEvenToASearch() throws IOException {
    var search = log().setSearch("one");
    var lost = OutputFixture.request(true).setNoticeIfEmpty("it is lost").setLog(search).build();
    assertThat(output.query(lost).getLog().getLinesList())
        .extracting(Line::getText)
        .containsExactly("it is lost");

    output.append(List.of(out("one\n")));
    assertThat(output.query(lost).getLog().getLinesCount()).isOne();

    output.appendBytes(new byte[20]);
    List<Line> lines = output.read(search, true).getLinesList();
    assertThat(lines).extracting(Line::getNotice).containsExactly(false, true);
    assertThat(lines.getLast().getText())
        .startsWith("SB-OUTPUT-002: the output is damaged at byte 9");
  }

  @Test
  void searchIgnoresTheCaseOfLettersBeyondAscii() throws IOException {
    output.append(List.of(out("ÉCHEC (1)\néchec 1\n")));

    assertThat(output.read(log().setSearch("échec (").setIgnoreCase(true), true).getLinesList())
        .extracting(Line::getText)
        .containsExactly("ÉCHEC (1)");
  }

  @Test
  void invalidAndHugeExpressionsAreRejected() {
    assertThatThrownBy(() -> new LineSearch(log().setRegex(true).setSearch("a(").build()))
        .hasMessageContaining("not a valid RE2 expression: missing closing )");
    assertThatThrownBy(
            () -> new LineSearch(log().setRegex(true).setSearch("((a{999}){999}){999}").build()))
        .hasMessageContaining("too complex");
    String address = "(\\d{1,3}\\.){3}\\d{1,3} [0-9a-f]{8}(-[0-9a-f]{4}){3}";
    assertThat(new LineSearch(log().setRegex(true).setSearch(address).build()).isSlow()).isTrue();
  }
}
