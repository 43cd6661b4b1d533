package dev.signalbox.server.service.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.ListResultsResponse;
import dev.signalbox.api.v1.ListResultsResponse.Result;
import dev.signalbox.api.v1.RowWindow;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.RowPieces;
import dev.signalbox.rows.output.Value;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.store.output.OutputFixture;
import dev.signalbox.server.store.output.Positions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResultRowsTest {
  @TempDir Path dir;
  private OutputFixture output;

  @BeforeEach
  void open() {
    output = new OutputFixture(dir);
  }

  private static Frame head(int statement) {
    return new Frame.Head(statement, List.of(new Frame.Column("n", "BIGINT")));
  }

  private static Frame end(int statement, long rows) {
    return new Frame.StatementEnd(statement, rows, 1, "", "");
  }

  private static List<Value> row(long number, int textBytes) {
    return List.of(new Value.Int(number), Value.Text.of("x".repeat(textBytes)));
  }

  private static Frame rows(long from, long to, int textBytes) {
    return new Frame.Rows(LongStream.range(from, to).mapToObj(n -> row(n, textBytes)).toList());
  }

  private RowWindow page(String result, String token, int size, boolean ended) throws Exception {
    ResultRows rows =
        new ResultRows(
            output, OutputFixture.request(ended).build(), new Presence(), new LongRows(1));
    assertThat(rows.seekResult(Positions.offset(result))).isTrue();
    if (!token.isEmpty()) {
      rows.seek(Positions.offset(token));
    }
    return rows.page(Positions.detail(token), size);
  }

  private static List<Long> numbers(RowWindow page) {
    return page.getRowsList().stream().map(row -> row.getValues(0).getInt()).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 100, 10_000})
  void pagesGiveEveryRowOnceAndNeverCutOne(int size) throws Exception {
    List<Frame> frames = new ArrayList<>(List.of(head(1), rows(0, 100, 1), OutputFixture.out("x")));
    RowPieces.<RuntimeException>of(
        row(100, 3_000_000), piece -> frames.addAll(List.of(piece, OutputFixture.out("y"))));
    frames.addAll(List.of(rows(101, 110, 90_000), rows(110, 120, 90_000), head(1), rows(0, 5, 1)));
    output.append(frames);

    List<Long> numbers = new ArrayList<>();
    String token = "";
    do {
      RowWindow page = page("0", token, size, true);
      assertThat(page.getRowsCount()).isBetween(1, size);
      if (numbers(page).contains(100L)) {
        assertThat(page.getRowsCount()).isOne();
        assertThat(page.getRows(0).getValues(1).getString().length()).isEqualTo(3_000_000);
      } else {
        assertThat(page.getSerializedSize()).isLessThan(1_100_000);
      }
      numbers.addAll(numbers(page));
      token = page.getNextPageToken();
    } while (!token.isEmpty());

    assertThat(numbers).isEqualTo(LongStream.range(0, 120).boxed().toList());
    assertThat(output.results("").getResultsList())
        .extracting(Result::getRowCount)
        .containsExactly(120L, 5L);
  }

  @Test
  void runningResultContinuesWhereItsLastPageEnded() throws Exception {
    output.append(List.of(head(1)));
    RowWindow empty = page("0", "", 10, false);
    output.append(List.of(rows(0, 2, 1)));
    RowWindow first = page("0", empty.getNextPageToken(), 10, false);
    output.append(List.of(rows(2, 4, 1), end(1, 4)));
    RowWindow last = page("0", first.getNextPageToken(), 2, false);

    assertThat(numbers(first)).containsExactly(0L, 1L);
    assertThat(numbers(last)).containsExactly(2L, 3L);
    assertThat(last.getNextPageToken()).isEmpty();
  }

  @Test
  void rowOfAnAttemptThatEndedWithinItIsLeftOut() throws Exception {
    List<Frame> frames = new ArrayList<>(List.of(head(1)));
    RowPieces.<RuntimeException>of(row(0, 2_000_000), frames::add);
    output.append(frames.subList(0, 3));

    assertThat(page("0", "", 10, false).getNextPageToken()).isNotEmpty();
    assertThat(page("0", "", 10, true)).isEqualTo(RowWindow.getDefaultInstance());
  }

  @Test
  void damageIsAnErrorAndNotTheEndOfTheRows() throws Exception {
    output.append(List.of(head(1), rows(0, 2, 1)));
    output.appendBytes(new byte[20]);

    assertThatThrownBy(() -> page("0", "", 10, true)).hasMessageStartingWith("SB-OUTPUT-002");
    assertThat(output.results("").getWarning()).startsWith("SB-OUTPUT-002");
  }

  @Test
  void listHasEveryStatementOnceAndTheFirstPageReadsFewRows() throws Exception {
    List<Frame> frames = new ArrayList<>(List.of(head(1)));
    frames.addAll(Collections.nCopies(80, rows(0, 500, 100)));
    frames.add(end(1, 40_000));
    for (int statement = 2; statement < 200; statement++) {
      frames.add(end(statement, 3));
    }
    // A procedure call with two results, across the end of the first page.
    frames.addAll(List.of(head(200), rows(0, 2, 1), head(200), rows(0, 7, 1), end(200, 9)));
    frames.addAll(List.of(head(201), rows(0, 1, 1)));
    output.append(frames);

    ListResultsResponse first = output.results("");
    List<Result> second = output.results(first.getNextPageToken()).getResultsList();

    assertThat(first.getResultsList().stream().map(Result::getStatement))
        .isEqualTo(IntStream.rangeClosed(1, 200).boxed().toList());
    assertThat(first.getResults(0).getRowCount()).isEqualTo(40_000);
    assertThat(first.getResults(1).getId()).isEmpty();
    assertThat(first.getResults(1).getEnd().getRows()).isEqualTo(3);
    assertThat(first.getResults(199).getEnd().getRows()).isEqualTo(2);
    assertThat(second).extracting(Result::getRowCount).containsExactly(7L, 1L);
    assertThat(second).extracting(Result::hasEnd).containsExactly(true, false);
    assertThat(page(first.getResults(0).getId(), "", 100, true).getRowsCount()).isEqualTo(100);
    assertThat(output.rangeBytes()).isLessThan(300_000);
  }
}
